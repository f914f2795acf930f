# shellcheck shell=bash
# The table of targets of scripts/bench-collections.
#
# Expects: servers.sh, and that script's here, servers, port, batches, requests and jobs
# shellcheck disable=SC2154  # these are the sourcing script's

# shellcheck source=scripts/lib/load.sh
source "$here/scripts/lib/load.sh"

die() {
  echo "$tool: $*" >&2
  exit 1
}

# What all connections between the three nodes have received, in bytes.
bus_bytes() {
  local first=$((port + 10000)) last=$((port + 10002))
  ss -Htin "( sport >= :$first and sport <= :$last ) or ( dport >= :$first and dport <= :$last )" |
    grep -o 'bytes_received:[0-9]*' | awk -F: '{ sum += $2 } END { printf "%.0f\n", sum }'
}

# Bytes between the nodes for a push of one byte to a list of 10,000, through the node that causes most.
push_bytes() {
  local node before pushes=500
  seq 10000 | xargs -n 500 redis-cli -p "$port" RPUSH traffic >/dev/null
  for node in 0 1 2; do
    before=$(bus_bytes)
    redis-benchmark -p $((port + node)) -c 1 -n "$pushes" RPUSH traffic x >/dev/null
    echo $((($(bus_bytes) - before) / pushes))
  done | sort -n | tail -n 1
}

# Starts a server, prints lines of "what|target|result", and stops it: kind, elements, Rondo's options.
measure_column() {
  local kind=$1 elements=$2
  shift 2
  case $kind in
    redis)
      need redis-server
      redis-server --port "$port" --bind 127.0.0.1 --dir "$work" --save "" --appendonly yes >"$work/redis.log" &
      pids+=($!)
      await "$port" $! ;;
    node) start_rondo --port "$port" "$@" ;;
    cluster)
      command -v ss >/dev/null || die "ss is missing (Debian: apt-get install iproute2)"
      "$here/scripts/cluster" start 3 --port "$port" --dir "$work/cluster" -- "$@" >&2
      echo "bytes between all nodes for a push of 1 byte|1,024|$(push_bytes)" ;;
    *) die "a column is redis, node or cluster, not $kind" ;;
  esac
  run_load -XX:+UseSerialGC collections "$port" "$elements" "$batches" "$requests" "$jobs"
  if [ "$kind" = cluster ]; then
    echo "suspected nodes|0|$(cat "$work"/cluster/*/log | grep -c 'is suspected')"
    "$here/scripts/cluster" stop --dir "$work/cluster" >&2
  else
    kill "${pids[-1]}"
    wait "${pids[-1]}" || true
    unset 'pids[-1]'
  fi
  rm -rf "$work"/{cluster,rondo,rondo.out,appendonlydir}
}

print_targets() {
  local server
  build_load
  train_nodes
  port=${port:-$(free_port)}
  for server in $servers; do
    : >"$work/$server"
    tail -f --pid=$$ "$work/$server" >&2 & # shows the progress
    measure_column "${server%:*}" "${server#*:}" "$@" >>"$work/$server"
  done
  # shellcheck disable=SC2086  # a file for each server
  (cd "$work" && awk -F'|' '
    FNR == 1 { head = head " " FILENAME " |"; rule = rule " --- |"; columns++ }
    !($1 in target) { names[++rows] = $1; target[$1] = $2 }
    { cell[$1, columns] = $3 }
    END {
      print "| | at most |" head "\n| --- | --- |" rule
      for (row = 1; row <= rows; row++) {
        printf "| %s | %s |", names[row], target[names[row]]
        for (column = 1; column <= columns; column++) printf " %s |", cell[names[row], column]
        print ""
      }
    }' $servers)
}
