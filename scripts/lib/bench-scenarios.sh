# shellcheck shell=bash disable=SC2034,SC2154  # the variables are those of scripts/bench
# The scenarios of scripts/bench. Each prints its figures as the median of the rounds, with the
# lowest and the highest one.

# Reads a number from each line.
summary() { # what it is
  sort -n | awk -v what="$1" '{ v[NR] = $1 }
    END { printf "%-64s %9.1f  (%.1f - %.1f)\n", what, v[int((NR + 1) / 2)], v[1], v[NR] }'
}

log_bytes() { du -sb "$work/rondo/log" 2>/dev/null | cut -f1; }

# Waits until Rondo has deleted files of its log, two minutes at most. Prints how long the log was.
# Deleting takes a while: it has ended when the log grows again.
await_shorter_log() {
  local longest=0 before=0 now tries
  for ((tries = 0; tries < 1200; tries++)); do
    now=$(log_bytes) || true
    ((now <= before || now >= longest / 2)) || break
    before=$now longest=$((now > longest ? now : longest))
    sleep 0.1
  done
  echo "$longest"
}

# Waits until the log is nearly as long as it gets under the load, two minutes at most.
await_long_log() { # bytes
  local tries
  for ((tries = 0; tries < 1200 && $(log_bytes) < $1 * 95 / 100; tries++)); do sleep 0.1; done
}

scenario_restart() {
  local test round client begun longest
  for test in $tests; do
    fill "$rondo_port" "$test"
    for ((round = 1; round <= rounds; round++)); do
      load "$rondo_port" "$test" 16 1000000000 >/dev/null 2>&1 &
      client=$!
      await_shorter_log >/dev/null # what was written before this load
      # the first generation may have begun with the filling, and so be short
      ((round > 1)) || longest=$(await_shorter_log >/dev/null && await_shorter_log)
      await_long_log "$longest"
      kill -9 "${rondo_pids[0]}"
      wait "${rondo_pids[0]}" "$client" 2>/dev/null || true
      unset 'pids[-1]'
      rm "$work/rondo.out"
      begun=$(date +%s%3N)
      start_rondo "${server_options[@]}"
      rondo_pids=("${pids[-1]}")
      echo "$(($(date +%s%3N) - begun)) $(grep -o '[0-9]* changes were read' "$work/rondo.log")"
    done >"$work/restarts"
    summary "restart during $test: milliseconds until PING is answered" <"$work/restarts"
    cut -d' ' -f2 "$work/restarts" | summary "restart during $test: changes in the log"
  done
}

scenario_idle() {
  local round ticks seconds=10
  for_each_key "$rondo_port" idle 200000 SET RANDOM EX 86400
  for_each_key "$rondo_port" idle 200000 DEL
  settle "$rondo_port"
  for ((round = 1; round <= rounds; round++)); do
    ticks=$(cpu_ticks "$rondo_port")
    sleep "$seconds"
    awk -v t=$(($(cpu_ticks "$rondo_port") - ticks)) -v all=$((hz * seconds)) 'BEGIN { print 100 * t / all }'
  done | summary "idle after 200,000 deletions: percent of a core"
}

scenario_cold() {
  local test round n
  for test in $tests; do
    warm_up "$test"
    load "$rondo_port" "$test" 16 $((keys / 4)) >/dev/null # brings the cache to its steady state
    n=$(requests_of rondo "$test" 16 "$seconds")
    for ((round = 1; round <= rounds; round++)); do measure rondo "$test" 16 "$n"; done >"$work/cold"
    cut -d' ' -f4 "$work/cold" | summary "$test of $keys keys: requests per second"
    cut -d' ' -f8 "$work/cold" | summary "$test of $keys keys: microseconds of CPU time"
  done
}

scenario_touches() {
  local round server
  local -A n
  fill "$redis_port" expire
  warm_up expire
  for server in redis rondo; do n[$server]=$(requests="" requests_of "$server" expire 16 60); done
  for ((round = 1; round <= rounds; round++)); do
    for server in redis rondo; do
      load "$(port_of "$server")" expire 16 "${n[$server]}" >>"$work/touches-$server"
      settle "$(port_of "$server")"
    done
  done
  for server in redis rondo; do
    cut -d' ' -f5 "$work/touches-$server" | summary "$server: slowest reply in a minute of touches, ms"
  done
}

scenario_pauses() {
  local round rate server seen seconds=8
  fill "$redis_port" session
  warm_up session
  read -r rate _ < <(load "$rondo_port" session 16 $((${requests:-100000} * 4)))
  rate=$((rate / 2))
  for ((round = 1; round <= rounds; round++)); do
    seen=$(wc -l <"$work/safepoints")
    session_load "$redis_port" 16 $((rate * seconds)) "$rate" >>"$work/paced-redis"
    session_load "$rondo_port" 16 $((rate * seconds)) "$rate" >>"$work/paced-rondo"
    awk -v seen="$seen" 'NR > seen && sub(/.*Total: /, "") && $1 > most { most = $1 } END { print most / 1e6 }' \
      "$work/safepoints"
  done | summary "$rate requests per second: longest pause of Java, ms"
  for server in redis rondo; do
    cut -d' ' -f4 "$work/paced-$server" | summary "$server: 99.9 % of the replies within, ms"
    cut -d' ' -f5 "$work/paced-$server" | summary "$server: slowest reply, ms"
  done
}

scenario_half() {
  local depth round count end
  for depth in 1 16; do
    warm_up session "$depth"
    count=$(requests_of rondo session "$depth" "$seconds")
    # small batches take other paths than a full load, which the compiler has yet to see
    end=$((SECONDS + first_seconds))
    while ((SECONDS < end)); do half_rate "$depth" "$count" >/dev/null; done
    for ((round = 1; round <= rounds; round++)); do half_rate "$depth" "$count"; done >"$work/half"
    cut -d' ' -f1 "$work/half" | summary "pipeline $depth: half of the highest rate, requests per second"
    cut -d' ' -f4 "$work/half" | summary "pipeline $depth: 99 % within, ms"
  done
}

# The highest rate is measured each time, because a shared machine changes its speed.
half_rate() { # pipeline requests -> the rate, and what load prints
  local rate
  read -r rate _ < <(load "$rondo_port" session "$1" "$2")
  echo "$((rate / 2)) $(session_load "$rondo_port" "$1" $((rate * seconds / 2)) $((rate / 2)))"
}

suspicions() { cat "$work"/cluster/*/log | grep -c 'is suspected' || true; }

scenario_overload() {
  local test node suspected end=$((SECONDS + 60 * ${minutes:-5}))
  suspected=$(suspicions)
  for ((node = 0; node < cluster; node++)); do redis-cli -p $((rondo_port + node)) config resetstat >/dev/null; done
  # the bulk load is a part of it; errors are counted below
  for_each_key "$rondo_port" "key$tag" "$keys" SET RANDOM EX 86400 || true
  for_each_key "$rondo_port" "hash$tag" "$keys" HSET data RANDOM user ada count 000000000000 || true
  while ((SECONDS < end)); do
    for test in $tests; do
      ((SECONDS >= end)) || load "$rondo_port" "$test" 16 500000 >/dev/null || true # it stops at an error
    done
  done
  for ((node = 0; node < cluster; node++)); do
    redis-cli -p $((rondo_port + node)) info stats
  done | awk -F: '$1 == "total_commands_processed" { all += $2 } $1 == "total_error_replies" { errors += $2 }
    END { printf "%d commands, %d errors, ", all, errors }'
  echo "$(($(suspicions) - suspected)) suspicions"
}

scenario_crowded() {
  local busy
  while :; do :; done &
  busy=$!
  pids+=("$busy")
  scenario_overload
  kill "$busy"
}

fail_over() { # port directory name
  local node dir=(--dir "$work/$2")
  fill "$1" get
  {
    echo "$3: warming up" && sleep 20
    echo "$3: before" && sleep 15
    echo "$3: the minute after kill -9"
    "$here/scripts/cluster" kill "$cluster" "${dir[@]}" >&2
    sleep 60
    echo "$3: the rolling restart"
    for ((node = cluster; node > 0; node--)); do
      "$here/scripts/cluster" restart "$node" "${dir[@]}" >&2
      "$here/scripts/cluster" await "${dir[@]}" >&2
    done
    echo "$3: the minute after it" && sleep 60
  } | rondo_bench --servers "$(seq -s, -f '127.0.0.1:%.0f' "$1" $(($1 + cluster - 1)))" --prefix "key$tag:" \
    --clients "$clients" --bytes "$((bytes < 12 ? 12 : bytes))" --rate 0 --warm-up 0 --phases |
    awk -v name="$3:" '/^errors:|writes lost/ { print "# " $0; next }
      $12 == name { printf "%-40s %10d %7d %7d %10d\n", substr($0, index($0, name)), $2, $8 + $9, $11, $6 }'
  "$here/scripts/cluster" stop "${dir[@]}" >&2
}

# It stops the nodes, so it has to be the last scenario.
scenario_failover() {
  printf '%-40s %10s %7s %7s %10s\n' '' requests/s failed broken 'longest ms'
  [ -z "$against" ] || RONDO_LIB=$against fail_over "$redis_port" cluster-of-other other
  fail_over "$rondo_port" cluster rondo
}

scenario_several() {
  printf '\n| one client | %s | rondo | ratio | lowest and highest ratio |\n| --- | --- | --- | --- | --- |\n' "$other"
  workload several "$rounds" "$redis_port" "$rondo_port"
}

# Prints jobs a second, errors, the least jobs of a client in percent of the mean, and microseconds for a job.
queue_round() { # seconds clients prefix port process...
  local rondo_pids=("${@:5}") ticks jobs figures
  redis-cli -p "$4" flushall >/dev/null
  ticks=$(counted_ticks "$4")
  echo "$1 $2 $3 $4 $(($# - 4))" >&"${queue_load[1]}"
  read -r jobs figures <&"${queue_load[0]}"
  echo "$figures $((($(counted_ticks "$4") - ticks) * 1000000 / hz / (jobs ? jobs : 1)))"
}

queue_figures() { # name file
  cut -d' ' -f1 "$2" | summary "$1: jobs a second"
  cut -d' ' -f4 "$2" | summary "  microseconds of CPU time for a job"
  cut -d' ' -f3 "$2" | summary "  the least jobs of a client, in percent of the mean"
  awk '{ sum += $2 } END { printf "%-64s %7d\n", "  errors", sum }' "$2"
}

# Warms the second server up, and measures both in turns. A server is the last arguments of queue_round.
# shellcheck disable=SC2086
compare_queues() { # name server name server
  local clients round of=$work/queues warm_up=$((first_seconds ? first_seconds : 150))
  # several rounds, because the start and the end of one take other branches
  for clients in 20 1 20 1 20 20; do queue_round $(((warm_up + 5) / 6)) $clients $4; done >"$of"
  awk -v name="$3" '{ rates = rates " " $1; errors += $2 }
    END { print "# " name " warms up:" rates " jobs a second, " errors " errors" }' "$of"
  settle "$rondo_port"
  for clients in 20 1; do
    rm -f "$of"-[ab]
    for ((round = 1; round <= rounds; round++)); do
      queue_round "$seconds" $clients $2 >>"$of-a"
      queue_round "$seconds" $clients $4 >>"$of-b"
    done
    echo "# 20 workers as $clients clients"
    queue_figures "$1" "$of-a"
    queue_figures "$3" "$of-b"
    paste -d' ' "$of"-[ab] | awk '{ print $1 ? 100 * $5 / $1 : 0 }' | summary "  in percent of $1"
  done
}

# One cluster runs at a time: the compilers of its nodes
# would otherwise take the CPUs during the rounds of all servers.
compare_queues_of_cluster() { # name nodes prefix
  local port data=$work/cluster-of-$2
  port=$(free_port)
  "$here/scripts/cluster" start "$2" --port "$port" --dir "$data" -- "${cluster_options[@]}" >&2
  compare_queues "one node" "bull $rondo_port ${rondo_pids[*]}" "$1" "$3 $port $(cat "$data"/*/pid)"
  "$here/scripts/cluster" stop --dir "$data" >&2
}

scenario_queues() {
  # one process for all rounds, because Node.js compiles, too
  coproc queue_load { exec node "$bullmq/queue-load.js"; }
  pids+=("$queue_load_PID")
  compare_queues Redis "bull $redis_port ${redis_pids[*]}" "one node" "bull $rondo_port ${rondo_pids[*]}"
  compare_queues_of_cluster "three nodes with a hash tag" 3 "{bull}"
  compare_queues_of_cluster "five nodes without one" 5 bull
}

scenario_soak() {
  local second rate errors name
  redis-cli -p "$rondo_port" config set flush-undo-time 0 >/dev/null # retained data would count as disk use
  redis-cli -p "$rondo_port" flushall >/dev/null
  filled[$rondo_port]=""
  printf '%6s %10s %10s %10s %10s\n' minute visits/s sessions 'memory MB' 'disk MB'
  rondo_bench --workload growing --port "$rondo_port" --clients 1 --pipeline 200 --rate 0 --warm-up 0 \
    --seconds $((60 * ${minutes:-60})) --interval 60 | while read -r second rate _ _ _ _ _ errors _ _ _ name; do
    [[ $second == [0-9]* && -z $name ]] || continue
    ((errors == 0)) || { echo "bench: $errors requests failed" >&2; exit 1; }
    printf '%6d %10d %10d %10d %10d\n' $((second / 60 + 1)) $((rate / 2)) "$(redis-cli -p "$rondo_port" dbsize)" \
      "$(resident_megabytes "$rondo_port")" "$(du -sm "$work/rondo" 2>/dev/null | cut -f1)"
  done
}
