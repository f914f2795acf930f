# shellcheck shell=bash
# Compiles the simulations, for the scripts that run them without Maven to source.
#
# Expects: the working tree as the current directory
#          die        a function that prints its arguments and ends the script

# Prints RONDO_CLASSPATH, or else builds the tests and prints their class path.
test_classpath() {
  local libraries="$PWD/server/simulation/target/fast/test-libraries"
  if [[ -n "${RONDO_CLASSPATH:-}" ]]; then
    printf '%s' "$RONDO_CLASSPATH"
    return
  fi
  ./mvnw -q -B -ntp -Pfast -pl server/simulation -am test-compile dependency:build-classpath \
    -DexcludeGroupIds=dev.rondo -Dmdep.outputFile="$libraries" >&2 || die "the build failed"
  printf '%s:' "$PWD"/{server/{simulation,tools,admin,frontend,commands,core,formats},cluster,storage,resp}/target/fast/{test-classes,classes}
  cat "$libraries"
}
