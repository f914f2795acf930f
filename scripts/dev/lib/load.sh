# shellcheck shell=bash disable=SC2034,SC2154  # the variables are shared with the sourcing script
# Builds the load tool in server/benchmarks, for the other scripts to source.
#
# Expects: here       the working tree

load_package=dev/rondo/server/load
load_main=${load_package//\//.}.Load
load_classes=${LOAD_CLASSES:-$here/server/benchmarks/target/fast/test-classes}
load_jars=${RONDO_LIB:-$here/server/target/rondo/lib}

# Call this before the first server starts, so that the build disturbs no measurement.
# A subshell, so that the names of build.sh do not replace the caller's.
build_load() (
  [[ -z ${LOAD_CLASSES:-} ]] || exit 0
  root=$here main=$load_classes/$load_package/Load.class
  die() { echo "$(basename "$0"): $*" >&2; exit 1; }
  # shellcheck source=scripts/lib/build.sh
  source "$root/scripts/lib/build.sh"
  build_if_needed
  if [[ ! -e $main || -n $(find "$root"/{resp,storage,cluster,server/*}/src -newer "$main" -name '*.java') ]]; then
    echo "building the load tool..." >&2
    (cd "$root" && ./mvnw -B -ntp -q -Pfast -pl server/benchmarks -am test-compile) >&2 || die "the build failed, see above."
    touch "$main" # Maven may have found it up to date
  fi
)
