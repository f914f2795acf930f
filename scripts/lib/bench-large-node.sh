# shellcheck shell=bash disable=SC2034,SC2154  # the variables are those of scripts/bench
# The scenarios of scripts/bench for a node with many more sessions than its memory holds. Each runs once.

figure() { awk -v what="$1" -v a="$2" -v b="${3:-1}" 'BEGIN { printf "%-64s %9.2f\n", what, b ? a / b : 0 }'; }
now_millis() { date +%s%3N; }
info_field() { redis-cli -p "$1" info everything | sed -n "s/^$2:\([0-9]*\).*/\1/p"; }
read_bytes() { of_processes "$1" '/^read_bytes/ { print $2 }' io; }

# A machine with as much memory as its node has little left for the page cache. So this one forgets the
# bodies twice a second, until the function is killed.
forget_bodies() { # data directory
  # shellcheck disable=SC2016  # for Python
  exec python3 -c '
import glob, os, sys, time
while True:
    for name in glob.glob(sys.argv[1] + "/**/*.bodies", recursive=True):
        try:
            with open(name) as file: os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        except FileNotFoundError: pass
    time.sleep(.5)' "$1"
}

# Reads a fortieth of the sessions about three times, and prints the bytes that came from the disk for each.
read_hot() { # port
  local before keys=$((keys / 40))
  before=$(read_bytes "$1")
  load "$1" get 16 $((3 * keys)) >/dev/null
  echo $((($(read_bytes "$1") - before) / keys))
}

# Starts a node that joins, and returns when the plan has ended. Sets joined_port.
join_node() { # seed's port, nodes afterwards, server options...
  joined_port=$(free_port)
  "$here/scripts/start" --port "$joined_port" --bind 127.0.0.1 --dir "$work/joined-$2" --seeds "127.0.0.1:$1" \
    "${server_options[@]}" "${@:3}" >"$work/joined-$2.log" 2>&1 &
  pids+=($!)
  until [[ $(redis-cli -p "$1" doctor verdict | grep -o '"state":"up"' | wc -l) == "$2" &&
    $(redis-cli -p "$1" cluster plan | sed -n '/^kind$/{n;p}') != join ]]; do
    kill -0 "${pids[-1]}" || { cat "$work/joined-$2.log" >&2; exit 1; }
    sleep 0.5
  done
}

scenario_join() {
  local rondo_port rondo_pids begun backup ticks before sent requests_made wrong failed longest
  local cluster_options=("${server_options[@]}" --backup-dir "$work/backups")
  rondo_port=$(free_port) && start_cluster cluster-of-one 1 "$rondo_port"
  rondo_pids=("$(<"$work/cluster-of-one/1/pid")")
  forget_bodies "$work/cluster-of-one" &
  pids+=($!)
  fill "$rondo_port" get

  load "$rondo_port" get 1 100000 >/dev/null
  ticks=$(cpu_ticks "$rondo_port") before=$(read_bytes "$rondo_port")
  load "$rondo_port" get 1 200000 >/dev/null
  figure "a random GET: microseconds of CPU time" $((($(cpu_ticks "$rondo_port") - ticks) * 1000000 / hz)) 200000
  figure "  bytes read from the disk" $(($(read_bytes "$rondo_port") - before)) 200000

  for _ in 1 2; do read_hot "$rondo_port" >/dev/null; done
  figure "bytes read from the disk for a hot session" "$(read_hot "$rondo_port")"
  redis-cli -p "$rondo_port" --scan --pattern none --count 10000
  figure "  after a SCAN of all keys" "$(read_hot "$rondo_port")"
  begun=$(now_millis)
  "$here/scripts/rondo" backup --port "$rondo_port" >&2
  backup=$(($(now_millis) - begun))
  figure "  after a backup" "$(read_hot "$rondo_port")"
  figure "a full backup: seconds" "$backup" 1000
  rm -rf "$work/backups"

  begun=$(now_millis) ticks=$(cpu_ticks "$rondo_port") before=$(read_bytes "$rondo_port")
  join_node "$rondo_port" 2 --move-bandwidth 100gb
  figure "a join that takes all sessions, from the node's start: seconds" $(($(now_millis) - begun)) 1000
  figure "  over the backup" $(($(now_millis) - begun)) "$backup"
  figure "  CPU seconds of the sender" $(($(cpu_ticks "$rondo_port") - ticks)) "$hz"
  figure "  of the new node" "$(rondo_pids=("${pids[-1]}") && cpu_ticks "$joined_port")" "$hz"
  sent=$(sed -n 's/.*bytesTaken=\([0-9]*\).*/\1/p' "$work/joined-2.log")
  figure "  gigabytes sent" "$sent" 1000000000
  figure "  bytes that the sender read, over those that it sent" $(($(read_bytes "$rondo_port") - before)) "$sent"

  coproc checked { workload checked 127.0.0.1 "$rondo_port"; }
  echo rate 2000 >&"${checked[1]}"
  begun=$(now_millis)
  join_node "$rondo_port" 3
  figure "a third node joins at the default bandwidth: seconds" $(($(now_millis) - begun)) 1000
  sleep 10
  printf 'rate 0\nreport\n' >&"${checked[1]}"
  read -r requests_made wrong failed _ _ longest <&"${checked[0]}"
  echo "  clients beside it: $requests_made requests, $failed failed, $wrong wrong reads, the longest $longest ms"
}

disk_over_data() { # what
  local data disk
  data=$(info_field "$rondo_port" maxmemory_used)
  disk=$(du -sm "$work/rondo" 2>/dev/null | cut -f1) || true
  figure "$1: $disk MB on the disk, over $((data >> 20)) MB of data" "$disk" $((data >> 20))
}

scenario_churn() {
  local writer minute
  redis-cli -p "$rondo_port" config set flush-undo-time 0 >/dev/null # retained data would count as disk use
  redis-cli -p "$rondo_port" flushall >/dev/null
  filled[$rondo_port]=""
  workload fill other $((keys / 10)) "$bytes" SET RANDOM | redis-cli -p "$rondo_port" -n 1 --pipe >/dev/null
  workload churn "$keys" "${minutes:-60}" | redis-cli -p "$rondo_port" --pipe >&2 &
  writer=$!
  pids+=("$writer")
  for ((minute = 1; ; minute++)); do
    ! timeout 60 tail --pid "$writer" -f /dev/null || break
    disk_over_data "minute $minute"
  done
  wait "$writer"
  redis-cli -p "$rondo_port" flushdb >/dev/null
  # each row is deleted before its file is freed
  for minute in 1 2 3 4 5; do
    sleep 60
    disk_over_data "minute $minute after FLUSHDB"
  done
}
