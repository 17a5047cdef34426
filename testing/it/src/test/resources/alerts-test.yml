# Cairn's PD has no leader and one of its stores is down. The other jobs have a leader and problems of their own.
rule_files: [../../../../../deploy/prometheus/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'etcd_server_is_leader{job="cairn-pd", instance="pd"}', values: 0x40}
      - {series: 'up{job="cairn-store", instance="store"}', values: 0x40}
      - {series: 'etcd_server_is_leader{job="etcd", instance="other"}', values: 1x40}
      - {series: 'up{job="web", instance="other"}', values: 0x40}
      - {series: 'tikv_raftstore_slow_score{job="tikv", instance="other"}', values: 100x40}
      - {series: 'pd_regions_status{job="pd", instance="other", type="miss-peer-region-count"}', values: 5x40}
      - {series: 'pd_cluster_status{job="pd", instance="other", type="store_down_count"}', values: 1x40}
      - {series: 'jvm_memory_pool_collection_used_bytes{job="web", pool="G1 Old Gen"}', values: 99x40}
      - {series: 'jvm_memory_pool_collection_max_bytes{job="web", pool="G1 Old Gen"}', values: 100x40}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="NoPdLeads"}', value: 1}
          - {labels: '{alertname="ProcessDown", job="cairn-store"}', value: 1}
  # PD's clock is behind for 20 minutes, which fails the stores' clock checks too. One store's check fails afterwards as well.
  - interval: 1m
    input_series:
      - {series: 'cairn_tso_clock_skew_seconds{job="cairn-pd", instance="pd"}', values: 3600x20 0x20}
      - {series: 'cairn_check_ready{job="cairn-store", instance="store", check="clock"}', values: 0x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~".*Clock.*"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="PdClockBehindTimestamps"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~".*Clock.*"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="StoreClockSkewed"}', value: 1}
  # A concurrent collector's generations share the heap.
  - interval: 1m
    input_series:
      - {series: 'jvm_memory_pool_collection_used_bytes{job="cairn-store", pool="ZGC Old Generation"}', values: 50x10 70x10}
      - {series: 'jvm_memory_pool_collection_used_bytes{job="cairn-store", pool="ZGC Young Generation"}', values: 20x20}
      - {series: 'jvm_memory_pool_collection_max_bytes{job="cairn-store", pool="ZGC Old Generation"}', values: 100x20}
      - {series: 'jvm_memory_pool_collection_max_bytes{job="cairn-store", pool="ZGC Young Generation"}', values: 100x20}
    promql_expr_test:
      - expr: count(ALERTS{alertname="HeapAlmostFull"})
        eval_time: 9m
        exp_samples: []
      - expr: count(ALERTS{alertname="HeapAlmostFull", alertstate="firing"})
        eval_time: 19m
        exp_samples:
          - {labels: '{}', value: 1}
  # The GC safe point never moves.
  - interval: 1m
    input_series:
      - {series: 'cairn_gc_safe_point_seconds{type="gc", scope="cluster"}', values: 5x800}
    promql_expr_test:
      # A few minutes of samples say nothing about a safe point that moves less often than that.
      - expr: count(ALERTS{alertname="GcSafePointStalled"})
        eval_time: 2m
        exp_samples: []
      - expr: count(ALERTS{alertname="GcSafePointStalled", alertstate="firing"})
        eval_time: 12h
        exp_samples: [{labels: "{}", value: 1}]
  # A feed and a standby keep up for 20 minutes, and then stop.
  - interval: 1m
    input_series:
      - {series: 'cairn_cdc_lag_seconds{instance="store"}', values: 0x20 60+60x30}
      - {series: 'cairn_cdc_congestions_total{instance="store"}', values: 0x20 1+1x30}
      - {series: 'cairn_standby_lag_seconds{standby="7"}', values: 0x20 60+60x30}
    promql_expr_test:
      - expr: count(ALERTS{alertname=~"ChangeFeed.*|Standby.*"})
        eval_time: 19m
        exp_samples: []
      - expr: count(ALERTS{alertname=~"ChangeFeed.*|Standby.*", alertstate="firing"})
        eval_time: 45m
        exp_samples: [{labels: "{}", value: 3}]
  # Denials and an expiring certificate alert. Redirects and a single burst of refusals do not.
  - interval: 1m
    input_series:
      - {series: 'cairn_request_failures_total{instance="store", class="error", reason="permission_denied"}', values: 0+60x20}
      - {series: 'cairn_request_failures_total{instance="store", class="error", reason="refused"}', values: 0x8 900x12}
      - {series: 'cairn_request_failures_total{instance="store", class="routing", reason="not_leader"}', values: 0+60x20}
      - {series: 'cairn_check_ready{instance="store", check="certificate-expiry"}', values: 0x20}
    promql_expr_test:
      - expr: count by (alertname, reason) (ALERTS{alertstate="firing", instance="store"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RequestsFailing", reason="permission_denied"}', value: 1}
          - {labels: '{alertname="CertificateNeedsReplacing"}', value: 1}
  # A lock alerts once it has blocked others for a minute.
  - interval: 1m
    input_series:
      - {series: 'cairn_lock_blocking_seconds{instance="store"}', values: 0 30 90}
      - {series: 'cairn_lock_blocking_seconds{instance="other"}', values: 0 30 0}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="LockBlocksOthers", alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{instance="store"}', value: 1}]
  # Lasting overload alerts with its bottleneck. A single burst does not.
  - interval: 1m
    input_series:
      - {series: 'cairn_shed_requests_total{instance="store", bottleneck="disk"}', values: 0+600x20}
      - {series: 'cairn_shed_requests_total{instance="store", bottleneck="cpu"}', values: 0x8 90000x12}
    promql_expr_test:
      - expr: count by (alertname, bottleneck) (max_over_time(ALERTS{alertstate="firing", instance="store"}[20m]))
        eval_time: 20m
        exp_samples: [{labels: '{alertname="SheddingLoad", bottleneck="disk"}', value: 1}]
  # A host holds a majority across a PD failover, and a member has no zone. One PD member is all that the cluster has, and a store is back within 10 minutes.
  - interval: 1m
    input_series:
      - {series: 'cairn_fault_tolerance{instance="pd1", failure="host", part="regions"}', values: 0x10 stale}
      - {series: 'cairn_fault_tolerance_expected{instance="pd1", failure="host", part="regions"}', values: 1x10 stale}
      - {series: 'cairn_fault_tolerance{instance="pd2", failure="host", part="regions"}', values: _x11 0x30}
      - {series: 'cairn_fault_tolerance_expected{instance="pd2", failure="host", part="regions"}', values: _x11 1x30}
      - {series: 'cairn_fault_tolerance{instance="pd2", failure="zone", part="pd"}', values: -1x40}
      - {series: 'cairn_fault_tolerance_expected{instance="pd2", failure="zone", part="pd"}', values: 1x40}
      - {series: 'cairn_fault_tolerance{instance="pd2", failure="member", part="pd"}', values: 0x40}
      - {series: 'cairn_fault_tolerance_expected{instance="pd2", failure="member", part="pd"}', values: 0x40}
      - {series: 'cairn_fault_tolerance{instance="pd2", failure="store", part="regions"}', values: 1x8 0x10 1x20}
      - {series: 'cairn_fault_tolerance_expected{instance="pd2", failure="store", part="regions"}', values: 1x40}
    alert_rule_test:
      - alertname: FaultToleranceLost
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, failure: host, part: regions}
            exp_annotations:
              summary: The loss of one host would stop Regions
              action: "`cairn status` says which host, why, and what to do."
    promql_expr_test:
      - expr: count by (alertname, failure) (ALERTS{alertname=~"FaultTolerance.*", alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="FaultToleranceLost", failure="host"}', value: 1}
          - {labels: '{alertname="FaultToleranceUnknown", failure="zone"}', value: 1}
  # A cluster on one host, without zones.
  - interval: 1m
    input_series:
      - {series: 'cairn_fault_tolerance{instance="pd", failure="host", part="regions"}', values: 0x60}
      - {series: 'cairn_fault_tolerance_expected{instance="pd", failure="host", part="regions"}', values: 0x60}
      - {series: 'cairn_fault_tolerance{instance="pd", failure="zone", part="regions"}', values: -1x60}
      - {series: 'cairn_fault_tolerance_expected{instance="pd", failure="zone", part="regions"}', values: 0x60}
    promql_expr_test:
      - expr: count(ALERTS{alertname=~"FaultTolerance.*"})
        eval_time: 1h
        exp_samples: []
  # A backup schedule works for 10 minutes, fails for 50, and then works again.
  - interval: 1m
    input_series:
      - {series: 'cairn_backup_schedule_failing{instance="pd"}', values: 0x10 1x49 0x80}
      - {series: 'cairn_backup_schedule_failures_total{instance="pd"}', values: 0x10 1x130}
      - {series: 'cairn_backup_schedule_overdue{instance="pd"}', values: 0x15 1x44 0x80}
      - {series: 'cairn_backup_schedule_last_backup_age_seconds{instance="pd"}', values: 86000+60x60 0+60x80}
    promql_expr_test:
      - expr: count(ALERTS{alertname=~"Backup.*"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertname=~"Backup.*", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="BackupScheduleFailing"}', value: 1}
          - {labels: '{alertname="BackupOverdue"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertname=~"Backup.*", alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="BackupScheduleHadFailure"}', value: 1}
      - expr: count(ALERTS{alertname=~"Backup.*"})
        eval_time: 2h
        exp_samples: []
