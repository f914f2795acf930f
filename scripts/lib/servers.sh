# shellcheck shell=bash
# Servers that last as long as the script that sources this, on free ports and in a directory of their own.
#
# Expects: here       the working tree
#
# Sets work, a directory that is removed at the end, and pids: what else is to be ended then.

tool=$(basename "$0")
work=$(mktemp -d)
pids=()
finish() {
  local directory
  for directory in "$work"/cluster*/; do
    # shellcheck disable=SC2154  # here is the sourcing script's
    [ ! -d "$directory" ] || "$here/scripts/cluster" stop --dir "${directory%/}" || true
  done
  for pid in "${pids[@]}"; do kill "$pid" 2>/dev/null || true; done
  for pid in "${pids[@]}"; do wait "$pid" 2>/dev/null || true; done
  rm -rf "$work"
}
trap finish EXIT

# Ends the script when one of these programs of Redis is missing.
need() {
  local program
  for program in "$@"; do
    command -v "$program" >/dev/null || {
      echo "$tool: $program is missing (Debian: apt-get install redis-server redis-tools)" >&2
      exit 1
    }
  done
}

# Waits until a server answers PING; gives up when its process ends or after a minute (the build of
# Rondo, if one is needed, is not counted).
await() {
  local port=$1 pid=$2 tries=0
  until [ "$(redis-cli -p "$port" ping 2>/dev/null)" = PONG ]; do
    kill -0 "$pid" 2>/dev/null || { echo "$tool: a server did not start" >&2; cat "$work"/*.log >&2; exit 1; }
    tries=$((tries + 1))
    [ "$tries" -lt 600 ] || { echo "$tool: a server does not answer" >&2; exit 1; }
    read -rt 0.1 <> <(:) || true
  done
}

# A free port. Its bus port, 10000 higher, stays below those that Linux gives to outgoing connections.
free_port() {
  local port
  while port=$((11000 + RANDOM % 10000)); (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do :; done
  echo "$port"
}

# Starts a node with the given options and sets rondo_port.
start_rondo() {
  "$here/scripts/start" --port 0 --bind 127.0.0.1 --dir "$work/rondo" "$@" >"$work/rondo.out" 2>"$work/rondo.log" &
  local pid=$!
  pids+=("$pid")
  until grep -qs 'ready on' "$work/rondo.out"; do
    kill -0 "$pid" 2>/dev/null || { echo "$tool: Rondo did not start" >&2; cat "$work/rondo.log" >&2; exit 1; }
    read -rt 0.2 <> <(:) || true
  done
  rondo_port=$(sed -n 's/.*ready on [^ ]*:\([0-9]*\).*/\1/p' "$work/rondo.out" | head -n 1)
  await "$rondo_port" "$pid"
}

# Starts a redis-server and sets redis_port; redis_pids has all that were started.
redis_pids=()
start_redis() {
  redis_port=$(free_port)
  redis-server --port "$redis_port" --bind 127.0.0.1 --dir "$work" --save "" --appendonly yes \
    --appendfilename "$redis_port.aof" --appenddirname "$redis_port" --appendfsync everysec \
    --daemonize no "$@" >"$work/redis-$redis_port.log" 2>&1 &
  pids+=($!)
  redis_pids+=($!)
  await "$redis_port" $!
}
