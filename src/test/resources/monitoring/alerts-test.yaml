# For `promtool test rules`. A member is healthy for ten minutes, and then everything fails.
rule_files: [rules.yaml]
tests:
  - interval: 1m
    input_series:
      - series: 'muster_ready{job="muster"}'
        values: 1x10 0x60
      - series: 'up{job="muster"}'
        values: 1x10 0x60
      - series: 'muster_member_lag{job="muster", member="n2"}'
        values: 5x10 20000x60
      - series: 'muster_leader{job="muster"}'
        values: 1x10 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1
      - series: 'muster_commands_unavailable_total{job="muster"}'
        values: 0x10 1+5x60
      - series: 'muster_fsync_seconds{job="muster", quantile="0.99"}'
        values: 0.005x10 0.5x60
      - series: 'muster_tree_bytes{job="muster"}'
        values: 10x10 90x60
      - series: 'muster_leader_task_rejections_total{job="muster", reason="conflict"}'
        values: 0+5x70
      - series: 'muster_leader_task_rejections_total{job="muster", reason="capacity"}'
        values: 0x10 1+5x60
      - series: 'muster_requests_limited_total{job="muster"}'
        values: 0x10 1+5x60
      - series: 'muster_clients_rejected_total{job="muster", use="http_connections"}'
        values: 0x10 1+5x60
      - series: 'muster_services_protected{job="muster"}'
        values: 0x10 1x60
      - series: 'muster_rollouts_halted{job="muster"}'
        values: 0x10 1x60
      - series: 'muster_rollouts_waiting{job="muster"}'
        values: 0x10 1x60
      - series: 'muster_rollouts_rollbacks_total{job="muster", result="refused"}'
        values: 0x10 1x60
      - series: 'muster_config_rejected{job="muster"}'
        values: 0x10 1x60
      - series: 'muster_sources_failed{job="muster"}'
        values: 0x10 1x60
      - series: 'muster_webhook_oldest_pending_seconds{job="muster"}'
        values: 2x10 60+60x60
      - series: 'muster_webhook_dropped{job="muster"}'
        values: 3x10 4x60
      - series: 'muster_bridges{job="muster",state="failing"}'
        values: 0x10 1x60
      - series: 'muster_bridge_problems{job="muster"}'
        values: 0x10 2x60
      - series: 'muster_bridge_cleanups{job="muster"}'
        values: 0x70
      - series: 'muster_bridge_config_unsynced{job="muster"}'
        values: 0x10 1x60
      - series: 'muster_bridge_lag_seconds{job="muster"}'
        values: 0x10 400x60
      - series: 'muster_clock_behind_seconds{job="muster"}'
        values: 0x10 90x60
      - series: 'muster_clock_skew_seconds{job="muster"}'
        values: 0x10 -90x60
      - series: 'muster_backup_failures_total{job="muster"}'
        values: 0x10 1x60
      - series: 'muster_tree_capacity_bytes{job="muster"}'
        values: 100x70
      - series: 'muster_zones_protected{job="muster"}'
        values: 0x70
      - series: 'muster_backup_last_success_timestamp_seconds{job="muster"}'
        values: 0x10 -200000x60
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
