# Alert rules for Prometheus: rule_files: [alerts.yml]. A server exports its metrics when its zoo.cfg has
#   metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
# docs/reference/metrics.md describes each metric. Use one job per ensemble; in Kubernetes, each namespace counts separately.
# The rules ignore other jobs: where a metric's name is not unique to Lockstep, they also require lockstep_serving.
# Each runbook annotation is a path in the installation. docs/tasks/monitoring.md shows how to turn them into URLs.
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
          description: "Too few voters are up and can reach each other, or their disks hang. `lockstep status` shows what each server is waiting for."
          runbook: docs/tasks/troubleshooting.md#writes-fail-or-hang
      - alert: ServerDown
        expr: up < 1 and on (job, namespace) job:lockstep_serving:sum
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not responding"
          description: "Prometheus cannot scrape this server. Run `lockstep status` before you restart any other."
          runbook: docs/tasks/troubleshooting.md#a-server-does-not-return
      - alert: ServerServesNobody
        expr: lockstep_serving < 1 or lockstep_view_members < 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running but accepts no writes"
          description: "Clients must write through another server. `lockstep status` gives the cause and the next step."
          runbook: docs/tasks/troubleshooting.md#a-server-does-not-return
      - alert: MemberMissing
        expr: quorum_size - synced_followers - 1 > 0 and on (job, namespace, instance) lockstep_serving
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} voters of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} are neither in the view nor on standby"
          description: "Writes have fewer copies than usual. Do not restart another server now."
          runbook: docs/tasks/troubleshooting.md#a-server-does-not-return
      - alert: ServerStaysOnStandby
        expr: lockstep_standby - lockstep_standby_pinned - lockstep_standby_distant > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has been on standby for 10 minutes"
          description: "Writes would wait for it if a member failed. `lockstep status` gives the reason. Check its CPU, heap, disk and network."
          runbook: docs/tasks/troubleshooting.md#a-server-does-not-return
      - alert: MemberSuspected
        expr: lockstep_suspected_members > 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} suspects that a member has failed, and no new view has formed"
          description: "Writes wait until a majority of the voters agrees on a new view. Check that they are running and can reach each other."
          runbook: docs/tasks/troubleshooting.md#writes-fail-or-hang
      - alert: ViewsChangeOften
        expr: increase(election_time_count[15m]) > 8 and on (job, namespace, instance) lockstep_serving
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has changed views {{ $value }} times in 15 minutes"
          description: "Each view change pauses writes. Look for a server with pauses, a bad link or a slow disk."
          runbook: docs/tasks/troubleshooting.md#writes-are-slow
      - alert: SlowFlushes
        expr: histogram_quantile(0.99, rate(lockstep_log_flush_seconds_bucket[5m])) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The p99 fsync latency on {{ $labels.instance }} is {{ $value }} s, which delays writes"
          description: "Durable writes wait for the fsyncs of a majority. Check this volume's IOPS limit, and what else uses it."
          runbook: docs/tasks/troubleshooting.md#writes-are-slow
      - alert: CommitsBeyondThreshold
        expr: increase(lockstep_fsync_threshold_exceed_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "An fsync of the log on {{ $labels.instance }} took longer than fsync.warningthresholdms"
          description: "The disk stalled, and writes may have waited for it. If this repeats, check the disk."
          runbook: docs/tasks/troubleshooting.md#writes-are-slow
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
          description: "The cause can be on any member. `lockstep top` shows each server's disk speed and the busiest clients."
          runbook: docs/tasks/troubleshooting.md#writes-are-slow
      - alert: RequestsPileUp
        expr: outstanding_requests > 800 and on (job, namespace, instance) lockstep_serving
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} requests are queued on {{ $labels.instance }}"
          description: "Writes arrive faster than they commit. Above globalOutstandingLimit, the server stops reading from clients."
          runbook: docs/tasks/troubleshooting.md#writes-are-slow
      - alert: ConnectionsRejected
        expr: increase(connection_rejected[5m]) > 0 and on (job, namespace, instance) lockstep_serving
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has rejected connections because of maxClientCnxns, maxCnxns or connection_throttle_tokens"
          description: "The log names the limit and the client. Look for a connection leak before you raise the limit."
          runbook: docs/tasks/troubleshooting.md#connections-are-refused
      - alert: NoFilesForClients
        expr: increase(lockstep_refused_open_files_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has refused clients because of its limit of open files (ulimit -n)"
          description: "The remaining file descriptors are reserved for storage and peers. Look for a connection leak, or raise the limit."
          runbook: docs/tasks/troubleshooting.md#connections-are-refused
      - alert: FewFilesLeft
        expr: open_file_descriptor_count / max_file_descriptor_count > 0.85 and on (job, namespace, instance) lockstep_serving
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is close to its limit of open files (ulimit -n)"
          description: "The server is about to refuse new clients, or already does. Look for a connection leak, or raise the limit."
          runbook: docs/tasks/troubleshooting.md#connections-are-refused
      - alert: HeapNearlyFull
        expr: jvm_memory_bytes_used{area="heap"} / jvm_memory_bytes_max{area="heap"} > 0.95 and on (job, namespace, instance) lockstep_serving
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The heap of {{ $labels.instance }} is nearly full"
          description: "Garbage collection can pause this server, and it exits if the heap runs out. Raise ZK_SERVER_HEAP on all servers."
          runbook: docs/tasks/troubleshooting.md#memory-is-running-out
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
          summary: "Watches would take over 55% of their memory on {{ $labels.instance }} if another server failed"
          description: "After a failover, clients whose watches do not fit are disconnected. Look for a leak, or raise the heap or watchBytes."
          runbook: docs/tasks/troubleshooting.md#memory-is-running-out
      - alert: EphemeralsNearLimit
        expr: lockstep_memory_ephemerals_bytes / lockstep_memory_ephemerals_limit_bytes > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Ephemerals take over 80% of their memory on {{ $labels.instance }}"
          description: "At the limit, creating an ephemeral fails with BADARGUMENTS. Look for a leak, or raise the heap or ephemeralBytes."
          runbook: docs/tasks/troubleshooting.md#memory-is-running-out
      - alert: ClientNearLimit
        expr: lockstep_memory_largest_client_percent > 80
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A client of {{ $labels.instance }} has over 80% of the watches or ephemerals that one client may have"
          description: "At the limit, a new watch disconnects that client, and a new ephemeral fails. Check it for a leak, or raise the heap."
          runbook: docs/tasks/troubleshooting.md#memory-is-running-out
      - alert: WatchesRefused
        expr: increase(lockstep_refused_watches_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no memory for more watches, and disconnects clients"
          description: "A client that keeps being refused loses its session and its locks. Look for a leak, or raise the heap or watchBytes."
          runbook: docs/tasks/troubleshooting.md#memory-is-running-out
      - alert: DiskFillingUp
        expr: lockstep_disk_budget_used_percent > 80
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is 80% of the way to its reserve"
          description: "At 100%, this server leaves the view, or all servers reject writes that add data. Enlarge the disk or delete znodes."
          runbook: docs/tasks/troubleshooting.md#a-disk-is-full
      - alert: DiskNearlyFull
        expr: lockstep_disk_low > 0 unless lockstep_disk_shortage > 1
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full"
          description: "Either this server leaves the view, so that one more failure can stop all writes, or all servers reject writes that add data. Free up space or delete znodes."
          runbook: docs/tasks/troubleshooting.md#a-disk-is-full
      - alert: CheckpointsLackSpace
        expr: lockstep_disk_shortage > 1
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} has run out of {{ if eq $value 2.0 }}inodes{{ else }}quota{{ end }}"
          description: "This server cannot write checkpoints. Soon it leaves the view, or all servers reject writes. Delete other programs' files, or raise the quota."
          runbook: docs/tasks/troubleshooting.md#a-disk-is-full
      - alert: DamagedFilesSetAside
        expr: lockstep_storage_set_aside > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has quarantined data files"
          description: "Its data was damaged, or newer than the restored disks of the others. The alert lasts while a damaged-* or other-history-* directory exists."
          runbook: docs/tasks/troubleshooting.md#data-is-damaged-or-lost
      - alert: DataFilesDeleted
        expr: lockstep_storage_files_deleted > 0
        labels: {severity: warning}
        annotations:
          summary: "Data files of {{ $labels.instance }} were deleted"
          description: "It restores them by itself, but a crash at that moment could lose data. Find the cleanup job, and exclude Lockstep's files."
          runbook: docs/tasks/troubleshooting.md#files-were-deleted
      - alert: DataFilesMissing
        expr: lockstep_storage_files_missing > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has not restored its deleted data files"
          description: "Only the running process still has their content. Do not restart it, and read its log."
          runbook: docs/tasks/troubleshooting.md#files-were-deleted
      - alert: SnapshotBehind
        expr: lockstep_snapshot_overdue_seconds > 600
        labels: {severity: warning}
        annotations:
          summary: "The snapshot of {{ $labels.instance }} is behind"
          description: "Archives of its version-2 lack the latest writes. Its log has the cause, such as a lack of disk space."
          runbook: docs/tasks/troubleshooting.md#the-snapshot-is-behind
      - alert: WritesNotFlushed
        expr: unsafe_fsync_policy > 0
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} acknowledges writes before they are fsynced (fsyncPolicy)"
          description: "A power loss of all servers can lose the latest writes. If you accept that, silence this alert."
          runbook: docs/tasks/troubleshooting.md#writes-are-not-fsynced
      - alert: WritesStayUnsynced
        expr: lockstep_unsynced_age_ms > 5000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports acknowledged writes that are not fsynced after {{ $value }} ms"
          description: "A power loss of all servers could lose them. Look for a slow disk on any member, and check maxUnsyncedMillis."
          runbook: docs/tasks/troubleshooting.md#writes-are-not-fsynced
      - alert: AcknowledgedWritesLost
        expr: lockstep_refused_lost_writes_total > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has expired {{ $value }} sessions that saw writes which no longer exist"
          description: "All servers lost power, their volumes lost data, or older data was restored. The alert lasts until this server restarts."
          runbook: docs/tasks/troubleshooting.md#data-is-damaged-or-lost
      - alert: ServerListNotInForce
        expr: lockstep_server_list_pending > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports a server list that is not in force"
          description: "The old membership still applies, so retire no server. `lockstep status` shows what the edited list needs."
          runbook: docs/tasks/troubleshooting.md#a-server-list-is-not-in-force
      - alert: ClockIsWrong
        expr: abs(lockstep_clock_skew_ms) >= 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the ensemble's time by {{ $value }} ms"
          description: "Check NTP there. Znode times and TTLs are right as long as most voters have the right time."
          runbook: docs/tasks/troubleshooting.md#a-clock-is-wrong
      - alert: StatesDiffer
        expr: lockstep_state_disputed > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} may hold wrong data and cannot repair itself"
          description: "It refuses clients. Start any missing voter, and read this server's log."
          runbook: docs/tasks/troubleshooting.md#data-is-damaged-or-lost
      - alert: CertificateExpiresSoon
        expr: lockstep_tls_certificates_expiring > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A TLS certificate that {{ $labels.instance }} uses expires soon"
          description: "New connections will fail once it has expired. `lockstep doctor` on that server names the certificate and its file."
          runbook: docs/tasks/troubleshooting.md#a-certificate-expires
      - alert: CertificateExpired
        expr: lockstep_tls_certificates_expired > 0
        labels: {severity: critical}
        annotations:
          summary: "A TLS certificate that {{ $labels.instance }} uses has expired"
          description: "Clients and servers that check it cannot reconnect. Renew it before you restart any server; `lockstep doctor` names it."
          runbook: docs/tasks/troubleshooting.md#a-certificate-expires
      # From `lockstep backup --metrics`, which needs a job of its own. A dead backup exports nothing, so its last value
      # is kept for a day, and from then on for as long as its target is down or its namespace has an ensemble.
      # To retire a backup, remove its target, and put its job in place of "retired".
      # A backup that never ran counts as 0, if its job is lockstep-backup or that of an ensemble with -backup.
      - record: job:lockstep_backup_restorable_timestamp_seconds:max
        expr: >-
          max by (job, namespace) (lockstep_backup_restorable_timestamp_seconds)
          or max by (job, namespace) (last_over_time(lockstep_backup_restorable_timestamp_seconds[1d]))
          or (last_over_time(job:lockstep_backup_restorable_timestamp_seconds:max[1d]) and on (job, namespace) up == 0)
          or (last_over_time(job:lockstep_backup_restorable_timestamp_seconds:max{job!~"retired"}[1d])
          and on (namespace) job:lockstep_serving:sum)
          or max by (job, namespace) (up{job=~".*lockstep-backup"} == 0)
          or max by (job, namespace) (label_replace(up == 0, "ensemble", "$1", "job", "(.+)-backup")
          and on (ensemble, namespace) label_replace(job:lockstep_serving:sum, "ensemble", "$1", "job", "(.+?)(-servers)?"))
      - alert: BackupTooOld
        expr: time() - job:lockstep_backup_restorable_timestamp_seconds:max > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The backup {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} cannot restore recent writes"
          description: "Its process is down, its disk is full, or no server sends it the log. The backup's own log names the cause."
          runbook: docs/tasks/troubleshooting.md#the-backup-is-too-old
