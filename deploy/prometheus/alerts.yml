# Alert rules for Cairn. Critical: data is unavailable or soon will be. Warning: investigate the same day.
# Metrics that other programs export too count only from jobs whose name begins with "cairn".
groups:
  - name: cairn
    rules:
      - alert: RegionsWithoutQuorum
        expr: pd_regions_status{job=~"cairn.*", type="no-quorum-region-count"} > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} Regions have lost their quorum and reject all requests"
          action: "Restart their stores; `cairn ctl region` lists them. If the stores are lost for good, see `cairn ctl unsafe-recovery` in recovery.md."
      - alert: NoPdLeads
        expr: (sum(etcd_server_is_leader{job=~"cairn.*"}) or vector(0)) < 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "PD has no leader: transactions cannot start and scheduling has stopped"
          action: "Start PD members until a majority is running."
      - alert: ProcessDown
        expr: up{job=~"cairn.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} {{ $labels.instance }} is not responding"
          action: "Check its log for the cause and restart it."
      - alert: StoreSilent
        expr: pd_cluster_status{job=~"cairn.*", type=~"store_disconnected_count|store_down_count"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} stores have stopped sending heartbeats: {{ $labels.type }}"
          action: "`cairn ctl store` lists them. By default, PD replaces their replicas after 30 minutes."
      - alert: SlowDisk
        expr: tikv_raftstore_slow_score{job=~"cairn.*"} >= 80
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.type }} disk of {{ $labels.instance }} is slow or hung"
          action: "Its leaders are evicted automatically. Check the device; see slow-disks.md."
      - alert: CorruptDataFile
        expr: cairn_corrupt_files{job=~"cairn.*", state="in_use"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a corrupt data file that it cannot remove yet"
          action: "A Region in its range may have no healthy replica; see recovery.md."
      - alert: CorruptDataFileRemoved
        expr: cairn_corrupt_files{job=~"cairn.*", state="removed"} > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has removed a corrupt data file"
          action: "No data was lost. Check the disk, then delete db/corrupt/*.removed in its data directory."
      - alert: SemiSyncFallback
        expr: cairn_semi_sync_fallback_regions > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} Regions led by {{ $labels.instance }} commit without a second zone"
          action: "Check the other zones and the placement of replicas; see replication.md."
      - alert: NotReady
        expr: cairn_ready{level="full"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} {{ $labels.instance }} is not ready"
          action: "GET /ready?level=full shows the failing checks."
      - alert: PdClockBehindTimestamps
        expr: cairn_tso_clock_skew_seconds > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of PD {{ $labels.instance }} is {{ $value | humanizeDuration }} behind the timestamps"
          action: "Correct the clocks of all PD members. The cluster keeps working, and the skew shrinks by 3 minutes an hour; see recovery.md."
      - alert: StoreClockSkewed
        expr: cairn_check_ready{check="clock"} == 0 unless on () cairn_tso_clock_skew_seconds > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from PD's timestamps"
          action: "GET /ready/clock shows the difference. Correct the clock that is wrong."
      - alert: RequestsFailing
        expr: sum by (instance, reason) (rate(cairn_request_failures_total{class="error"}[2m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} fails {{ $value | humanize }} requests per second with {{ $labels.reason }}"
          action: "See Failed requests in monitoring.md. The audit log names callers that are denied."
      - alert: SheddingLoad
        expr: rate(cairn_shed_requests_total[2m]) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is overloaded and sheds {{ $value | humanize }} requests per second; bottleneck: {{ $labels.bottleneck }}"
          action: "Reduce the load, or add what the bottleneck names. See Shed load in monitoring.md."
      - alert: LockBlocksOthers
        expr: cairn_lock_blocking_seconds > 60
        labels: {severity: warning}
        annotations:
          summary: "A lock on {{ $labels.instance }} has been blocking others for {{ $value | humanizeDuration }}"
          action: "`cairn ctl clients` names its transaction and client. See incidents.md."
      - alert: CertificateNeedsReplacing
        expr: cairn_check_ready{check=~"certificate.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires soon, or lacks a name or usage"
          action: "GET /ready/{{ $labels.check }} says which. Replace the file; no restart is needed."
      - alert: ReplicasMissing
        expr: pd_regions_status{job=~"cairn.*", type=~"miss-peer-region-count|down-peer-region-count"} > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} Regions are under-replicated: {{ $labels.type }}"
          action: "Check that enough stores have free space (`cairn ctl store`) and that repairs are running (`cairn ctl operator`)."
      # These two are silent for a loss that the cluster is too small to survive, such as that of its only host.
      - alert: FaultToleranceLost
        expr: max without (instance) (cairn_fault_tolerance == 0 and cairn_fault_tolerance_expected == 1)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The loss of one {{ $labels.failure }} would stop {{ if eq $labels.part \"pd\" }}PD{{ else }}Regions{{ end }}"
          action: "`cairn status` says which {{ $labels.failure }}, why, and what to do."
      - alert: FaultToleranceUnknown
        expr: max without (instance) (cairn_fault_tolerance == -1 and cairn_fault_tolerance_expected == 1)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "PD cannot tell whether the loss of one {{ $labels.failure }} would stop {{ if eq $labels.part \"pd\" }}PD{{ else }}Regions{{ end }}"
          action: "`cairn status` says what is missing, such as the label `zone` of a store."
      - alert: DiskAlmostFull
        expr: pd_scheduler_store_status{job=~"cairn.*", type="store_available"} / ignoring(type) pd_scheduler_store_status{job=~"cairn.*", type="store_capacity"} < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Store {{ $labels.store }} at {{ $labels.address }} has less than 10% free disk space"
          action: "Add a store or delete data. The store rejects writes when its disk is almost full."
      - alert: SlowWrites
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(tikv_raftstore_commit_log_duration_seconds_bucket{job=~"cairn.*"}[5m]))) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The p99 Raft commit latency of {{ $labels.instance }} is {{ $value }} s"
          action: "See \"Write path\" in the dashboard: a slow disk shows in append, a slow network only in commit."
      # A concurrent collector needs more free heap than the others.
      - alert: HeapAlmostFull
        expr: >-
          sum without (pool) (jvm_memory_pool_collection_used_bytes{job=~"cairn.*", pool=~"Tenured Gen|.*Old Gen|Shenandoah.*|ZGC.*"} / jvm_memory_pool_collection_max_bytes{job=~"cairn.*"}) > 0.85
          unless ignoring (pool) jvm_memory_pool_collection_used_bytes{job=~"cairn.*", pool=~"Tenured Gen|(G1|PS) Old Gen"} / jvm_memory_pool_collection_max_bytes{job=~"cairn.*"} <= 0.95
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} {{ $labels.instance }} has an almost full heap after JVM garbage collection"
          action: "Give it more memory or reduce its Region count."
      - alert: GcSafePointStalled
        expr: >-
          changes(max by (scope) (cairn_gc_safe_point_seconds{type="gc"})[1h:1m]) == 0
          and count_over_time(max by (scope) (cairn_gc_safe_point_seconds{type="gc"})[1h:1m]) >= 30
          unless on (scope) (cairn_gc_owner{owner="pd"} == 1 and on (instance) cairn_gc_life_time_seconds == 0)
        for: 11h
        labels: {severity: warning}
        annotations:
          summary: "The GC safe point of {{ $labels.scope }} has not advanced for about 12 hours, so old versions accumulate"
          action: "`cairn ctl gc` shows the owner and the barriers. If the client that ran GC is gone, hand GC back with `cairn ctl gc owner pd` (for a keyspace, add --keyspace)."
      - alert: LogBackupFailed
        expr: cairn_log_backup_failed == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "An error has paused the log backup task, so new changes are not backed up and GC is held"
          action: "`cairn log status` shows the error. Fix its cause and run `cairn log resume`."
      - alert: LogBackupLagging
        expr: cairn_log_backup_checkpoint_lag_seconds > cairn_log_backup_flush_interval_seconds + 300 unless cairn_log_backup_failed == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The log backup's checkpoint is {{ $value | humanizeDuration }} old; later changes cannot be restored and GC is held"
          action: "`cairn log status` shows whether the task is paused and which store lags. A long transaction or a Region without a leader also holds the checkpoint."
      - alert: BackupScheduleFailing
        expr: max without (instance) (cairn_backup_schedule_failing) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The last scheduled backup has failed, or the schedule's log backup does not advance"
          action: "`cairn backup schedule status` shows the error. Fix its cause; the schedule tries again by itself."
      - alert: BackupScheduleHadFailure
        expr: max without (instance) (increase(cairn_backup_schedule_failures_total[1h])) > 0 unless max without (instance) (cairn_backup_schedule_failing) == 1
        labels: {severity: warning}
        annotations:
          summary: "The backup schedule works, but had a failure in the last hour"
          action: "`cairn backup schedule status` shows the failure. After a damaged backup or log, check its recoverable window."
      - alert: BackupOverdue
        expr: max without (instance) (cairn_backup_schedule_last_backup_age_seconds and cairn_backup_schedule_overdue == 1)
        for: 30m
        labels: {severity: critical}
        annotations:
          summary: "No backup has been verified for {{ $value | humanizeDuration }}, which is longer than the schedule allows"
          action: "`cairn backup schedule status` says why."
      - alert: ChangeFeedLagging
        expr: cairn_cdc_lag_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A change feed on {{ $labels.instance }} is {{ $value | humanizeDuration }} behind"
          action: "If cairn_cdc_scans is above 0, a consumer is catching up. Otherwise look for a long transaction in its range."
      - alert: ChangeFeedCongested
        expr: increase(cairn_cdc_congestions_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps ending change feed subscriptions, which then scan their Regions again"
          action: "Make the consumers faster, or raise change-feed.memory-quota for large transactions."
      - alert: StandbyLagging
        expr: cairn_standby_lag_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The standby {{ $labels.standby }} is {{ $value | humanizeDuration }} behind, and holds GC"
          action: "Check that `cairn replicate` is running; its output says what it waits for."
