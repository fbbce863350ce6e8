# Prometheus alert rules for KRaftSharp; see monitoring.md. Give each cluster its own job or namespace.
groups:
  - name: kraftsharp
    rules:
      - alert: KafkaLogDirectoryOffline
        expr: kafka_log_logmanager_logdirectoryoffline > 0
        labels: {severity: critical}
        annotations:
          summary: "Log directory {{ $labels.logdirectory }} of {{ $labels.instance }} has failed. Replace the disk and restart the node."
      - alert: KafkaNodeDown
        expr: up == 0 and on (job) max_over_time(kraftsharp_invariant_violations[1d])
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not respond. Check its process and its server log."
      - alert: KafkaNoActiveController
        expr: >-
          max by (job, namespace) (kafka_server_raftmetrics_current_leader) < 0
          or max by (job, namespace) (kafka_controller_kafkacontroller_activecontrollercount) == 0
          and on (job, namespace) kafka_server_raftmetrics_current_state{current_state!="observer"}
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The quorum has no leader. Bring a majority of the controllers back."
      - alert: KafkaPartitionsOffline
        expr: max by (job, namespace) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader. Start the brokers that hold their replicas."
      - alert: KafkaUnderMinIsr
        expr: kafka_server_replicamanager_underminisrpartitioncount > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions on {{ $labels.instance }} reject acks=all writes. Restore their followers."
      - alert: KafkaUncleanElection
        expr: min by (job, namespace) (kraftsharp_unclean_election_age_seconds) < 1800
        labels: {severity: critical}
        annotations:
          summary: "A replica became a leader although it was not in sync, or had crashed without flushing. Acknowledged records can be lost."
      - alert: KafkaInvariantViolated
        expr: kraftsharp_invariant_violations > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} violates {{ $labels.invariant }}. Save /v1/invariants and report a bug."
      - alert: KafkaLogDamaged
        expr: kraftsharp_log_directory_damaged_logs > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} logs of {{ $labels.instance }} are corrupt and not repaired yet. /v1/health names the offsets and the remedy."
      - alert: KafkaDamageRepaired
        expr: >-
          (kraftsharp_log_repairs_total + kraftsharp_log_scan_rebuilt_indexes_total) > 0
          unless (kraftsharp_log_repairs_total + kraftsharp_log_scan_rebuilt_indexes_total)
          == (kraftsharp_log_repairs_total offset 6h + kraftsharp_log_scan_rebuilt_indexes_total offset 6h)
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has repaired corrupt files. Check its disk and its memory."
      - alert: KafkaLogScanOld
        expr: >-
          time() - (kraftsharp_log_scan_completed_timestamp_seconds != 0
          or process_start_time_seconds and kraftsharp_log_scan_completed_timestamp_seconds) > 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has completed no scrubbing for {{ $value | humanizeDuration }}. See /v1/health, or raise kraftsharp.log.scan.max.bytes.per.second."
      - alert: KafkaUnderReplicated
        expr: kafka_server_replicamanager_underreplicatedpartitions > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions on {{ $labels.instance }} have a replica out of sync. See /v1/health."
      - alert: KafkaBrokerFenced
        expr: max by (job, namespace) (kafka_controller_kafkacontroller_fencedbrokercount) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} brokers are fenced. Start them, or unregister those that will not return."
      - alert: KafkaDiskFilling
        expr: kraftsharp_log_directory_free_bytes / kraftsharp_log_directory_capacity_bytes < 0.15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.logdirectory }} of {{ $labels.instance }} is over 85 % full. Add space or shorten the retention."
      - alert: KafkaDiskFull
        expr: kraftsharp_log_directory_full > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.logdirectory }} of {{ $labels.instance }} is full and refuses new records. Add space, delete a topic or shorten the retention."
      - alert: KafkaRemoteStoreFailing
        expr: >-
          kraftsharp_remote_store_disk_full_seconds
          and on (job, instance) max by (job, instance) (kraftsharp_remote_store_fault) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The object store of {{ $labels.instance }} is slow, down, full or refuses the credentials. Without uploads, a disk is full in {{ $value | humanizeDuration }}. See /v1/health."
      - alert: KafkaRemoteStoreFillsDisk
        expr: >-
          kraftsharp_remote_store_disk_full_seconds < 6 * 3600
          and on (job, instance) kraftsharp_remote_store_fault{fault!="slow"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot upload, and a disk is full in {{ $value | humanizeDuration }}. Repair the store or add space."
      - alert: KafkaRemoteObjectUnreadable
        expr: kraftsharp_remote_store_unreadable_object > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has met a missing or corrupt object. /v1/health names it."
      - alert: KafkaOpenFilesHigh
        expr: process_open_fds / process_max_fds > 0.8 and on (job, instance) kraftsharp_invariant_violations
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses over 80 % of its file descriptors. Raise the limit."
      - alert: KafkaNodeBusy
        expr: avg_over_time(kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent[5m]) < 0.2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses over 80 % of its cores. Move partitions away or add cores."
      - alert: KafkaConsumerStalled
        expr: >-
          kafka_consumergroup_lag{topic!~".+[.]retry-[0-9]+"} > 0
          and changes(kafka_consumergroup_current_offset[5m]) == 0
          and ignoring (topic, partition) kafka_consumergroup_members > 0
          unless kraftsharp_consumergroup_empty_lag
          unless kraftsharp_consumergroup_unassigned_lag
          unless ignoring (topic, partition) (
            changes(kafka_consumergroup_current_offset[5m]) > 0
            and kafka_consumergroup_current_offset
              < kafka_consumergroup_current_offset offset 5m + kafka_consumergroup_lag offset 5m
          )
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.consumergroup }} has members and unread records in {{ $labels.topic }}, but commits nothing in partition {{ $labels.partition }}. Check its handlers."
      - alert: KafkaGroupKeepsRebalancing
        expr: kraftsharp_consumergroup_recent_rebalances >= 4
        for: 16m # longer than the metric's window, so that one deployment does not count
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.consumergroup }} rebalances again and again. 'kraftsharp groups describe' says why."
      - alert: KafkaMirrorBehind
        expr: >-
          kraftsharp_mirror_state{state=~"stopped|unreachable"} == 1
          or kraftsharp_mirror_lag_age_seconds > 60
          or kraftsharp_mirror_errors > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Mirror {{ $labels.mirror }} is not a current copy of its source. Run kraftsharp mirror status {{ $labels.mirror }}."
      - alert: KafkaBackupOld
        expr: >-
          time() - kraftsharp_backup_newest_point_timestamp_seconds > 2 * 3600
          or time() - kube_cronjob_status_last_successful_time{cronjob="kraftsharp-backup"} > 2 * 3600
          or (time() - kube_cronjob_created{cronjob="kraftsharp-backup"} > 2 * 3600
            unless on (namespace, cronjob) kube_cronjob_status_last_successful_time)
        labels: {severity: warning}
        annotations:
          summary: "The backup {{ $labels.backup }}{{ $labels.cronjob }} has no restore point from the last two hours. Read the output of kraftsharp backup create."
      - alert: KafkaBackupLostRecords
        expr: max_over_time(kraftsharp_backup_newest_point_lost_offsets[6h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Records were deleted before the backup {{ $labels.backup }} could save them, or the cluster has lost saved ones. The output of kraftsharp backup create names them."
      - alert: KafkaBackupLacksTopics
        expr: >-
          max_over_time(kraftsharp_backup_newest_point_missing_topics[6h]) > 0
          or kraftsharp_backup_newest_point_incomplete_topics > 0
          or kraftsharp_backup_newest_point_unsaved_parts > min_over_time(kraftsharp_backup_newest_point_unsaved_parts[6h])
        labels: {severity: warning}
        annotations:
          summary: "The backup {{ $labels.backup }} lacks topics, records or groups that it had or was asked for. The output of kraftsharp backup create names them."
      - alert: KafkaDeadLetters
        # Compares each partition's end with its last known end of 30 minutes ago, whichever node has reported it.
        # Without such a value, all records count as new.
        expr: >-
          count by (job, namespace, topic) (
            max by (job, namespace, topic, partition) (kafka_topic_partition_current_offset{topic=~".+[.]dlq|dlq[.].+"}) > 0
            unless
            max by (job, namespace, topic, partition) (kafka_topic_partition_current_offset{topic=~".+[.]dlq|dlq[.].+"})
            == last_over_time(
              max by (job, namespace, topic, partition) (kafka_topic_partition_current_offset{topic=~".+[.]dlq|dlq[.].+"})[6h:1m] offset 30m
            )
          )
        for: 2m # a new leader can report a lower end for a moment
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.topic }} has new dead letters. Fix the cause and replay them."
      - alert: KafkaWorkKeepsFailing
        # Other rules cover the codes that are left out.
        expr: >-
          kraftsharp_lasting_failures{code!~"certificate-expired|disk-full|mirror-failing|remote-store-failing|remote-object-unreadable"} > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports {{ $labels.code }}. kraftsharp cluster health has the cause and the remedy."
      - alert: KafkaHealthFinding
        # Covers every health code, and takes its severity from the finding. In a rolling restart, some node is always
        # down or catching up, so those findings count only when no node has started for five minutes, or when
        # they were there in 45 of the last 50 minutes, so that a node that keeps restarting cannot hide them.
        expr: >-
          max by (job, namespace, code, severity) (kraftsharp_health_findings) > 0
          unless on (job, namespace, code) (
            kraftsharp_health_findings{code=~"unreachable-nodes|fenced-brokers|offline-replicas|under-replicated|quorum-lag"}
            and on (job, namespace) changes(max by (job, namespace) (process_start_time_seconds)[5m:30s]) > 0
            unless on (job, namespace, code)
              count_over_time(max by (job, namespace, code) (kraftsharp_health_findings > 0)[50m:1m]) > 45
          )
        for: 5m
        annotations:
          summary: "The health check reports {{ $labels.code }}. kraftsharp cluster health has the cause and the remedy."
      - alert: KafkaCertificateExpired
        expr: kraftsharp_certificate_expiry_timestamp_seconds < time()
        labels: {severity: critical}
        annotations:
          summary: "The certificate of listener {{ $labels.listener }} on {{ $labels.instance }} has expired. Replace its keystore."
