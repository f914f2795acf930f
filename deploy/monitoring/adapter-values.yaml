# Values for the Helm chart of prometheus-adapter. They offer the metric that Rondo's autoscaler follows.
rules:
  custom:
    - seriesQuery: 'rondo_capacity_scarcest_ratio{namespace!="",pod!=""}'
      resources:
        overrides:
          namespace: {resource: namespace}
          pod: {resource: pod}
      metricsQuery: 'max(<<.Series>>{<<.LabelMatchers>>}) by (<<.GroupBy>>)'
