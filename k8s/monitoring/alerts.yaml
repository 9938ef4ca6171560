# Without the Prometheus Operator, use the content of `spec` as a rule file.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: muster
  labels:
    app.kubernetes.io/name: muster
spec:
  groups:
    - name: muster
      rules:
        - alert: MusterNoQuorum
          expr: max by (namespace, job) (muster_ready) == 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: "No member is ready, so writes fail. Local reads still work."
        - alert: MusterMemberDown
          expr: up{job=~".*muster.*"} == 0
          for: 3m
          labels: {severity: warning}
          annotations:
            summary: "Prometheus cannot scrape {{ $labels.instance }}."
        - alert: MusterMemberNotReady
          expr: muster_ready == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.instance }} has no leader or has not caught up."
        - alert: MusterMemberLagging
          expr: muster_member_lag > 10000
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "Member {{ $labels.member }} is far behind the leader."
        - alert: MusterLeaderUnstable
          expr: max by (namespace, job) (changes(muster_leader[15m])) > 3
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "The leader keeps changing. Check the network, the disks and garbage collection."
        - alert: MusterWritesFailing
          expr: rate(muster_commands_unavailable_total[2m]) > 0
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: "Writes through {{ $labels.instance }} time out."
        - alert: MusterSlowDisk
          expr: muster_fsync_seconds{quantile="0.99"} > 0.1
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "The p99 fsync latency on {{ $labels.instance }} exceeds 100 ms."
        - alert: MusterDataNearLimit
          expr: max by (namespace, job) (muster_tree_bytes / muster_tree_capacity_bytes) > 0.8
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "The data uses over 80% of the capacity. Delete data, or raise the budget and the heap."
        - alert: MusterLeaderTaskRejected
          expr: rate(muster_leader_task_rejections_total{reason!="conflict"}[5m]) > 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: "Leader tasks on {{ $labels.instance }} are rejected, so health may be stale. Its log names the cause."
        - alert: MusterRateLimited
          expr: rate(muster_requests_limited_total[5m]) > 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.instance }} is rejecting requests. Its log names the caller."
        - alert: MusterClientsRejected
          expr: rate(muster_clients_rejected_total[5m]) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.instance }} has no memory for more {{ $labels.use }}. Add heap or nodes."
        - alert: MusterMassFailure
          expr: max by (namespace, job) (muster_services_protected + muster_zones_protected) > 0
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "A service or zone lost most of its heartbeats at once. Its instances are still served."
        - alert: MusterRolloutHalted
          expr: max by (namespace, job) (muster_rollouts_halted) > 0
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "A canary rollout has halted. GET /api/v1/rollouts?state=halted shows which, and why."
        - alert: MusterRolloutWaiting
          expr: max by (namespace, job) (muster_rollouts_waiting) > 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "A canary rollout waits, for example for a restart. GET /api/v1/rollouts?state=running shows which, and for what."
        - alert: MusterRollbackFailed
          expr: sum by (namespace, job) (increase(muster_rollouts_rollbacks_total{result="refused"}[1h])) > 0
          labels: {severity: critical}
          annotations:
            summary: "A change failed during its bake time and is still published. The audit event rollout.rollback says why."
        - alert: MusterConfigRejected
          expr: max by (namespace, job) (muster_config_rejected) > 0
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "Processes reject a published item, and may not start with it. GET /api/v1/rejections shows which, and why."
        - alert: MusterSourceFailing
          expr: max by (namespace, job) (muster_sources_failed) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "A Git source cannot sync, so new commits are not published. GET /api/v1/sources?failed=true shows which, and why."
        - alert: MusterWebhookFailing
          expr: max by (namespace, job) (muster_webhook_oldest_pending_seconds) > 900
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "A webhook event has been waiting for over 15 minutes. The webhook's delivery log has the error."
        - alert: MusterWebhookDropping
          expr: max by (namespace, job) (delta(muster_webhook_dropped[1h])) > 0
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "A webhook's queue was full in the last hour, so events were dropped."
        - alert: MusterBridgeFailing
          expr: max by (namespace, job) (muster_bridges{state=~"failing|paused"}) > 0
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "A bridge is failing or paused, so its copies are going stale. Its status has the error."
        - alert: MusterBridgeIncomplete
          expr: max by (namespace, job) (muster_bridge_problems + muster_bridge_cleanups) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "A bridge cannot copy some instances, or cannot remove its copies. Its status lists them."
        - alert: MusterBridgeConfigUnsynced
          expr: max by (namespace, job) (muster_bridge_config_unsynced) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "A bridge does not follow some keys, so the two servers differ. Its status says why."
        - alert: MusterRegionLagging
          # Each node reports an upper bound.
          expr: min by (namespace, job) (muster_bridge_lag_seconds) > 300
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "A failover to this region would lose more than 5 minutes of configuration changes. See 'muster bridge status'."
        - alert: MusterClockBehind
          expr: muster_clock_behind_seconds > 30
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "The clock on {{ $labels.instance }} is behind the cluster."
        - alert: MusterClockSkew
          expr: abs(muster_clock_skew_seconds) > 30
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "The clock on {{ $labels.instance }} differs from the other members' by more than 30 seconds."
        - alert: MusterBackupFailing
          expr: increase(muster_backup_failures_total[1d]) > 0
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "A scheduled backup failed on {{ $labels.instance }} in the last day. Its log has the cause."
        - alert: MusterBackupStale
          expr: time() - max by (namespace, job) (muster_backup_last_success_timestamp_seconds) > 2 * 86400
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "No member has completed a scheduled backup for two days."
