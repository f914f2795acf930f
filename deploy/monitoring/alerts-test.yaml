# promtool test rules deploy/monitoring/alerts-test.yaml
# A test without exp_alerts expects none.
rule_files: [alerts.yaml]
tests:
  - name: a finding of several nodes is one alert, the sooner the graver it is
    interval: 1m
    input_series:
      - {series: 'rondo_health_findings{job="r", instance="a", finding="disk-full", severity="critical"}', values: 1x400}
      - {series: 'rondo_health_findings{job="r", instance="b", finding="disk-full", severity="critical"}', values: 1x400}
      - {series: 'rondo_health_findings{job="r", instance="a", finding="no-quorum", severity="critical"}', values: 0x400}
      - {series: 'rondo_health_findings{job="r", instance="a", finding="node-down", severity="warning"}', values: 1x400}
      - {series: 'rondo_health_findings{job="r", instance="a", finding="backup-old", severity="advice"}', values: 1x400}
    alert_rule_test:
      - eval_time: 2m
        alertname: RondoCritical
        exp_alerts:
          - exp_labels: {job: r, finding: disk-full, severity: critical}
            exp_annotations: {summary: "Requests fail: disk-full. Run rondo doctor."}
      - {eval_time: 14m, alertname: RondoWarning}
      - eval_time: 16m
        alertname: RondoWarning
        exp_alerts:
          - exp_labels: {job: r, finding: node-down, severity: warning}
            exp_annotations: {summary: "Requests may fail or become slow: node-down. Run rondo doctor."}
      - {eval_time: 5h, alertname: RondoAdvice}
      - eval_time: 6h1m
        alertname: RondoAdvice
        exp_alerts:
          - exp_labels: {job: r, finding: backup-old, severity: info}
            exp_annotations: {summary: "Advice: backup-old. Run rondo doctor."}

  - name: a flush is reported at once, for as long as it can be undone
    interval: 1m
    input_series:
      - {series: 'rondo_health_findings{job="r", instance="a", finding="flush-undoable", severity="advice"}', values: 0 1x29 0x5}
    alert_rule_test:
      - eval_time: 1m
        alertname: RondoFlushUndoable
        exp_alerts:
          - exp_labels: {job: r, severity: critical}
            exp_annotations: {summary: "A database was flushed. If that was an accident, run rondo doctor now for the command that undoes it."}
      - {eval_time: 32m, alertname: RondoFlushUndoable}

  - name: a restart and a single node are no risk to report, but a lost node is
    interval: 1m
    input_series:
      - {series: 'rondo_health_safe{job="r", instance="a"}', values: 0x4 1x9 0x20}
      - {series: 'rondo_leases_held{job="r", instance="a"}', values: 0x40}
      - {series: 'rondo_health_safe{job="single", instance="s"}', values: 0x40}
    alert_rule_test:
      - {eval_time: 12m, alertname: RondoNotSafe}
      - eval_time: 30m
        alertname: RondoNotSafe
        exp_alerts:
          - exp_labels: {job: r, severity: critical}
            exp_annotations: {summary: "If one more node fails, some slots lose their quorum. Run rondo doctor."}

  - name: one node and then all stop answering; other programs do not count
    interval: 1m
    input_series:
      - {series: 'up{job="r", instance="a"}', values: 1x1 0x30}
      - {series: 'rondo_build{job="r", instance="a"}', values: 1x1 stale}
      - {series: 'up{job="r", instance="b"}', values: 1x19 0x10}
      - {series: 'rondo_build{job="r", instance="b"}', values: 1x19 stale}
      - {series: 'up{job="web", instance="w"}', values: 0x30}
    alert_rule_test:
      - {eval_time: 5m, alertname: RondoNodeUnreachable}
      - eval_time: 10m
        alertname: RondoNodeUnreachable
        exp_alerts:
          - exp_labels: {job: r, instance: a, severity: warning}
            exp_annotations: {summary: "a does not answer Prometheus."}
      - {eval_time: 10m, alertname: RondoUnreachable}
      - eval_time: 22m
        alertname: RondoUnreachable
        exp_alerts:
          - exp_labels: {job: r, severity: critical}
            exp_annotations: {summary: "No node answers Prometheus."}

  - name: a node starts again and again
    interval: 1m
    input_series:
      - {series: 'process_start_time_seconds{job="r", instance="a"}', values: 1x4 2x4 3x4 4x4}
      - {series: 'rondo_build{job="r", instance="a"}', values: 1x20}
      - {series: 'process_start_time_seconds{job="web", instance="w"}', values: 1+1x20}
    alert_rule_test:
      - {eval_time: 12m, alertname: RondoNodeRestarts}
      - eval_time: 16m
        alertname: RondoNodeRestarts
        exp_alerts:
          - exp_labels: {job: r, instance: a, severity: warning}
            exp_annotations: {summary: "a has started 3 times within an hour. Read its log."}

  - name: damaged rows count unless they are repaired
    interval: 1m
    input_series:
      - {series: 'rondo_store_unreadable_rows{job="r", instance="a"}', values: 2x20}
      - {series: 'rondo_store_unreadable_rows{job="r", instance="b"}', values: 2x5 0x15}
    alert_rule_test:
      - eval_time: 16m
        alertname: RondoDamagedData
        exp_alerts:
          - exp_labels: {job: r, instance: a, severity: warning}
            exp_annotations: {summary: "a cannot read 2 rows. Its log names the keys."}

  - name: a resource stays scarce
    interval: 1m
    input_series:
      - {series: 'rondo_capacity_used_ratio{job="r", instance="a", resource="disk"}', values: 0.9x30}
      - {series: 'rondo_capacity_used_ratio{job="r", instance="a", resource="operations"}', values: 1x9 0.2x20}
    alert_rule_test:
      - eval_time: 25m
        alertname: RondoNearCapacity
        exp_alerts:
          - exp_labels: {job: r, instance: a, resource: disk, severity: warning}
            exp_annotations: {summary: "a is near its limit of disk. Add a node."}

  - name: the cluster's errors count, and the application's do not
    interval: 1m
    input_series:
      - {series: 'rondo_commands_processed_total{job="r", instance="a"}', values: 0+6000x40}
      - {series: 'rondo_errors_total{job="r", instance="a", error="WRONGTYPE"}', values: 0+3000x40}
      - {series: 'rondo_errors_total{job="r", instance="a", error="TIMEOUT"}', values: 0+6x19 120+600x20}
    alert_rule_test:
      - {eval_time: 19m, alertname: RondoRequestsFail}
      - eval_time: 30m
        alertname: RondoRequestsFail
        exp_alerts:
          - exp_labels: {job: r, severity: critical}
            exp_annotations: {summary: "More than 1 % of the requests fail."}

  - name: GET is slow on one node, and BLPOP waits on another
    interval: 1m
    input_series:
      - {series: 'rondo_command_duration_seconds_bucket{job="r", instance="a", command="get", le="0.016"}', values: 0+90x20}
      - {series: 'rondo_command_duration_seconds_bucket{job="r", instance="a", command="get", le="0.131"}', values: 0+100x20}
      - {series: 'rondo_command_duration_seconds_bucket{job="r", instance="a", command="get", le="+Inf"}', values: 0+100x20}
      - {series: 'rondo_command_duration_seconds_bucket{job="r", instance="b", command="blpop", le="0.131"}', values: 0x20}
      - {series: 'rondo_command_duration_seconds_bucket{job="r", instance="b", command="blpop", le="+Inf"}', values: 0+100x20}
      - {series: 'rondo_command_duration_seconds_bucket{job="r", instance="b", command="get", le="0.016"}', values: 0+100x20}
      - {series: 'rondo_command_duration_seconds_bucket{job="r", instance="b", command="get", le="0.131"}', values: 0+100x20}
      - {series: 'rondo_command_duration_seconds_bucket{job="r", instance="b", command="get", le="+Inf"}', values: 0+100x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: RondoSlow
        exp_alerts:
          - exp_labels: {job: r, instance: a, severity: warning}
            exp_annotations: {summary: "On a, more than 1 % of the simple commands take over 50 ms."}

  - name: one rejected client is no alert
    interval: 1m
    input_series:
      - {series: 'rondo_connections_rejected_total{job="r", instance="a"}', values: 0+5x10}
      - {series: 'rondo_connections_rejected_total{job="r", instance="b"}', values: 0x1 1x9}
    alert_rule_test:
      - eval_time: 8m
        alertname: RondoRejectsClients
        exp_alerts:
          - exp_labels: {job: r, instance: a, severity: warning}
            exp_annotations: {summary: "a rejects clients. Check maxclients and protected-mode."}

  - name: the lag behind a region is one alert for all nodes
    interval: 1m
    input_series:
      - {series: 'rondo_region_lag_seconds{job="r", instance="a", from="west"}', values: 1 1 61 121}
      - {series: 'rondo_region_lag_seconds{job="r", instance="b", from="west"}', values: 1 1 61 120}
    alert_rule_test:
      - {eval_time: 2m, alertname: RondoRegionLags}
      - eval_time: 3m
        alertname: RondoRegionLags
        exp_alerts:
          - exp_labels: {job: r, from: west, severity: warning}
            exp_annotations: {summary: "The writes of region west are 121 s late. Run rondo doctor."}
