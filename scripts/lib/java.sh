# shellcheck shell=bash
# Finds Java, for the other scripts to source.
#
# Sets: java          path of the java command
#       java_version  its version, such as 25.0.3
#       java_feature  its feature release, a number such as 25
#       native_flags  the JVM options that every program with Rondo's jars needs
#       load_flags    the JVM options of a load generator
# Expects: die        a function that prints its arguments and ends the script

# A load generator must leave the CPU to the servers, and its own pauses count as their latency.
# shellcheck disable=SC2034  # for the sourcing script
load_flags=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmn16m -XX:MaxTenuringThreshold=0 -XX:-UsePerfData
  -Dio.netty.leakDetection.level=disabled -Dio.netty.jfr.enabled=false)

find_java() {
  local install="install Java 25 or newer (Debian 13: apt-get install openjdk-25-jdk-headless)"
  if [[ -n "${JAVA_HOME:-}" ]]; then
    java="$JAVA_HOME/bin/java"
    [[ -x "$java" ]] || die "JAVA_HOME is $JAVA_HOME, but there is no bin/java in it."
  else
    java="$(command -v java)" || die "Java is missing: $install, or point JAVA_HOME at one."
  fi
  java_version="$(read_java_version)"
  java_feature="${java_version%%.*}"
  [[ "$java_feature" =~ ^[0-9]+$ ]] || die "Cannot determine the version of $java."
  ((java_feature >= 25)) || die "Java $java_version at $java is too old: $install."
  # Netty and RocksDB call native code, and Netty uses sun.misc.Unsafe. Without these permissions,
  # the JVM warns.
  native_flags=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)
}

# The release file answers without starting a JVM.
read_java_version() {
  local release
  release="$(dirname "$(dirname "$(readlink -f "$java")")")/release"
  if [[ -r "$release" ]]; then
    sed -n 's/^JAVA_VERSION="\([0-9.]*\).*/\1/p' "$release"
  else
    "$java" -version 2>&1 | sed -n 's/^[^"]*version "\([0-9.]*\).*/\1/p'
  fi
}
