# Alert rules for Prometheus: rule_files: [alerts.yml]. A server exports its metrics when its zoo.cfg has
#   metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
# docs/metrics.md describes each metric. Use one job per ensemble; in Kubernetes, each namespace counts separately.
# The rules ignore other jobs: where a metric's name is not unique to Lockstep, they also require lockstep_serving.
groups:
  - name: lockstep
    rules:
      # The servers that accept writes; a read-only server has no view. Servers that are down export nothing, so a job
      # stays at 0 for an hour after its last scrape, and from then on for as long as one of its targets is down.
      - record: job:lockstep_serving:sum
        expr: >-
          sum by (job, namespace) (lockstep_serving unless lockstep_view_members == 0)
          or 0 * max by (job, namespace) (max_over_time(lockstep_serving[1h]))
          or (0 * max_over_time(job:lockstep_serving:sum[1d]) and on (job, namespace) up == 0)
      - alert: EnsembleServesNobody
        expr: job:lockstep_serving:sum < 1
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "No server of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} accepts writes"
          description: "Fewer than a majority of its servers are up and can reach each other. Each server logs what it is waiting for."
      - alert: ServerDown
        expr: up < 1 and on (job, namespace) job:lockstep_serving:sum
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not responding"
      - alert: ServerServesNobody
        expr: lockstep_serving < 1 or lockstep_view_members < 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running but has not joined a view"
      - alert: MemberMissing
        expr: quorum_size - synced_followers - 1 > 0 and on (job, namespace, instance) lockstep_serving
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} voters of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} are neither in the view nor on standby"
          description: "Writes have fewer copies than usual. Do not restart another server now."
      - alert: ServerStaysOnStandby
        expr: lockstep_standby - lockstep_standby_pinned - lockstep_standby_distant > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has been on standby for 10 minutes"
          description: "Writes would wait for it if a member failed. `lockstep status` gives the reason. Check its CPU, heap, disk and network."
      - alert: MemberSuspected
        expr: lockstep_suspected_members > 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} suspects that a member has failed, and no new view has formed"
      - alert: ViewsChangeOften
        expr: increase(election_time_count[15m]) > 8 and on (job, namespace, instance) lockstep_serving
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has changed views {{ $value }} times in 15 minutes: check for pauses, a bad link or a slow disk"
      - alert: SlowFlushes
        expr: histogram_quantile(0.99, rate(lockstep_log_flush_seconds_bucket[5m])) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The p99 fsync latency on {{ $labels.instance }} is {{ $value }} s, which delays writes"
      - alert: CommitsBeyondThreshold
        expr: increase(lockstep_fsync_threshold_exceed_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "An fsync of the log on {{ $labels.instance }} took longer than fsync.warningthresholdms"
      - alert: SlowWrites
        # The quantile covers the last 1024 writes, so it does not fall while there are none.
        expr: >-
          updatelatency{quantile="0.99"} > 500
          and on (job, namespace, instance) increase(updatelatency_count[5m]) > 0
          and on (job, namespace, instance) lockstep_serving
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The p99 write latency on {{ $labels.instance }} is {{ $value }} ms"
      - alert: RequestsPileUp
        expr: outstanding_requests > 800 and on (job, namespace, instance) lockstep_serving
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} requests are queued on {{ $labels.instance }}; above globalOutstandingLimit it stops reading from clients"
      - alert: ConnectionsRejected
        expr: increase(connection_rejected[5m]) > 0 and on (job, namespace, instance) lockstep_serving
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has rejected connections because of maxClientCnxns, maxCnxns or connection_throttle_tokens"
      - alert: NoFilesForClients
        expr: increase(lockstep_refused_open_files_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has refused clients because of its limit of open files (ulimit -n)"
      - alert: FewFilesLeft
        expr: open_file_descriptor_count / max_file_descriptor_count > 0.85 and on (job, namespace, instance) lockstep_serving
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is close to its limit of open files (ulimit -n)"
      - alert: HeapNearlyFull
        expr: jvm_memory_bytes_used{area="heap"} / jvm_memory_bytes_max{area="heap"} > 0.95 and on (job, namespace, instance) lockstep_serving
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The heap of {{ $labels.instance }} is nearly full; raise ZK_SERVER_HEAP"
      # What each survivor gains if the server with the most watches fails; 0 for a standalone server.
      - record: job:lockstep_watch_bytes:failover
        expr: >-
          max by (job, namespace) (lockstep_memory_watches_bytes) / (sum by (job, namespace) (lockstep_serving) - 1 > 0)
          or 0 * max by (job, namespace) (lockstep_memory_watches_bytes)
      - alert: WatchesNearLimit
        # The tables of paths with the same watchers all double at once, so one more client can add three quarters.
        expr: >-
          (lockstep_memory_watches_bytes + on (job, namespace) group_left () job:lockstep_watch_bytes:failover)
          / lockstep_memory_watches_limit_bytes > 0.55
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Watches would take over 55% of their memory on {{ $labels.instance }} if another server failed; raise the heap or watchBytes"
      - alert: EphemeralsNearLimit
        expr: lockstep_memory_ephemerals_bytes / lockstep_memory_ephemerals_limit_bytes > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Ephemerals take over 80% of their memory on {{ $labels.instance }}; raise the heap or ephemeralBytes"
      - alert: ClientNearLimit
        expr: lockstep_memory_largest_client_percent > 80
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A client of {{ $labels.instance }} has over 80% of the watches or ephemerals that one client may have"
      - alert: WatchesRefused
        expr: increase(lockstep_refused_watches_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no memory for more watches, and disconnects clients; raise the heap or watchBytes"
      - alert: DiskFillingUp
        expr: lockstep_disk_budget_used_percent > 80
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is 80% of the way to its reserve; enlarge it or delete znodes"
      - alert: DiskNearlyFull
        expr: lockstep_disk_low > 0
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full; free up space or delete znodes"
          description: "If the other voters have ample space, this server steps out; once it has stopped serving, the data can outgrow it, and one more failure can stop all writes. Otherwise all servers reject writes that add data. `lockstep status` shows which."
      - alert: DamagedFilesSetAside
        expr: lockstep_storage_set_aside > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has quarantined damaged files; replace its disk"
      - alert: WritesNotFlushed
        expr: unsafe_fsync_policy > 0
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} acknowledges writes before they are fsynced (fsyncPolicy)"
      - alert: WritesStayUnsynced
        expr: lockstep_unsynced_age_ms > 5000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports acknowledged writes that are not fsynced after {{ $value }} ms"
          description: "A power loss of all servers could lose them. Look for a slow disk on any member, and check maxUnsyncedMillis."
      - alert: AcknowledgedWritesLost
        expr: lockstep_refused_lost_writes_total > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has expired {{ $value }} sessions that saw writes which no longer exist"
          description: "All servers lost power, or their volumes lost data. The alert lasts until this server restarts."
      - alert: ServerListNotInForce
        expr: lockstep_server_list_pending > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports a server list that is not in force; retire no server, and run lockstep status"
      - alert: ClockIsWrong
        expr: abs(lockstep_clock_skew_ms) >= 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the ensemble's time by {{ $value }} ms"
          description: "Check NTP there. Znode times and TTLs are right as long as most voters have the right time."
      - alert: StatesDiffer
        expr: lockstep_state_disputed > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} may hold wrong data and cannot repair itself; see its log"
