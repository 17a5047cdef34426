# What somebody should hear of. Critical: data cannot be reached, or soon not. Warning: look at it today.
groups:
  - name: cairn
    rules:
      - alert: RegionsWithoutQuorum
        expr: pd_regions_status{type="no-quorum-region-count"} > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} Regions have lost most of their replicas and refuse every request"
          action: "Bring their stores back. `cairn ctl region` names them; see operations.md, \"When most replicas of a Region are gone\"."
      - alert: NoPdLeads
        expr: (sum(etcd_server_is_leader) or vector(0)) < 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No PD leads: no transaction can begin, and nothing heals"
          action: "Start PDs until a majority is there."
      - alert: ProcessDown
        expr: up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} {{ $labels.instance }} does not answer"
          action: "Start it again; its log says why it stopped."
      - alert: StoreSilent
        expr: pd_cluster_status{type=~"store_disconnected_count|store_down_count"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} stores are silent: {{ $labels.type }}"
          action: "`cairn ctl store` names them. After half an hour PD replaces their replicas."
      - alert: SlowDisk
        expr: tikv_raftstore_slow_score >= 80
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.type }} disk of {{ $labels.instance }} is slow or hung"
          action: "Its leaders move by themselves. Check the device; see slow-disks.md."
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
          action: "Ask it why: /ready?level=full"
      - alert: ReplicasMissing
        expr: pd_regions_status{type=~"miss-peer-region-count|down-peer-region-count"} > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} Regions have fewer replicas than wanted: {{ $labels.type }}"
          action: "Are there enough stores with room? `cairn ctl store`, `cairn ctl operator`."
      - alert: DiskAlmostFull
        expr: pd_scheduler_store_status{type="store_available"} / ignoring(type) pd_scheduler_store_status{type="store_capacity"} < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Store {{ $labels.store }} at {{ $labels.address }} has less than a tenth of its disk left"
          action: "Add a store, or delete data: before the disk is full, the store refuses writes."
      - alert: SlowWrites
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(tikv_raftstore_commit_log_duration_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One in a hundred writes to {{ $labels.instance }} takes {{ $value }} s to reach a quorum"
          action: "Look at \"Steps of a write\" in the dashboard: a slow disk shows in append, a slow network only in commit."
      - alert: HeapAlmostFull
        expr: jvm_memory_pool_collection_used_bytes{pool=~"Tenured Gen|.*Old Gen"} / jvm_memory_pool_collection_max_bytes{pool=~"Tenured Gen|.*Old Gen"} > 0.95
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} {{ $labels.instance }} has nearly no heap left after cleaning up"
          action: "Give it more memory, or fewer Regions."
      - alert: GcSafePointStalled
        expr: >-
          changes(max by (scope) (cairn_gc_safe_point_seconds{type="gc"})[1h:1m]) == 0
          unless on (scope) (cairn_gc_owner{owner="pd"} == 1 and on (instance) cairn_gc_life_time_seconds == 0)
        for: 11h
        labels: {severity: warning}
        annotations:
          summary: "The GC safe point of {{ $labels.scope }} has not advanced for about 12 hours, so old versions accumulate"
          action: "`cairn ctl gc` shows the owner and the barriers. If the client that ran GC is gone, hand GC back with `cairn ctl gc owner pd` (for a keyspace, add --keyspace)."
