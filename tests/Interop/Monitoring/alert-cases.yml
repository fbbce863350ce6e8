# Every series is healthy for 20 minutes and unhealthy afterwards.
rule_files: [../../../docs/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'kafka_log_logmanager_logdirectoryoffline', values: 0+0x20 1+0x20}
      - {series: 'up', values: 1+0x20 0+0x20}
      - {series: 'kafka_controller_kafkacontroller_activecontrollercount', values: 1+0x20 0+0x20}
      - {series: 'kafka_server_raftmetrics_current_state', values: 1+0x20 1+0x20}
      - {series: 'kafka_controller_kafkacontroller_offlinepartitionscount', values: 0+0x20 1+0x20}
      - {series: 'kafka_server_replicamanager_underminisrpartitioncount', values: 0+0x20 1+0x20}
      - {series: 'kraftsharp_unclean_election_age_seconds', values: _x21 15+60x20}
      - {series: 'kraftsharp_invariant_violations', values: 0+0x20 1+0x20}
      - {series: 'kraftsharp_log_directory_damaged_logs', values: 0+0x20 1+0x20}
      - {series: 'kraftsharp_log_repairs_total', values: 0+0x20 1+0x20}
      - {series: 'kraftsharp_log_scan_rebuilt_indexes_total', values: 0+0x41}
      - {series: 'kraftsharp_log_scan_completed_timestamp_seconds', values: -1208000+0x41}
      - {series: 'kafka_server_replicamanager_underreplicatedpartitions', values: 0+0x20 1+0x20}
      - {series: 'kafka_controller_kafkacontroller_fencedbrokercount', values: 0+0x20 1+0x20}
      - {series: 'kraftsharp_log_directory_free_bytes', values: 16+0x20 14+0x20}
      - {series: 'kraftsharp_log_directory_capacity_bytes', values: 100+0x20 100+0x20}
      - {series: 'kraftsharp_remote_store_fault{fault="down"}', values: 0+0x20 1+0x20}
      - {series: 'kraftsharp_remote_store_disk_full_seconds', values: 3600+0x20 3600+0x20}
      - {series: 'kraftsharp_remote_store_unreadable_object', values: 0+0x20 1+0x20}
      - {series: 'process_open_fds', values: 79+0x20 81+0x20}
      - {series: 'process_max_fds', values: 100+0x20 100+0x20}
      - {series: 'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent', values: 0.3+0x20 0.1+0x20}
      - {series: 'kraftsharp_mirror_lag_age_seconds', values: 1+0x20 61+0x20}
      - {series: 'kraftsharp_backup_newest_point_timestamp_seconds', values: -5900+0x41}
      - {series: 'kraftsharp_backup_newest_point_lost_offsets', values: 0+0x20 3+0x20}
      - {series: 'kraftsharp_backup_newest_point_missing_topics', values: 0+0x20 1+0x20}
      - {series: 'kraftsharp_consumergroup_recent_rebalances', values: 3+0x20 4+0x20}
      - {series: 'kafka_consumergroup_lag', values: 0+0x20 5+0x20}
      - {series: 'kafka_consumergroup_current_offset', values: 7+0x20 7+0x20}
      - {series: 'kafka_consumergroup_members', values: 1+0x20 1+0x20}
      - {series: 'kafka_topic_partition_current_offset{topic="t.g.dlq"}', values: 0+0x20 4+0x20}
      - {series: 'kraftsharp_lasting_failures{code="compaction-failing"}', values: _x21 1+0x20}
      - {series: 'kraftsharp_health_findings{code="quorum-lag",severity="warning"}', values: _x21 1+0x20}
      - {series: 'kraftsharp_certificate_expiry_timestamp_seconds', values: 1800+0x41}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 20m, exp_samples: []}
      - expr: count(count by (alertname) (ALERTS{alertstate="firing"}))
        eval_time: 40m
        exp_samples: [{labels: '{}', value: 28}]
  # A rolling restart starts a node every four minutes until minute 40. Afterwards, one voter stays behind.
  - interval: 1m
    input_series:
      - {series: 'process_start_time_seconds', values: 1x3 2x3 3x3 4x3 5x3 6x3 7x3 8x3 9x3 10x3 11x20}
      - {series: 'kraftsharp_health_findings{code="unreachable-nodes",severity="warning"}', values: 1x40 stale}
      - {series: 'kraftsharp_health_findings{code="quorum-lag",severity="warning"}', values: 1x60}
      - {series: 'kraftsharp_health_findings{code="leaderless",severity="critical"}', values: _x20 1x10 stale}
    promql_expr_test:
      - expr: count by (code, severity) (count_over_time(ALERTS{alertstate="firing"}[45m]))
        eval_time: 45m
        exp_samples: [{labels: '{code="leaderless",severity="critical"}', value: 1}]
      - expr: count by (code, severity) (ALERTS{alertstate="firing"})
        eval_time: 51m
        exp_samples: [{labels: '{code="quorum-lag",severity="warning"}', value: 1}]
  # A node restarts every minute without end. One voter is behind from minute 10 on.
  - interval: 1m
    input_series:
      - {series: 'process_start_time_seconds', values: 1+1x70}
      - {series: 'kraftsharp_health_findings{code="quorum-lag",severity="warning"}', values: _x10 1x60}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 59m, exp_samples: []}
      - expr: count by (code) (ALERTS{alertstate="firing"})
        eval_time: 61m
        exp_samples: [{labels: '{code="quorum-lag"}', value: 1}]
  # Two rolling restarts of 12 minutes each begin 45 minutes apart.
  - interval: 1m
    input_series:
      - {series: 'process_start_time_seconds', values: 1+1x12 13x31 14+1x12 26x10}
      - {series: 'kraftsharp_health_findings{code="under-replicated",severity="warning"}', values: 1x12 stale _x31 1x12 stale}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[65m])', eval_time: 65m, exp_samples: []}
  # A point has each topic, but not all of one.
  - interval: 1m
    input_series:
      - {series: 'kraftsharp_backup_newest_point_missing_topics', values: 0+0x5}
      - {series: 'kraftsharp_backup_newest_point_incomplete_topics', values: 1+0x5}
    promql_expr_test:
      - expr: count(ALERTS{alertname="KafkaBackupLacksTopics"})
        eval_time: 5m
        exp_samples: [{labels: '{}', value: 1}]
  # Three groups have a lag of 1. That of the sink is a commit marker, and another group has left the topic.
  - interval: 1m
    input_series:
      - {series: 'kafka_consumergroup_lag{consumergroup="sink"}', values: 1+0x20}
      - {series: 'kafka_consumergroup_current_offset{consumergroup="sink"}', values: 1+0x20}
      - {series: 'kafka_consumergroup_members{consumergroup="sink"}', values: 1+0x20}
      - {series: 'kafka_consumergroup_lag{consumergroup="stuck"}', values: 1+0x20}
      - {series: 'kafka_consumergroup_current_offset{consumergroup="stuck"}', values: 1+0x20}
      - {series: 'kafka_consumergroup_members{consumergroup="stuck"}', values: 1+0x20}
      - {series: 'kafka_consumergroup_lag{consumergroup="moved"}', values: 1+0x20}
      - {series: 'kafka_consumergroup_current_offset{consumergroup="moved"}', values: 1+0x20}
      - {series: 'kafka_consumergroup_members{consumergroup="moved"}', values: 1+0x20}
      - {series: 'kraftsharp_consumergroup_unassigned_lag{consumergroup="moved"}', values: 1+0x20}
      - {series: 'kraftsharp_consumergroup_empty_lag{consumergroup="sink"}', values: 1+0x20}
    promql_expr_test:
      - expr: count by (consumergroup) (ALERTS)
        eval_time: 20m
        exp_samples: [{labels: '{consumergroup="stuck"}', value: 1}]
  # Partition 0 stands still. One group reads a backlog in partition 1, and the other keeps up with it.
  - interval: 1m
    input_series:
      - {series: 'kafka_consumergroup_members{consumergroup="busy"}', values: 1+0x20}
      - {series: 'kafka_consumergroup_lag{consumergroup="busy",partition="0"}', values: 900+0x20}
      - {series: 'kafka_consumergroup_current_offset{consumergroup="busy",partition="0"}', values: 0+0x20}
      - {series: 'kafka_consumergroup_lag{consumergroup="busy",partition="1"}', values: 900-10x20}
      - {series: 'kafka_consumergroup_current_offset{consumergroup="busy",partition="1"}', values: 0+10x20}
      - {series: 'kafka_consumergroup_members{consumergroup="poison"}', values: 1+0x20}
      - {series: 'kafka_consumergroup_lag{consumergroup="poison",partition="0"}', values: 900+0x20}
      - {series: 'kafka_consumergroup_current_offset{consumergroup="poison",partition="0"}', values: 0+0x20}
      - {series: 'kafka_consumergroup_lag{consumergroup="poison",partition="1"}', values: 2+0x20}
      - {series: 'kafka_consumergroup_current_offset{consumergroup="poison",partition="1"}', values: 0+10x20}
    promql_expr_test:
      - expr: count by (consumergroup) (ALERTS)
        eval_time: 20m
        exp_samples: [{labels: '{consumergroup="poison"}', value: 1}]
  # Of two old CronJobs, one has never succeeded.
  - interval: 1m
    input_series:
      - {series: 'kube_cronjob_created{cronjob="kraftsharp-backup",namespace="never"}', values: -9000+0x5}
      - {series: 'kube_cronjob_created{cronjob="kraftsharp-backup",namespace="good"}', values: -9000+0x5}
      - {series: 'kube_cronjob_status_last_successful_time{cronjob="kraftsharp-backup",namespace="good"}', values: 0+60x5}
    promql_expr_test:
      - expr: count by (namespace) (ALERTS{alertname="KafkaBackupOld"})
        eval_time: 5m
        exp_samples: [{labels: '{namespace="never"}', value: 1}]
  # Dead-letter topics change at minute 60. Only those with new records have the alert, and only for half an hour.
  - interval: 1m
    input_series:
      - {series: 'kafka_topic_partition_current_offset{topic="moved.dlq",instance="a"}', values: 3x58 stale}
      - {series: 'kafka_topic_partition_current_offset{topic="moved.dlq",instance="b"}', values: _x60 8x60}
      - {series: 'kafka_topic_partition_current_offset{topic="created.dlq"}', values: _x60 5x60}
      - {series: 'kafka_topic_partition_current_offset{topic="recreated.dlq"}', values: 9x59 2x60}
      - {series: 'kafka_topic_partition_current_offset{topic="quiet.dlq",instance="a"}', values: 3x39 stale}
      - {series: 'kafka_topic_partition_current_offset{topic="quiet.dlq",instance="b"}', values: _x60 2 3x60}
      - {series: 'kafka_topic_partition_current_offset{topic="empty.dlq"}', values: _x60 0x60}
    promql_expr_test:
      - {expr: 'ALERTS', eval_time: 35m, exp_samples: []}
      - expr: group by (topic) (count_over_time(ALERTS{alertstate="firing"}[60m]))
        eval_time: 100m
        exp_samples:
          - {labels: '{topic="moved.dlq"}', value: 1}
          - {labels: '{topic="created.dlq"}', value: 1}
          - {labels: '{topic="recreated.dlq"}', value: 1}
      - {expr: 'ALERTS', eval_time: 100m, exp_samples: []}
