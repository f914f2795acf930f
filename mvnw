#!/usr/bin/env bash
# Runs the Maven that is installed on this machine, after checking that it can build Rondo.
#
# This is not Apache's wrapper: it downloads nothing. It takes $MAVEN_HOME/bin/mvn, or mvn on the
# PATH, and says what to install when there is none, when it is older than 3.10, or when it does not
# run on a JDK of at least version 25. All arguments go to Maven.
set -euo pipefail

die() {
  printf 'mvnw: %s\n' "$*" >&2
  exit 1
}

# True if version $1 is at least major $2, minor $3.
at_least() {
  local major minor
  IFS=. read -r major minor _ <<<"$1"
  ((major > $2 || (major == $2 && minor >= $3)))
}

root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)"
# shellcheck source=scripts/lib/java.sh
source "$root/scripts/lib/java.sh"

find_java
[[ -x "$(dirname "$(readlink -f "$java")")/javac" ]] \
  || die "$java is a runtime without a compiler: install a JDK, 25 or newer."

if [[ -n "${MAVEN_HOME:-}" ]]; then
  mvn="$MAVEN_HOME/bin/mvn"
  [[ -x "$mvn" ]] || die "MAVEN_HOME is $MAVEN_HOME, but there is no bin/mvn in it."
else
  mvn="$(command -v mvn)" \
    || die "Maven is missing: install Maven 3.10 or newer, or point MAVEN_HOME at one."
fi

version="$("$mvn" --version | sed -n 's/^[^A]*Apache Maven \([0-9][0-9.]*\).*/\1/p')"
[[ -n "$version" ]] || die "cannot tell the version of $mvn."
at_least "$version" 3 10 || die "Maven $version at $mvn is too old: install Maven 3.10 or newer."

exec "$mvn" "$@"
