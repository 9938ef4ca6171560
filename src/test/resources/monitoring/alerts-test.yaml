# For `promtool test rules`. A member is healthy for ten minutes, and then everything fails.
rule_files: [rules.yaml]
tests:
  - interval: 1m
    input_series:
      - series: 'up{job="muster"}'
        values: 1x10 0x60
      - series: 'muster_leader{job="muster"}'
        values: 1x10 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1
      - series: 'muster_commands_unavailable_total{job="muster"}'
        values: 0x10 1+5x60
      - series: 'muster_fsync_seconds{job="muster", quantile="0.99"}'
        values: 0.005x10 0.5x60
      - series: 'muster_leader_task_rejections_total{job="muster", reason="conflict"}'
        values: 0+5x70
      - series: 'muster_leader_task_rejections_total{job="muster", reason="capacity"}'
        values: 0x10 1+5x60
      - series: 'muster_requests_limited_total{job="muster"}'
        values: 0x10 1+5x60
      - series: 'muster_clients_rejected_total{job="muster", use="http_connections"}'
        values: 0x10 1+5x60
      - series: 'muster_history_evictions_total{job="muster"}'
        values: 0x10 1+5x60
      - series: 'muster_checks_probes_seconds_count{job="muster", type="http", outcome="critical"}'
        values: 0+5x70
      - series: 'muster_checks_probes_seconds_count{job="muster", type="http", outcome="not_asked"}'
        values: 0x10 1+5x60
      - series: 'muster_dns_queries_total{job="muster", rcode="NXDOMAIN"}'
        values: 0+5x70
      - series: 'muster_dns_queries_total{job="muster", rcode="SERVFAIL"}'
        values: 0x10 1+5x60
      - series: 'muster_clock_behind_seconds{job="muster"}'
        values: 0x10 90x60
      - series: 'muster_problems_age_seconds{job="muster"}'
        values: 9x10 70x60
      - series: 'muster_problems{job="muster", kind="quorum-lost", severity="critical"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="member-not-ready", severity="critical"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="member-lagging", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="data-near-limit", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="service-degraded", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="service-protected", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="zone-protected", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="rollout-halted", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="rollout-waiting", severity="notice"}'
        values: 1x70
      - series: 'muster_problems{job="muster", kind="rollout-stalled", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="bake-failed", severity="critical"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="config-rejected", severity="critical"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="source-failing", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="webhook-failing", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="webhook-dropping", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="bridge-failing", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="bridge-incomplete", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="bridge-unsynced", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="region-lagging", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="clock-skew", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="backup-failing", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="backup-stale", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="application-denied", severity="critical"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="certificate-expiring", severity="warning"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="checks-disputed", severity="warning", member="n3"}'
        values: 0x10 1x60
      - series: 'muster_problems{job="muster", kind="checks-late", severity="warning", member="n3"}'
        values: 0x10 1x60
      # Advice and notices raise no alert.
      - series: 'muster_problems{job="muster", kind="no-https", severity="advice"}'
        values: 1x70
      - series: 'muster_problems{job="muster", kind="service-drained", severity="notice"}'
        values: 1x70
    promql_expr_test:
      - expr: ALERTS
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="MusterNoQuorum"}', value: 1}
          - {labels: '{alertname="MusterMemberDown"}', value: 1}
          - {labels: '{alertname="MusterMemberNotReady"}', value: 1}
          - {labels: '{alertname="MusterMemberLagging"}', value: 1}
          - {labels: '{alertname="MusterLeaderUnstable"}', value: 1}
          - {labels: '{alertname="MusterWritesFailing"}', value: 1}
          - {labels: '{alertname="MusterSlowDisk"}', value: 1}
          - {labels: '{alertname="MusterDataNearLimit"}', value: 1}
          - {labels: '{alertname="MusterLeaderTaskRejected"}', value: 1}
          - {labels: '{alertname="MusterRateLimited"}', value: 1}
          - {labels: '{alertname="MusterClientsRejected"}', value: 1}
          - {labels: '{alertname="MusterServiceDegraded"}', value: 1}
          - {labels: '{alertname="MusterHistoryEvicted"}', value: 1}
          - {labels: '{alertname="MusterChecksSkipped"}', value: 1}
          - {labels: '{alertname="MusterDnsFailing"}', value: 1}
          - {labels: '{alertname="MusterMassFailure"}', value: 1}
          - {labels: '{alertname="MusterRolloutHalted"}', value: 1}
          - {labels: '{alertname="MusterRolloutWaiting"}', value: 1}
          - {labels: '{alertname="MusterRollbackFailed"}', value: 1}
          - {labels: '{alertname="MusterConfigRejected"}', value: 1}
          - {labels: '{alertname="MusterSourceFailing"}', value: 1}
          - {labels: '{alertname="MusterWebhookFailing"}', value: 1}
          - {labels: '{alertname="MusterWebhookDropping"}', value: 1}
          - {labels: '{alertname="MusterBridgeFailing"}', value: 1}
          - {labels: '{alertname="MusterBridgeIncomplete"}', value: 1}
          - {labels: '{alertname="MusterBridgeConfigUnsynced"}', value: 1}
          - {labels: '{alertname="MusterRegionLagging"}', value: 1}
          - {labels: '{alertname="MusterClockBehind"}', value: 1}
          - {labels: '{alertname="MusterClockSkew"}', value: 1}
          - {labels: '{alertname="MusterBackupFailing"}', value: 1}
          - {labels: '{alertname="MusterBackupStale"}', value: 1}
          - {labels: '{alertname="MusterProblem"}', value: 4}
          - {labels: '{alertname="MusterProblemsUnchecked"}', value: 1}
