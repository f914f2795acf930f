# Alert rules for Prometheus. One job, in one namespace, is one cluster.
# After a change: promtool test rules deploy/monitoring/alerts-test.yaml
groups:
  # The findings of "rondo doctor". All nodes report them, so each alert is for the whole cluster.
  - name: rondo-doctor
    rules:
      - alert: RondoCritical
        expr: max by (namespace, job, finding) (rondo_health_findings{severity="critical"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Requests fail: {{ $labels.finding }}. Run rondo doctor."

      # Only the nodes of a cluster have leases. A single node is never safe.
      - alert: RondoNotSafe
        expr: min by (namespace, job) (rondo_health_safe and rondo_leases_held) == 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "If one more node fails, some slots lose their quorum. Run rondo doctor."

      - alert: RondoWarning
        expr: max by (namespace, job, finding) (rondo_health_findings{severity="warning"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Requests may fail or become slow: {{ $labels.finding }}. Run rondo doctor."

      # Without a delay: the flushed data is discarded after flush-undo-time.
      - alert: RondoFlushUndoable
        expr: max by (namespace, job) (rondo_health_findings{finding="flush-undoable"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "A database was flushed. If that was an accident, run rondo doctor now for the command that undoes it."

      - alert: RondoRegionLags
        expr: max by (namespace, job, from) (rondo_region_lag_seconds) > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The writes of region {{ $labels.from }} are {{ $value }} s late. Run rondo doctor."

      - alert: RondoAdvice
        expr: max by (namespace, job, finding) (rondo_health_findings{severity="advice"}) > 0
        for: 6h
        labels: {severity: info}
        annotations:
          summary: "Advice: {{ $labels.finding }}. Run rondo doctor."

  - name: rondo-nodes
    rules:
      # A target is a node if it had Rondo's metrics within a day, whatever its job is called.
      - alert: RondoUnreachable
        expr: |
          max by (namespace, job) (up) == 0
            and on (namespace, job) last_over_time(rondo_build[1d])
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node answers Prometheus."

      - alert: RondoNodeUnreachable
        expr: up == 0 and on (namespace, job, instance) last_over_time(rondo_build[1d])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus."

      - alert: RondoNodeRestarts
        expr: changes(process_start_time_seconds[1h]) >= 3 and on (namespace, job, instance) rondo_build
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has started {{ $value }} times within an hour. Read its log."

      - alert: RondoDamagedData
        expr: rondo_store_unreadable_rows > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot read {{ $value }} rows. Its log names the keys."

      - alert: RondoNearCapacity
        expr: avg_over_time(rondo_capacity_used_ratio[10m]) > 0.85
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is near its limit of {{ $labels.resource }}. Add a node."

  - name: rondo-clients
    rules:
      # Other errors, such as WRONGTYPE, are the application's.
      - alert: RondoRequestsFail
        expr: |
          sum by (namespace, job) (rate(rondo_errors_total{error=~"CLUSTERDOWN|TIMEOUT|BUSY|OOM|MISCONF"}[5m]))
            > 0.01 * sum by (namespace, job) (rate(rondo_commands_processed_total[5m]))
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "More than 1 % of the requests fail."

      # Only the commands of sessions: others may wait or be long by their nature.
      - alert: RondoSlow
        expr: |
          histogram_quantile(0.99, sum by (namespace, job, instance, le) (
            rate(rondo_command_duration_seconds_bucket{command=~"get|set|setex|hgetall|hset|hmset"}[5m]))) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "On {{ $labels.instance }}, more than 1 % of the simple commands take over 50 ms."

      - alert: RondoRejectsClients
        expr: rate(rondo_connections_rejected_total[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} rejects clients. Check maxclients and protected-mode."
