# shellcheck shell=bash
# Builds and starts the application in examples/social, for other scripts to source.
#
# Expects: root       the working tree
#          die        a function that prints its arguments and ends the script
#          java       the path of the java command (scripts/lib/java.sh sets it)

# shellcheck disable=SC2154  # root and java are the sourcing script's
example_jar="$root/examples/social/target/social-0.5.0.jar"

# The example takes the starter and the extension from the local repository. That build also replaces the
# server's jars, so it must precede the start of any node.
build_example_if_needed() {
  if [[ ! -e "$example_jar" || -n "$(find "$root"/{examples/social,clients/{client,spring-boot-starter}}/{pom.xml,src/main} \
    -newer "$example_jar" -print -quit)" ]]; then
    printf 'building the example...\n' >&2
    "$root/mvnw" -B -ntp -q -f "$root/pom.xml" -Pfast -DskipTests -pl clients/spring-boot-starter -am install >&2 \
      || die "the build of clients/ failed, see above."
    "$root/mvnw" -B -ntp -q -f "$root/examples/social/pom.xml" -DskipTests package >&2 \
      || die "the build of examples/social failed, see above."
    touch "$example_jar" # a reproducible build gives it a fixed, early time
  fi
}

# Starts the application on port $1 with the sentinels $2 (HOST:PORT,...) and further options of Spring, and
# returns when it serves. Its log is the file $3. Sets example_pid.
start_example() {
  local port="$1" sentinels="$2" log="$3"
  shift 3
  rm -f "$log"
  "$java" -Xmx256m -XX:TieredStopAtLevel=1 -jar "$example_jar" --server.port="$port" \
    --spring.data.redis.sentinel.nodes="$sentinels" "$@" >"$log" 2>&1 &
  example_pid=$!
  until grep -qs 'Started SocialApplication' "$log"; do
    kill -0 "$example_pid" 2>/dev/null || {
      tail -n 20 "$log" >&2
      die "the application did not start, see above."
    }
    sleep 0.3
  done
}

# The first port from $1 on, in steps of 10, at which $2 ports in a row are free, and those 10000 and 20000
# above, at which nodes reach each other and answer as sentinels.
free_ports() {
  local first="$1" i port
  for ((i = 0; i < $2; i++)); do
    for port in "$((first + i))" "$((first + i + 10000))" "$((first + i + 20000))"; do
      if (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then
        free_ports "$((first + 10))" "$2"
        return
      fi
    done
  done
  printf '%s' "$first"
}
