# shellcheck shell=bash
# Compiles the server's tests, for the scripts that run simulations without Maven to source.
#
# Expects: the working tree as the current directory
#          die        a function that prints its arguments and ends the script

# Prints RONDO_CLASSPATH, or else builds the tests and prints their class path.
test_classpath() {
  local libraries="$PWD/server/target/fast/test-libraries"
  if [[ -n "${RONDO_CLASSPATH:-}" ]]; then
    printf '%s' "$RONDO_CLASSPATH"
    return
  fi
  ./mvnw -q -B -ntp -Pfast -pl server -am test-compile dependency:build-classpath \
    -DexcludeGroupIds=dev.rondo -Dmdep.outputFile="$libraries" >&2 || die "the build failed"
  printf '%s:' "$PWD"/{server,cluster,storage,resp}/target/fast/{test-classes,classes}
  cat "$libraries"
}
