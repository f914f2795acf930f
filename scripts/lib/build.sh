# shellcheck shell=bash
# Builds the server when its sources are newer than the last build, for the other scripts to source.
#
# Expects: root       the working tree
#          die        a function that prints its arguments and ends the script

# shellcheck disable=SC2154  # root is the sourcing script's
lib="$root/server/target/rondo/lib"
# shellcheck source=scripts/lib/java.sh
source "$root/scripts/lib/java.sh"

# Directories count as well: their times change when a file is deleted.
is_fresh() {
  local jar newer
  jar="$(compgen -G "$lib/rondo-server-*.jar" | head -n 1)" || return 1
  newer="$(find "$root"/{.,server}/pom.xml "$root"/{resp,storage,cluster,server/*}/{pom.xml,src/main} \
    -newer "$jar" -print -quit)"
  [[ -z "$newer" ]]
}

# The jar gets the time of the build's beginning: what is edited meanwhile is newer than it.
# A subshell, so that the trap does not replace the one with which the caller ends its servers.
build() (
  local log begun
  "$root/mvnw" --version >/dev/null || exit # it has said what to install
  log="$(mktemp)"
  begun="$(mktemp)"
  # shellcheck disable=SC2064  # the names are meant as they are now
  trap "rm -f '$log' '$begun'" EXIT
  printf 'building...\n' >&2
  if ! (cd "$root" && ./mvnw -B -ntp -q -Pfast -Dmaven.test.skip -pl server/node -am package) >"$log" 2>&1; then
    cat "$log" >&2
    die "the build failed, see above."
  fi
  touch -r "$begun" "$lib"/rondo-server-*.jar
  "$root/scripts/rondo" prepare --quick || true
)

# Jars in RONDO_LIB, and those of an unpacked archive, are used as they are.
build_if_needed() {
  find_java
  [[ -n "${RONDO_LIB:-}" || -d "$root/lib" ]] || is_fresh || build
}
