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
      interval: 10s
      rules:
        # Every critical problem and warning of GET /api/v1/problems that has no alert of its own below.
        - alert: MusterProblem
          expr: |
            max by (namespace, job, kind, severity, member) (muster_problems{
              severity=~"critical|warning",
              kind!~"quorum-lost|member-not-ready|member-lagging|data-near-limit|service-protected",
              kind!~"zone-protected|rollout-halted|rollout-stalled|bake-failed",
              kind!~"config-rejected|source-failing|webhook-failing|webhook-dropping|bridge-failing",
              kind!~"bridge-incomplete|bridge-unsynced|region-lagging|clock-skew|backup-failing",
              kind!~"backup-stale|service-degraded"
            }) > 0
          for: 20s
          annotations:
            summary: "Muster reports {{ $labels.kind }}{{ with $labels.member }} on {{ . }}{{ end }}. The overview and 'muster doctor' show the subject and the remedy."
        - alert: MusterProblemsUnchecked
          expr: muster_problems_age_seconds > 60
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.instance }} cannot compute the list of problems. Its log has the cause."
        - alert: MusterNoQuorum
          expr: min by (namespace, job) (muster_problems{kind="quorum-lost"}) > 0
          for: 20s
          labels: {severity: critical}
          annotations:
            summary: "No member has a leader, so writes fail. Local reads still work."
        - alert: MusterMemberDown
          expr: up{job=~".*muster.*"} == 0
          for: 3m
          labels: {severity: warning}
          annotations:
            summary: "Prometheus cannot scrape {{ $labels.instance }}."
        - alert: MusterMemberNotReady
          expr: max by (namespace, job, member) (muster_problems{kind="member-not-ready"}) > 0
          for: 20s
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.member }} has no leader or has not caught up."
        - alert: MusterMemberLagging
          expr: max by (namespace, job, member) (muster_problems{kind="member-lagging"}) > 0
          for: 20s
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
          expr: max by (namespace, job) (muster_problems{kind="data-near-limit"}) > 0
          for: 20s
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
        - alert: MusterServiceDegraded
          # The problem has already lasted for 20 s.
          expr: max by (namespace, job) (muster_problems{kind="service-degraded"}) > 0
          labels: {severity: warning}
          annotations:
            summary: "Fewer than half of a service's expected instances are serving. The overview names the service, and its history shows why."
        - alert: MusterHistoryEvicted
          expr: increase(muster_history_evictions_total[15m]) > 0
          labels: {severity: warning}
          annotations:
            summary: "The cluster is nearly full, and evicts history. Delete data, or raise the budget and the heap."
        - alert: MusterChecksSkipped
          expr: sum without (type) (rate(muster_checks_probes_seconds_count{outcome="not_asked"}[2m])) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.instance }} cannot run some health checks. Check its DNS, its load and muster.checks.allow."
        - alert: MusterDnsFailing
          expr: sum without (transport, type) (rate(muster_dns_queries_total{rcode=~"SERVFAIL|DROPPED"}[2m])) > 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "DNS queries to {{ $labels.instance }} end with {{ $labels.rcode }}."
        - alert: MusterMassFailure
          expr: max by (namespace, job) (muster_problems{kind=~"service-protected|zone-protected"}) > 0
          for: 20s
          labels: {severity: warning}
          annotations:
            summary: "A service or zone lost most of its heartbeats at once. Its instances are still served."
        - alert: MusterRolloutHalted
          expr: max by (namespace, job) (muster_problems{kind="rollout-halted"}) > 0
          for: 20s
          labels: {severity: warning}
          annotations:
            summary: "A canary rollout has halted. GET /api/v1/rollouts?state=halted shows which, and why."
        - alert: MusterRolloutWaiting
          expr: max by (namespace, job) (muster_problems{kind="rollout-stalled"}) > 0
          for: 20s
          labels: {severity: warning}
          annotations:
            summary: "A canary rollout waits, for example for a restart. GET /api/v1/rollouts?state=running shows which, and for what."
        - alert: MusterRollbackFailed
          expr: max by (namespace, job) (muster_problems{kind="bake-failed"}) > 0
          for: 20s
          labels: {severity: critical}
          annotations:
            summary: "A change failed during its bake time and is still published. The audit event rollout.rollback says why."
        - alert: MusterConfigRejected
          expr: max by (namespace, job) (muster_problems{kind="config-rejected"}) > 0
          for: 20s
          labels: {severity: warning}
          annotations:
            summary: "Processes reject a published item, and may not start with it. GET /api/v1/rejections shows which, and why."
        - alert: MusterSourceFailing
          expr: max by (namespace, job) (muster_problems{kind="source-failing"}) > 0
          for: 20s
          labels: {severity: warning}
          annotations:
            summary: "A Git source cannot sync, so new commits are not published. GET /api/v1/sources?failed=true shows which, and why."
        - alert: MusterWebhookFailing
          expr: max by (namespace, job) (muster_problems{kind="webhook-failing"}) > 0
          for: 20s
          labels: {severity: warning}
          annotations:
            summary: "A webhook cannot deliver its events. The webhook's delivery log has the error."
        - alert: MusterWebhookDropping
          expr: max by (namespace, job) (muster_problems{kind="webhook-dropping"}) > 0
          for: 20s
          labels: {severity: warning}
          annotations:
            summary: "A webhook's queue is full, so events are dropped."
        - alert: MusterBridgeFailing
          expr: max by (namespace, job) (muster_problems{kind="bridge-failing"}) > 0
          for: 20s
          labels: {severity: warning}
          annotations:
            summary: "A bridge is failing or paused, so its copies are going stale. Its status has the error."
        - alert: MusterBridgeIncomplete
          expr: max by (namespace, job) (muster_problems{kind="bridge-incomplete"}) > 0
          for: 20s
          labels: {severity: warning}
          annotations:
            summary: "A bridge cannot copy some instances, or cannot remove its copies. Its status lists them."
        - alert: MusterBridgeConfigUnsynced
          expr: max by (namespace, job) (muster_problems{kind="bridge-unsynced"}) > 0
          for: 20s
          labels: {severity: warning}
          annotations:
            summary: "A bridge does not follow some keys, so the two servers differ. Its status says why."
        - alert: MusterRegionLagging
          # Each node reports an upper bound.
          expr: min by (namespace, job) (muster_problems{kind="region-lagging"}) > 0
          for: 20s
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
          expr: max by (namespace, job, member) (muster_problems{kind="clock-skew"}) > 0
          for: 20s
          labels: {severity: warning}
          annotations:
            summary: "The clock on {{ $labels.member }} differs from the other members' by more than 30 seconds."
        - alert: MusterBackupFailing
          expr: max by (namespace, job, member) (muster_problems{kind="backup-failing"}) > 0
          for: 20s
          labels: {severity: warning}
          annotations:
            summary: "The last scheduled backup failed on {{ $labels.member }}. Its log has the cause."
        - alert: MusterBackupStale
          expr: max by (namespace, job) (muster_problems{kind="backup-stale"}) > 0
          for: 20s
          labels: {severity: warning}
          annotations:
            summary: "No member has completed a scheduled backup within two intervals."
