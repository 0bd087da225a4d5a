# Alert rules for Prometheus: rule_files: [alerts.yml]. A server shows its figures when its zoo.cfg has
#   metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
# docs/metrics.md says what each means. One job is one ensemble.
groups:
  - name: lockstep
    rules:
      - alert: EnsembleServesNobody
        expr: sum by (job) (lockstep_serving) < 1
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "No server of {{ $labels.job }} takes clients"
          description: "Fewer than a majority of its servers are up and hear each other. The log of each says whom it waits for."
      - alert: ServerDown
        expr: up < 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
      - alert: ServerServesNobody
        expr: lockstep_serving < 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs and has no place in a view"
      - alert: MemberMissing
        expr: quorum_size - synced_followers - 1 > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} voters of {{ $labels.job }} are not in the view"
          description: "Writes are on fewer disks than they could be. Do not restart another server now."
      - alert: MemberSuspected
        expr: lockstep_suspected_members > 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} holds a member for failed, and no new view has formed"
      - alert: ViewsChangeOften
        expr: increase(election_time_count[15m]) > 4
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has begun {{ $value }} views within 15 minutes: look for a bad link or a slow disk"
      - alert: SlowFlushes
        expr: histogram_quantile(0.99, rate(lockstep_log_flush_seconds_bucket[5m])) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One flush in a hundred takes {{ $value }} s on {{ $labels.instance }}; every write waits for it"
      - alert: CommitsBeyondThreshold
        expr: increase(lockstep_fsync_threshold_exceed_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Commits of {{ $labels.instance }} took longer than fsync.warningthresholdms"
      - alert: SlowWrites
        expr: updatelatency{quantile="0.99"} > 500
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One write in a hundred takes {{ $value }} ms on {{ $labels.instance }}"
      - alert: RequestsPileUp
        expr: outstanding_requests > 800
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} requests wait on {{ $labels.instance }}; above globalOutstandingLimit it stops to read"
      - alert: ConnectionsRejected
        expr: increase(connection_rejected[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has closed connections above maxClientCnxns, maxCnxns or connection_throttle_tokens"
      - alert: FewFilesLeft
        expr: open_file_descriptor_count / max_file_descriptor_count > 0.85
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has nearly as many files open as it may have (ulimit -n)"
      - alert: HeapNearlyFull
        expr: jvm_memory_bytes_used{area="heap"} / jvm_memory_bytes_max{area="heap"} > 0.95
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The heap of {{ $labels.instance }} is full; give it more by ZK_SERVER_HEAP"
      - alert: DamagedFilesSetAside
        expr: lockstep_storage_set_aside > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found damaged files and moved them out of its way; replace its disk"
      - alert: WritesNotFlushed
        expr: unsafe_fsync_policy > 0
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} acknowledges writes before they are on disk (fsyncPolicy)"
