# Unit tests of the alert rules: promtool test rules alerts-test.yml. AlertRulesTest runs them.
# The job zk is Lockstep. The job other exports the same names with bad values, and must never raise an alert.
# In most cases server a is healthy for ten minutes and then goes wrong.
rule_files: [../../../../conf/alerts.yml]
evaluation_interval: 1m
tests:
  - name: all servers go down and stay down
    interval: 1m
    input_series:
      - {series: 'up{job="zk", instance="a"}', values: 1x9 0x200}
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x9 stale}
      - {series: 'up{job="zk", instance="b"}', values: 1x9 0x200}
      - {series: 'lockstep_serving{job="zk", instance="b"}', values: 1x9 stale}
    alert_rule_test:
      - {eval_time: 9m, alertname: EnsembleServesNobody, exp_alerts: []}
      - eval_time: 11m
        alertname: EnsembleServesNobody
        exp_alerts:
          - exp_labels: {severity: critical, job: zk}
            exp_annotations:
              summary: "No server of zk accepts writes"
              description: "Too few voters are up and can reach each other, or their disks hang. `lockstep status` shows what each server is waiting for."
              runbook: docs/tasks/troubleshooting.md#writes-fail-or-hang
      - eval_time: 3h
        alertname: EnsembleServesNobody
        exp_alerts:
          - exp_labels: {severity: critical, job: zk}
            exp_annotations:
              summary: "No server of zk accepts writes"
              description: "Too few voters are up and can reach each other, or their disks hang. `lockstep status` shows what each server is waiting for."
              runbook: docs/tasks/troubleshooting.md#writes-fail-or-hang
      - {eval_time: 9m, alertname: ServerDown, exp_alerts: []}
      - eval_time: 3h
        alertname: ServerDown
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "a is not responding"
              description: "Prometheus cannot scrape this server. Run `lockstep status` before you restart any other."
              runbook: docs/tasks/troubleshooting.md#a-server-does-not-return
          - exp_labels: {severity: warning, job: zk, instance: b}
            exp_annotations:
              summary: "b is not responding"
              description: "Prometheus cannot scrape this server. Run `lockstep status` before you restart any other."
              runbook: docs/tasks/troubleshooting.md#a-server-does-not-return
  - name: all targets disappear, as pods do
    interval: 1m
    input_series:
      - {series: 'up{job="zk", instance="a"}', values: 1x9 stale}
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x9 stale}
    alert_rule_test:
      - eval_time: 11m
        alertname: EnsembleServesNobody
        exp_alerts:
          - exp_labels: {severity: critical, job: zk}
            exp_annotations:
              summary: "No server of zk accepts writes"
              description: "Too few voters are up and can reach each other, or their disks hang. `lockstep status` shows what each server is waiting for."
              runbook: docs/tasks/troubleshooting.md#writes-fail-or-hang
      - eval_time: 65m
        alertname: EnsembleServesNobody
        exp_alerts:
          - exp_labels: {severity: critical, job: zk}
            exp_annotations:
              summary: "No server of zk accepts writes"
              description: "Too few voters are up and can reach each other, or their disks hang. `lockstep status` shows what each server is waiting for."
              runbook: docs/tasks/troubleshooting.md#writes-fail-or-hang
      - {eval_time: 75m, alertname: EnsembleServesNobody, exp_alerts: []}
  - name: all servers go down and one comes back
    interval: 1m
    input_series:
      - {series: 'up{job="zk", instance="a"}', values: 1x9 0x9 1x9}
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x9 stale _x9 1x9}
    alert_rule_test:
      - eval_time: 19m
        alertname: EnsembleServesNobody
        exp_alerts:
          - exp_labels: {severity: critical, job: zk}
            exp_annotations:
              summary: "No server of zk accepts writes"
              description: "Too few voters are up and can reach each other, or their disks hang. `lockstep status` shows what each server is waiting for."
              runbook: docs/tasks/troubleshooting.md#writes-fail-or-hang
      - {eval_time: 20m, alertname: EnsembleServesNobody, exp_alerts: []}
      - {eval_time: 20m, alertname: ServerDown, exp_alerts: []}
  - name: one server is down and another never came up
    interval: 1m
    input_series:
      - {series: 'up{job="zk", instance="a"}', values: 1x9 0x9}
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x9 stale}
      - {series: 'up{job="zk", instance="b"}', values: 1x19}
      - {series: 'lockstep_serving{job="zk", instance="b"}', values: 1x19}
      - {series: 'up{job="zk", instance="c"}', values: 0x19}
    alert_rule_test:
      - {eval_time: 15m, alertname: EnsembleServesNobody, exp_alerts: []}
      - eval_time: 15m
        alertname: ServerDown
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "a is not responding"
              description: "Prometheus cannot scrape this server. Run `lockstep status` before you restart any other."
              runbook: docs/tasks/troubleshooting.md#a-server-does-not-return
          - exp_labels: {severity: warning, job: zk, instance: c}
            exp_annotations:
              summary: "c is not responding"
              description: "Prometheus cannot scrape this server. Run `lockstep status` before you restart any other."
              runbook: docs/tasks/troubleshooting.md#a-server-does-not-return
  - name: only a foreign job is down
    interval: 1m
    input_series:
      - {series: 'up{job="zk", instance="a"}', values: 1x19}
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x19}
      - {series: 'up{job="other", instance="x"}', values: 1x4 0x14}
    alert_rule_test:
      - {eval_time: 15m, alertname: EnsembleServesNobody, exp_alerts: []}
      - {eval_time: 15m, alertname: ServerDown, exp_alerts: []}
  - name: the job goes back to ZooKeeper
    interval: 1m
    input_series:
      - {series: 'up{job="zk", instance="a"}', values: 1x99}
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x9 stale}
    alert_rule_test:
      - {eval_time: 75m, alertname: EnsembleServesNobody, exp_alerts: []}
  - name: a server runs without a majority
    interval: 1m
    input_series:
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x9 0x9}
    alert_rule_test:
      - eval_time: 11m
        alertname: EnsembleServesNobody
        exp_alerts:
          - exp_labels: {severity: critical, job: zk}
            exp_annotations:
              summary: "No server of zk accepts writes"
              description: "Too few voters are up and can reach each other, or their disks hang. `lockstep status` shows what each server is waiting for."
              runbook: docs/tasks/troubleshooting.md#writes-fail-or-hang
      - {eval_time: 11m, alertname: ServerServesNobody, exp_alerts: []}
      - eval_time: 12m
        alertname: ServerServesNobody
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "a is running but accepts no writes"
              description: "Clients must write through another server. `lockstep status` gives the cause and the next step."
              runbook: docs/tasks/troubleshooting.md#a-server-does-not-return
  - name: a server is read-only
    interval: 1m
    input_series:
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x19}
      - {series: 'lockstep_view_members{job="zk", instance="a"}', values: 3x9 0x9}
    alert_rule_test:
      - {eval_time: 9m, alertname: EnsembleServesNobody, exp_alerts: []}
      - eval_time: 11m
        alertname: EnsembleServesNobody
        exp_alerts:
          - exp_labels: {severity: critical, job: zk}
            exp_annotations:
              summary: "No server of zk accepts writes"
              description: "Too few voters are up and can reach each other, or their disks hang. `lockstep status` shows what each server is waiting for."
              runbook: docs/tasks/troubleshooting.md#writes-fail-or-hang
      - {eval_time: 9m, alertname: ServerServesNobody, exp_alerts: []}
      - eval_time: 12m
        alertname: ServerServesNobody
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "a is running but accepts no writes"
              description: "Clients must write through another server. `lockstep status` gives the cause and the next step."
              runbook: docs/tasks/troubleshooting.md#a-server-does-not-return
  - name: a voter is missing
    interval: 1m
    input_series:
      - {series: 'quorum_size{job="zk", instance="a"}', values: 3x29}
      - {series: 'synced_followers{job="zk", instance="a"}', values: 2x9 1x19}
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x60}
      - {series: 'quorum_size{job="other", instance="x"}', values: 3x29}
      - {series: 'synced_followers{job="other", instance="x"}', values: 2x9 1x19}
    alert_rule_test:
      - {eval_time: 9m, alertname: MemberMissing, exp_alerts: []}
      - {eval_time: 11m, alertname: MemberMissing, exp_alerts: []}
      - eval_time: 12m
        alertname: MemberMissing
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "1 voters of zk are neither in the view nor on standby"
              description: "Writes have fewer copies than usual. Do not restart another server now."
              runbook: docs/tasks/troubleshooting.md#a-server-does-not-return
  - name: a is slow, b is pinned and c is distant
    interval: 1m
    input_series:
      - {series: 'lockstep_standby{job="zk", instance="a"}', values: 0x9 1x19}
      - {series: 'lockstep_standby_pinned{job="zk", instance="a"}', values: 0x29}
      - {series: 'lockstep_standby_distant{job="zk", instance="a"}', values: 0x29}
      - {series: 'lockstep_standby{job="zk", instance="b"}', values: 0x9 1x19}
      - {series: 'lockstep_standby_pinned{job="zk", instance="b"}', values: 0x9 1x19}
      - {series: 'lockstep_standby_distant{job="zk", instance="b"}', values: 0x29}
      - {series: 'lockstep_standby{job="zk", instance="c"}', values: 0x9 1x19}
      - {series: 'lockstep_standby_pinned{job="zk", instance="c"}', values: 0x29}
      - {series: 'lockstep_standby_distant{job="zk", instance="c"}', values: 0x9 1x19}
    alert_rule_test:
      - {eval_time: 19m, alertname: ServerStaysOnStandby, exp_alerts: []}
      - eval_time: 20m
        alertname: ServerStaysOnStandby
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "a has been on standby for 10 minutes"
              description: "Writes would wait for it if a member failed. `lockstep status` gives the reason. Check its CPU, heap, disk and network."
              runbook: docs/tasks/troubleshooting.md#a-server-does-not-return
  - name: a member stays suspected
    interval: 1m
    input_series:
      - {series: 'lockstep_suspected_members{job="zk", instance="a"}', values: 0x9 1x9}
    alert_rule_test:
      - {eval_time: 9m, alertname: MemberSuspected, exp_alerts: []}
      - {eval_time: 10m, alertname: MemberSuspected, exp_alerts: []}
      - eval_time: 11m
        alertname: MemberSuspected
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "a suspects that a member has failed, and no new view has formed"
              description: "Writes wait until a majority of the voters agrees on a new view. Check that they are running and can reach each other."
              runbook: docs/tasks/troubleshooting.md#writes-fail-or-hang
  - name: views change often
    interval: 1m
    input_series:
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x60}
      - {series: 'election_time_count{job="zk", instance="a"}', values: 1x9 3x19 13x19}
      - {series: 'election_time_count{job="other", instance="x"}', values: 1x9 3x19 13x19}
    alert_rule_test:
      - {eval_time: 20m, alertname: ViewsChangeOften, exp_alerts: []}
      - eval_time: 35m
        alertname: ViewsChangeOften
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "a has changed views 10 times in 15 minutes"
              description: "Each view change pauses writes. Look for a server with pauses, a bad link or a slow disk."
              runbook: docs/tasks/troubleshooting.md#writes-are-slow
      - {eval_time: 49m, alertname: ViewsChangeOften, exp_alerts: []}
  - name: fsyncs become slow
    interval: 1m
    input_series:
      - {series: 'lockstep_log_flush_seconds_bucket{job="zk", instance="a", le="0.125"}', values: 0+60x9 540x29}
      - {series: 'lockstep_log_flush_seconds_bucket{job="zk", instance="a", le="1"}', values: 0+60x9 540x29}
      - {series: 'lockstep_log_flush_seconds_bucket{job="zk", instance="a", le="+Inf"}', values: 0+60x39}
    alert_rule_test:
      - {eval_time: 9m, alertname: SlowFlushes, exp_alerts: []}
      - eval_time: 25m
        alertname: SlowFlushes
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "The p99 fsync latency on a is 1 s, which delays writes"
              description: "Durable writes wait for the fsyncs of a majority. Check this volume's IOPS limit, and what else uses it."
              runbook: docs/tasks/troubleshooting.md#writes-are-slow
  - name: one fsync exceeds the threshold
    interval: 1m
    input_series:
      - {series: 'lockstep_fsync_threshold_exceed_total{job="zk", instance="a"}', values: 0x9 1x19}
    alert_rule_test:
      - {eval_time: 9m, alertname: CommitsBeyondThreshold, exp_alerts: []}
      - eval_time: 10m
        alertname: CommitsBeyondThreshold
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "An fsync of the log on a took longer than fsync.warningthresholdms"
              description: "The disk stalled, and writes may have waited for it. If this repeats, check the disk."
              runbook: docs/tasks/troubleshooting.md#writes-are-slow
      - {eval_time: 20m, alertname: CommitsBeyondThreshold, exp_alerts: []}
  - name: writes become slow and then stop
    interval: 1m
    input_series:
      - {series: 'updatelatency{job="zk", instance="a", quantile="0.99"}', values: 5x9 900x29}
      - {series: 'updatelatency_count{job="zk", instance="a"}', values: 0+10x19 190x19}
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x60}
      - {series: 'updatelatency{job="other", instance="x", quantile="0.99"}', values: 5x9 900x29}
      - {series: 'updatelatency_count{job="other", instance="x"}', values: 0+10x19 190x19}
    alert_rule_test:
      - {eval_time: 9m, alertname: SlowWrites, exp_alerts: []}
      - {eval_time: 14m, alertname: SlowWrites, exp_alerts: []}
      - eval_time: 15m
        alertname: SlowWrites
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a, quantile: "0.99"}
            exp_annotations:
              summary: "The p99 write latency on a is 900 ms"
              description: "The cause can be on any member. `lockstep top` shows each server's disk speed and the busiest clients."
              runbook: docs/tasks/troubleshooting.md#writes-are-slow
      - {eval_time: 30m, alertname: SlowWrites, exp_alerts: []}
  - name: requests pile up
    interval: 1m
    input_series:
      - {series: 'outstanding_requests{job="zk", instance="a"}', values: 800x9 900x9}
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x60}
      - {series: 'outstanding_requests{job="other", instance="x"}', values: 800x9 900x9}
    alert_rule_test:
      - {eval_time: 9m, alertname: RequestsPileUp, exp_alerts: []}
      - {eval_time: 10m, alertname: RequestsPileUp, exp_alerts: []}
      - eval_time: 11m
        alertname: RequestsPileUp
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "900 requests are queued on a"
              description: "Writes arrive faster than they commit. Above globalOutstandingLimit, the server stops reading from clients."
              runbook: docs/tasks/troubleshooting.md#writes-are-slow
  - name: a connection is rejected
    interval: 1m
    input_series:
      - {series: 'connection_rejected{job="zk", instance="a"}', values: 3x9 4x19}
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x60}
      - {series: 'connection_rejected{job="other", instance="x"}', values: 3x9 4x19}
    alert_rule_test:
      - {eval_time: 9m, alertname: ConnectionsRejected, exp_alerts: []}
      - eval_time: 10m
        alertname: ConnectionsRejected
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "a has rejected connections because of maxClientCnxns, maxCnxns or connection_throttle_tokens"
              description: "The log names the limit and the client. Look for a connection leak before you raise the limit."
              runbook: docs/tasks/troubleshooting.md#connections-are-refused
      - {eval_time: 20m, alertname: ConnectionsRejected, exp_alerts: []}
  - name: clients are refused to keep file descriptors for storage
    interval: 1m
    input_series:
      - {series: 'lockstep_refused_open_files_total{job="zk", instance="a"}', values: 3x9 4x19}
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 9m, alertname: NoFilesForClients, exp_alerts: []}
      - eval_time: 10m
        alertname: NoFilesForClients
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "a has refused clients because of its limit of open files (ulimit -n)"
              description: "The remaining file descriptors are reserved for storage and peers. Look for a connection leak, or raise the limit."
              runbook: docs/tasks/troubleshooting.md#connections-are-refused
      - {eval_time: 20m, alertname: NoFilesForClients, exp_alerts: []}
  - name: file descriptors run out
    interval: 1m
    input_series:
      - {series: 'open_file_descriptor_count{job="zk", instance="a"}', values: 800x9 900x9}
      - {series: 'max_file_descriptor_count{job="zk", instance="a"}', values: 1000x19}
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x60}
      - {series: 'open_file_descriptor_count{job="other", instance="x"}', values: 800x9 900x9}
      - {series: 'max_file_descriptor_count{job="other", instance="x"}', values: 1000x19}
    alert_rule_test:
      - {eval_time: 9m, alertname: FewFilesLeft, exp_alerts: []}
      - {eval_time: 14m, alertname: FewFilesLeft, exp_alerts: []}
      - eval_time: 15m
        alertname: FewFilesLeft
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "a is close to its limit of open files (ulimit -n)"
              description: "The server is about to refuse new clients, or already does. Look for a connection leak, or raise the limit."
              runbook: docs/tasks/troubleshooting.md#connections-are-refused
  - name: the heap fills
    interval: 1m
    input_series:
      - {series: 'jvm_memory_bytes_used{job="zk", instance="a", area="heap"}', values: 90x9 99x19}
      - {series: 'jvm_memory_bytes_max{job="zk", instance="a", area="heap"}', values: 100x29}
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x60}
      - {series: 'jvm_memory_bytes_used{job="other", instance="x", area="heap"}', values: 90x9 99x19}
      - {series: 'jvm_memory_bytes_max{job="other", instance="x", area="heap"}', values: 100x29}
    alert_rule_test:
      - {eval_time: 9m, alertname: HeapNearlyFull, exp_alerts: []}
      - {eval_time: 19m, alertname: HeapNearlyFull, exp_alerts: []}
      - eval_time: 20m
        alertname: HeapNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a, area: heap}
            exp_annotations:
              summary: "The heap of a is nearly full"
              description: "Garbage collection can pause this server, and it exits if the heap runs out. Raise ZK_SERVER_HEAP on all servers."
              runbook: docs/tasks/troubleshooting.md#memory-is-running-out
  - name: the disk fills
    interval: 1m
    input_series:
      - {series: 'lockstep_disk_low{job="zk", instance="a"}', values: 0x9 1x9}
    alert_rule_test:
      - {eval_time: 9m, alertname: DiskNearlyFull, exp_alerts: []}
      - eval_time: 10m
        alertname: DiskNearlyFull
        exp_alerts:
          - exp_labels: {severity: critical, job: zk, instance: a}
            exp_annotations:
              summary: "The disk of a is nearly full"
              description: "Either this server leaves the view, so that one more failure can stop all writes, or all servers reject writes that add data. Free up space or delete znodes."
              runbook: docs/tasks/troubleshooting.md#a-disk-is-full
  - name: inodes and a quota run out
    interval: 1m
    input_series:
      - {series: 'lockstep_disk_low{job="zk", instance="a"}', values: 0x9 1x9}
      - {series: 'lockstep_disk_shortage{job="zk", instance="a"}', values: 0x9 2x4 3x4}
    alert_rule_test:
      - {eval_time: 9m, alertname: CheckpointsLackSpace, exp_alerts: []}
      - {eval_time: 10m, alertname: DiskNearlyFull, exp_alerts: []}
      - eval_time: 10m
        alertname: CheckpointsLackSpace
        exp_alerts:
          - exp_labels: {severity: critical, job: zk, instance: a}
            exp_annotations:
              summary: "The disk of a has run out of inodes"
              description: "This server cannot write checkpoints. Soon it leaves the view, or all servers reject writes. Delete other programs' files, or raise the quota."
              runbook: docs/tasks/troubleshooting.md#a-disk-is-full
      - eval_time: 16m
        alertname: CheckpointsLackSpace
        exp_alerts:
          - exp_labels: {severity: critical, job: zk, instance: a}
            exp_annotations:
              summary: "The disk of a has run out of quota"
              description: "This server cannot write checkpoints. Soon it leaves the view, or all servers reject writes. Delete other programs' files, or raise the quota."
              runbook: docs/tasks/troubleshooting.md#a-disk-is-full
  - name: files are quarantined
    interval: 1m
    input_series:
      - {series: 'lockstep_storage_set_aside{job="zk", instance="a"}', values: 0x9 1x9}
    alert_rule_test:
      - {eval_time: 9m, alertname: DamagedFilesSetAside, exp_alerts: []}
      - eval_time: 10m
        alertname: DamagedFilesSetAside
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "a has quarantined data files"
              description: "Its data was damaged, or newer than the restored disks of the others. The alert lasts while a damaged-* or other-history-* directory exists."
              runbook: docs/tasks/troubleshooting.md#data-is-damaged-or-lost
  - name: files are deleted, and stay missing
    interval: 1m
    input_series:
      - {series: 'lockstep_storage_files_deleted{job="zk", instance="a"}', values: 0x9 2x9}
      - {series: 'lockstep_storage_files_missing{job="zk", instance="a"}', values: 0x9 2x9}
    alert_rule_test:
      - {eval_time: 9m, alertname: DataFilesDeleted, exp_alerts: []}
      - eval_time: 10m
        alertname: DataFilesDeleted
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "Data files of a were deleted"
              description: "It restores them by itself, but a crash at that moment could lose data. Find the cleanup job, and exclude Lockstep's files."
              runbook: docs/tasks/troubleshooting.md#files-were-deleted
      - {eval_time: 10m, alertname: DataFilesMissing, exp_alerts: []}
      - eval_time: 11m
        alertname: DataFilesMissing
        exp_alerts:
          - exp_labels: {severity: critical, job: zk, instance: a}
            exp_annotations:
              summary: "a has not restored its deleted data files"
              description: "Only the running process still has their content. Do not restart it, and read its log."
              runbook: docs/tasks/troubleshooting.md#files-were-deleted
  - name: a snapshot cannot be written
    interval: 1m
    input_series:
      - {series: 'lockstep_snapshot_overdue_seconds{job="zk", instance="a"}', values: 0+60x20}
    alert_rule_test:
      - {eval_time: 10m, alertname: SnapshotBehind, exp_alerts: []}
      - eval_time: 11m
        alertname: SnapshotBehind
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "The snapshot of a is behind"
              description: "Archives of its version-2 lack the latest writes. Its log has the cause, such as a lack of disk space."
              runbook: docs/tasks/troubleshooting.md#the-snapshot-is-behind
  - name: the fsync policy becomes unsafe
    interval: 1m
    input_series:
      - {series: 'unsafe_fsync_policy{job="zk", instance="a"}', values: 0x9 1x9}
    alert_rule_test:
      - {eval_time: 9m, alertname: WritesNotFlushed, exp_alerts: []}
      - eval_time: 10m
        alertname: WritesNotFlushed
        exp_alerts:
          - exp_labels: {severity: info, job: zk, instance: a}
            exp_annotations:
              summary: "a acknowledges writes before they are fsynced (fsyncPolicy)"
              description: "A power loss of all servers can lose the latest writes. If you accept that, silence this alert."
              runbook: docs/tasks/troubleshooting.md#writes-are-not-fsynced
  - name: fsyncs fall behind
    interval: 1m
    input_series:
      - {series: 'lockstep_unsynced_age_ms{job="zk", instance="a"}', values: 1000x9 6000x9}
    alert_rule_test:
      - {eval_time: 9m, alertname: WritesStayUnsynced, exp_alerts: []}
      - {eval_time: 10m, alertname: WritesStayUnsynced, exp_alerts: []}
      - eval_time: 11m
        alertname: WritesStayUnsynced
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "a reports acknowledged writes that are not fsynced after 6000 ms"
              description: "A power loss of all servers could lose them. Look for a slow disk on any member, and check maxUnsyncedMillis."
              runbook: docs/tasks/troubleshooting.md#writes-are-not-fsynced
  - name: clients have seen lost writes
    interval: 1m
    input_series:
      - {series: 'lockstep_refused_lost_writes_total{job="zk", instance="a"}', values: 0x9 2x9}
    alert_rule_test:
      - {eval_time: 9m, alertname: AcknowledgedWritesLost, exp_alerts: []}
      - eval_time: 10m
        alertname: AcknowledgedWritesLost
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "a has expired 2 sessions that saw writes which no longer exist"
              description: "All servers lost power, their volumes lost data, or older data was restored. The alert lasts until this server restarts."
              runbook: docs/tasks/troubleshooting.md#data-is-damaged-or-lost
  - name: a clock is wrong
    interval: 1m
    input_series:
      - {series: 'lockstep_clock_skew_ms{job="zk", instance="a"}', values: 0x9 -120000x9}
      - {series: 'lockstep_clock_skew_ms{job="zk", instance="b"}', values: 900x19}
    alert_rule_test:
      - {eval_time: 14m, alertname: ClockIsWrong, exp_alerts: []}
      - eval_time: 15m
        alertname: ClockIsWrong
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "The clock of a differs from the ensemble's time by 120000 ms"
              description: "Check NTP there. Znode times and TTLs are right as long as most voters have the right time."
              runbook: docs/tasks/troubleshooting.md#a-clock-is-wrong
  - name: a state is disputed
    interval: 1m
    input_series:
      - {series: 'lockstep_state_disputed{job="zk", instance="a"}', values: 0x9 1x9}
    alert_rule_test:
      - {eval_time: 9m, alertname: StatesDiffer, exp_alerts: []}
      - eval_time: 10m
        alertname: StatesDiffer
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "a may hold wrong data and cannot repair itself"
              description: "It refuses clients. Start any missing voter, and read this server's log."
              runbook: docs/tasks/troubleshooting.md#data-is-damaged-or-lost
  - name: releases with the same name in different namespaces
    interval: 1m
    input_series:
      - {series: 'up{job="zk", namespace="down", instance="a"}', values: 1x9 0x200}
      - {series: 'lockstep_serving{job="zk", namespace="down", instance="a"}', values: 1x9 stale}
      - {series: 'up{job="zk", namespace="healthy", instance="a"}', values: 1x210}
      - {series: 'lockstep_serving{job="zk", namespace="healthy", instance="a"}', values: 1x210}
      - {series: 'up{job="zk", namespace="zookeeper", instance="a"}', values: 0x210}
      - {series: 'outstanding_requests{job="zk", namespace="zookeeper", instance="a"}', values: 900x210}
    alert_rule_test:
      - eval_time: 3h
        alertname: EnsembleServesNobody
        exp_alerts:
          - exp_labels: {severity: critical, job: zk, namespace: down}
            exp_annotations:
              summary: "No server of down/zk accepts writes"
              description: "Too few voters are up and can reach each other, or their disks hang. `lockstep status` shows what each server is waiting for."
              runbook: docs/tasks/troubleshooting.md#writes-fail-or-hang
      - eval_time: 3h
        alertname: ServerDown
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, namespace: down, instance: a}
            exp_annotations:
              summary: "a is not responding"
              description: "Prometheus cannot scrape this server. Run `lockstep status` before you restart any other."
              runbook: docs/tasks/troubleshooting.md#a-server-does-not-return
      - {eval_time: 3h, alertname: RequestsPileUp, exp_alerts: []}
  - name: budgets fill up
    interval: 1m
    input_series:
      # Server a has memory for its own watches, but not for half of those of b as well.
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x30}
      - {series: 'lockstep_memory_watches_bytes{job="zk", instance="a"}', values: 50x30}
      - {series: 'lockstep_memory_watches_limit_bytes{job="zk", instance="a"}', values: 145x30}
      - {series: 'lockstep_serving{job="zk", instance="b"}', values: 1x30}
      - {series: 'lockstep_memory_watches_bytes{job="zk", instance="b"}', values: 50x9 70x20}
      - {series: 'lockstep_memory_watches_limit_bytes{job="zk", instance="b"}', values: 290x30}
      - {series: 'lockstep_serving{job="zk", instance="c"}', values: 1x30}
      - {series: 'lockstep_memory_watches_bytes{job="zk", instance="c"}', values: 10x30}
      - {series: 'lockstep_memory_watches_limit_bytes{job="zk", instance="c"}', values: 145x30}
      - {series: 'lockstep_serving{job="standalone", instance="a"}', values: 1x30}
      - {series: 'lockstep_memory_watches_bytes{job="standalone", instance="a"}', values: 75x9 85x20}
      - {series: 'lockstep_memory_watches_limit_bytes{job="standalone", instance="a"}', values: 145x30}
      - {series: 'lockstep_memory_ephemerals_bytes{job="zk", instance="a"}', values: 75x9 85x20}
      - {series: 'lockstep_memory_ephemerals_limit_bytes{job="zk", instance="a"}', values: 100x30}
      - {series: 'lockstep_memory_largest_client_percent{job="zk", instance="a"}', values: 75x9 85x20}
      - {series: 'lockstep_refused_watches_total{job="zk", instance="a"}', values: 0x9 1x20}
      - {series: 'lockstep_disk_budget_used_percent{job="zk", instance="a"}', values: 75x9 85x20}
    alert_rule_test:
      - {eval_time: 9m, alertname: WatchesNearLimit, exp_alerts: []}
      - eval_time: 17m
        alertname: WatchesNearLimit
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "Watches would take over 55% of their memory on a if another server failed"
              description: "After a failover, clients whose watches do not fit are disconnected. Look for a leak, or raise the heap or watchBytes."
              runbook: docs/tasks/troubleshooting.md#memory-is-running-out
          - exp_labels: {severity: warning, job: standalone, instance: a}
            exp_annotations:
              summary: "Watches would take over 55% of their memory on a if another server failed"
              description: "After a failover, clients whose watches do not fit are disconnected. Look for a leak, or raise the heap or watchBytes."
              runbook: docs/tasks/troubleshooting.md#memory-is-running-out
      - {eval_time: 9m, alertname: EphemeralsNearLimit, exp_alerts: []}
      - eval_time: 17m
        alertname: EphemeralsNearLimit
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "Ephemerals take over 80% of their memory on a"
              description: "At the limit, creating an ephemeral fails with BADARGUMENTS. Look for a leak, or raise the heap or ephemeralBytes."
              runbook: docs/tasks/troubleshooting.md#memory-is-running-out
      - {eval_time: 9m, alertname: ClientNearLimit, exp_alerts: []}
      - eval_time: 17m
        alertname: ClientNearLimit
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "A client of a has over 80% of the watches or ephemerals that one client may have"
              description: "At the limit, a new watch disconnects that client, and a new ephemeral fails. Check it for a leak, or raise the heap."
              runbook: docs/tasks/troubleshooting.md#memory-is-running-out
      - {eval_time: 9m, alertname: WatchesRefused, exp_alerts: []}
      - eval_time: 17m
        alertname: WatchesRefused
        exp_alerts:
          - exp_labels: {severity: critical, job: zk, instance: a}
            exp_annotations:
              summary: "a has no memory for more watches, and disconnects clients"
              description: "A client that keeps being refused loses its session and its locks. Look for a leak, or raise the heap or watchBytes."
              runbook: docs/tasks/troubleshooting.md#memory-is-running-out
      - {eval_time: 9m, alertname: DiskFillingUp, exp_alerts: []}
      - eval_time: 17m
        alertname: DiskFillingUp
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "The disk of a is 80% of the way to its reserve"
              description: "At 100%, this server leaves the view, or all servers reject writes that add data. Enlarge the disk or delete znodes."
              runbook: docs/tasks/troubleshooting.md#a-disk-is-full
  - name: an edited server list outlasts a rolling restart
    interval: 1m
    input_series:
      - {series: 'lockstep_server_list_pending{job="zk", instance="a"}', values: 0x9 1x30}
    alert_rule_test:
      - {eval_time: 20m, alertname: ServerListNotInForce, exp_alerts: []}
      - eval_time: 26m
        alertname: ServerListNotInForce
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "a reports a server list that is not in force"
              description: "The old membership still applies, so retire no server. `lockstep status` shows what the edited list needs."
              runbook: docs/tasks/troubleshooting.md#a-server-list-is-not-in-force
  - name: a certificate expires and is then renewed, while another is renewed a little late
    interval: 1m
    input_series:
      - {series: 'lockstep_tls_certificates_expiring{job="zk", instance="a"}', values: 0x9 1x9 0x19}
      - {series: 'lockstep_tls_certificates_expired{job="zk", instance="a"}', values: 0x19 1x9 0x9}
      - {series: 'lockstep_tls_certificates_expiring{job="zk", instance="b"}', values: 0x13 1x2 0x22}
    alert_rule_test:
      - {eval_time: 9m, alertname: CertificateExpiresSoon, exp_alerts: []}
      - eval_time: 16m
        alertname: CertificateExpiresSoon
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, instance: a}
            exp_annotations:
              summary: "A TLS certificate that a uses expires soon"
              description: "New connections will fail once it has expired. `lockstep doctor` on that server names the certificate and its file."
              runbook: docs/tasks/troubleshooting.md#a-certificate-expires
      - {eval_time: 16m, alertname: CertificateExpired, exp_alerts: []}
      - eval_time: 20m
        alertname: CertificateExpired
        exp_alerts:
          - exp_labels: {severity: critical, job: zk, instance: a}
            exp_annotations:
              summary: "A TLS certificate that a uses has expired"
              description: "Clients and servers that check it cannot reconnect. Renew it before you restart any server; `lockstep doctor` names it."
              runbook: docs/tasks/troubleshooting.md#a-certificate-expires
      - {eval_time: 20m, alertname: CertificateExpiresSoon, exp_alerts: []}
      - {eval_time: 30m, alertname: CertificateExpired, exp_alerts: []}
  - name: a backup stalls and recovers
    interval: 1m
    input_series:
      - {series: 'up{job="zk-backup", instance="a"}', values: 1x50}
      - {series: 'lockstep_backup_restorable_timestamp_seconds{job="zk-backup", instance="a"}', values: 0+60x19 1140x19 2400+60x10}
    alert_rule_test:
      - {eval_time: 25m, alertname: BackupTooOld, exp_alerts: []}
      - eval_time: 31m
        alertname: BackupTooOld
        exp_alerts:
          - exp_labels: {severity: warning, job: zk-backup}
            exp_annotations:
              summary: "The backup zk-backup cannot restore recent writes"
              description: "Its process is down, its disk is full, or no server sends it the log. The backup's own log names the cause."
              runbook: docs/tasks/troubleshooting.md#the-backup-is-too-old
      - {eval_time: 41m, alertname: BackupTooOld, exp_alerts: []}
  - name: a backup dies and stays down
    interval: 1m
    input_series:
      - {series: 'up{job="zk-backup", instance="a"}', values: 1x9 0x1500}
      - {series: 'lockstep_backup_restorable_timestamp_seconds{job="zk-backup", instance="a"}', values: 0+60x9 stale}
    alert_rule_test:
      - eval_time: 21m
        alertname: BackupTooOld
        exp_alerts:
          - exp_labels: {severity: warning, job: zk-backup}
            exp_annotations:
              summary: "The backup zk-backup cannot restore recent writes"
              description: "Its process is down, its disk is full, or no server sends it the log. The backup's own log names the cause."
              runbook: docs/tasks/troubleshooting.md#the-backup-is-too-old
      - {eval_time: 21m, alertname: ServerDown, exp_alerts: []}
      - eval_time: 25h
        alertname: BackupTooOld
        exp_alerts:
          - exp_labels: {severity: warning, job: zk-backup}
            exp_annotations:
              summary: "The backup zk-backup cannot restore recent writes"
              description: "Its process is down, its disk is full, or no server sends it the log. The backup's own log names the cause."
              runbook: docs/tasks/troubleshooting.md#the-backup-is-too-old
  - name: a backup is removed together with its ensemble
    interval: 1m
    input_series:
      - {series: 'up{job="zk-backup", instance="a"}', values: 1x9 stale}
      - {series: 'lockstep_backup_restorable_timestamp_seconds{job="zk-backup", instance="a"}', values: 0+60x9 stale}
    alert_rule_test:
      - eval_time: 21m
        alertname: BackupTooOld
        exp_alerts:
          - exp_labels: {severity: warning, job: zk-backup}
            exp_annotations:
              summary: "The backup zk-backup cannot restore recent writes"
              description: "Its process is down, its disk is full, or no server sends it the log. The backup's own log names the cause."
              runbook: docs/tasks/troubleshooting.md#the-backup-is-too-old
      - {eval_time: 25h, alertname: BackupTooOld, exp_alerts: []}
  - name: the target of a backup vanishes beside a running ensemble, and another is retired
    interval: 1m
    input_series:
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x1500}
      - {series: 'lockstep_backup_restorable_timestamp_seconds{job="zk-backup", instance="a"}', values: 0+60x9 stale}
      - {series: 'lockstep_backup_restorable_timestamp_seconds{job="retired", instance="a"}', values: 0+60x9 stale}
    alert_rule_test:
      - eval_time: 25h
        alertname: BackupTooOld
        exp_alerts:
          - exp_labels: {severity: warning, job: zk-backup}
            exp_annotations:
              summary: "The backup zk-backup cannot restore recent writes"
              description: "Its process is down, its disk is full, or no server sends it the log. The backup's own log names the cause."
              runbook: docs/tasks/troubleshooting.md#the-backup-is-too-old
  - name: backups that never ran
    interval: 1m
    input_series:
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x30}
      - {series: 'lockstep_serving{job="locks-servers", namespace="n", instance="a"}', values: 1x30}
      - {series: 'up{job="lockstep-backup", instance="a"}', values: 0x30}
      - {series: 'up{job="zk-backup", instance="a"}', values: 0x30}
      - {series: 'up{job="locks-backup", namespace="n", instance="a"}', values: 0x30}
    alert_rule_test:
      - eval_time: 15m
        alertname: BackupTooOld
        exp_alerts:
          - exp_labels: {severity: warning, job: lockstep-backup}
            exp_annotations:
              summary: "The backup lockstep-backup cannot restore recent writes"
              description: "Its process is down, its disk is full, or no server sends it the log. The backup's own log names the cause."
              runbook: docs/tasks/troubleshooting.md#the-backup-is-too-old
          - exp_labels: {severity: warning, job: zk-backup}
            exp_annotations:
              summary: "The backup zk-backup cannot restore recent writes"
              description: "Its process is down, its disk is full, or no server sends it the log. The backup's own log names the cause."
              runbook: docs/tasks/troubleshooting.md#the-backup-is-too-old
          - exp_labels: {severity: warning, job: locks-backup, namespace: n}
            exp_annotations:
              summary: "The backup n/locks-backup cannot restore recent writes"
              description: "Its process is down, its disk is full, or no server sends it the log. The backup's own log names the cause."
              runbook: docs/tasks/troubleshooting.md#the-backup-is-too-old
  - name: an ensemble without backups, beside another program's backup
    interval: 1m
    input_series:
      - {series: 'lockstep_serving{job="zk", instance="a"}', values: 1x30}
      - {series: 'up{job="zk", instance="b"}', values: 0x30}
      - {series: 'up{job="mysql-backup", instance="a"}', values: 0x30}
    alert_rule_test:
      - {eval_time: 30m, alertname: BackupTooOld, exp_alerts: []}
