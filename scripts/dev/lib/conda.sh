# shellcheck shell=bash

# Installs the package $2 into the directory $1.
install_from_conda_forge() {
  local installer
  for installer in micromamba mamba conda; do
    if command -v "$installer" >/dev/null; then
      "$installer" create -y -q -p "$1" --override-channels -c conda-forge "$2"
      return
    fi
  done
  echo "${0##*/}: needs micromamba, mamba or conda" >&2
  return 1
}
