# Alert rules for Prometheus. docs/operating/monitoring.md explains them; adjust the thresholds to your traffic.
groups:
  - name: apogeemq-servers
    rules:
      - alert: ApogeeServerDown
        expr: up == 0 and on (job, instance) last_over_time(apogee_build_info[1d])
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The server at {{ $labels.instance }} does not answer scrapes
          description: Start it, or see its log for why it stopped.

      - alert: ApogeeServerNotReady
        expr: apogee_server_ready == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The server at {{ $labels.instance }} is not ready
          description: Its /readyz gives the reason.

      - alert: ApogeeNoMaster
        expr: max by (cluster, broker_name) (apogee_nameserver_masters) == 0
        for: 20s
        labels: {severity: critical}
        annotations:
          summary: No NameServer knows a master of {{ $labels.broker_name }}
          description: >-
            Its queues take no messages. Start the master; with a controller, see mqadmin getSyncStateSet. For a
            broker that was retired, silence this for a day.

      - alert: ApogeeNoNameServer
        expr: apogee_registered_nameservers == 0 and on (job, instance) apogee_server_ready == 1
        for: 20s
        labels: {severity: critical}
        annotations:
          summary: Broker {{ $labels.node_id }} at {{ $labels.instance }} is registered with no NameServer
          description: Clients that start can't find it. Start the NameServers, or check the network.

      - alert: ApogeeNoControllerLeader
        expr: max by (job, group) (role{otel_scope_name="controller"}) == 0
        for: 20s
        labels: {severity: critical}
        annotations:
          summary: The controllers of {{ $labels.group }} have no leader
          description: No failed master is replaced. A majority of the controllers must run and reach each other.

      - alert: ApogeeNodeSick
        expr: max by (job, group, sick_node) (apogee_controller_node_sick) == 1
        for: 20s
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.sick_node }} or a link to it hangs or is slow
          description: New messages have one copy fewer. Run mqadmin doctor, and check that node's disk, network and CPU.

      - alert: ApogeeRegistryNearlyFull
        expr: apogee_nameserver_registry_usage_ratio > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The NameServer at {{ $labels.instance }} is near its limit of {{ $labels.resource }}
          description: At the limit, more topics get no route. Delete unused topics, or give it more heap.

      - alert: ApogeeTasksFail
        expr: apogee_failing_tasks > 0 or on (job, instance) apogee_process_failing_tasks > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The server at {{ $labels.instance }} has failing background tasks
          description: mqadmin doctor names them.

      - alert: ApogeeRequestsRefused
        # One burst, as in a failover, sets the metric for 40 seconds.
        expr: apogee_refusal_alarms > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The server at {{ $labels.instance }} keeps refusing requests or connections
          description: mqadmin doctor names the reason, the topic or group, and the client.

      - alert: ApogeeRestartWouldFail
        expr: apogee_restart_problems > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The server at {{ $labels.instance }} could not start with its files as they are now
          description: mqadmin doctor names the file.

      - alert: ApogeeCertificateExpires
        # cert-manager renews a certificate of 90 days at this very moment, so it gets an hour.
        expr: (apogee_certificate_expiry_timestamp_seconds - time()) / 86400 < 30
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A certificate in {{ $labels.file }} at {{ $labels.instance }} has {{ $value | printf "%.0f" }} days left
          description: New connections fail after that. For nodes, run mqadmin renewCertificates. For other servers, replace the file.

      - alert: ApogeeRequestsQueueUp
        expr: rocketmq_processor_watermark > 100
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Broker {{ $labels.node_id }} at {{ $labels.instance }} has {{ $value }} waiting {{ $labels.processor }}
            requests
          description: >-
            Sends wait for the disk, the slaves or a quota; pulls wait for the disk. mqadmin brokerStatus shows
            which.

  - name: apogeemq-messages
    rules:
      - alert: ApogeeConsumerInTrouble
        # The broker has already waited for about 30 seconds.
        expr: max by (cluster, consumer_group, symptom) (apogee_consumer_in_trouble{symptom!="no_member"})
        labels: {severity: warning}
        annotations:
          summary: 'Group {{ $labels.consumer_group }} does not get through its messages: {{ $labels.symptom }}'
          description: mqadmin explainConsumer -g {{ $labels.consumer_group }} says why.

      - alert: ApogeeConsumerMissing
        expr: >-
          max by (cluster, consumer_group) (apogee_consumer_in_trouble{symptom="no_member"})
          unless on (cluster, consumer_group) rocketmq_consumer_connections > 0
        labels: {severity: warning}
        annotations:
          summary: Messages wait for group {{ $labels.consumer_group }}, which has no member
          description: Start the application. Pause a group that is stopped on purpose, and delete one that nobody needs.

      - alert: ApogeeConsumerLags
        expr: >-
          max by (cluster, consumer_group, topic)
          (rocketmq_consumer_lag_latency_milliseconds{is_system="false", is_retry="false"}) / 1000 > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Group {{ $labels.consumer_group }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}
          description: mqadmin explainConsumer -g {{ $labels.consumer_group }} says why.

      - alert: ApogeeConsumerLostMessages
        expr: sum by (cluster, consumer_group, topic) (apogee_consumer_lost_messages) > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            Retention deleted {{ $value }} messages of {{ $labels.topic }} that group {{ $labels.consumer_group }}
            had not consumed
          description: >-
            Speed the group up, or keep messages longer (fileReservedTime, disk space). Delete a group that nobody
            uses.

      - alert: ApogeeDeadLettersGrow
        # A group's series begins with its first dead letter, which is no increase to Prometheus.
        expr: >-
          sum by (cluster, consumer_group) (
          increase(rocketmq_send_to_dlq_messages_total[10m]) > 0
          or (rocketmq_send_to_dlq_messages_total unless last_over_time(rocketmq_send_to_dlq_messages_total[1h] offset 10m))
          and on (job, instance) up offset 10m
          ) > 0
          unless sum by (cluster, consumer_group) (apogee_open_dead_letters) == 0
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.consumer_group }} has produced dead letters in the last 10 minutes
          description: Look at them in the console or with mqadmin dlqList; redrive them when the cause is fixed.

      - alert: ApogeeOpenDeadLetters
        expr: sum by (cluster, consumer_group) (apogee_open_dead_letters) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.consumer_group }} has {{ $value }} dead letters that nobody has redriven or dismissed
          description: Before they expire, redrive or dismiss them in the console, or with mqadmin dlqRedrive or mqadmin dlqDismiss.

      - alert: ApogeeSendsRefused
        expr: sum by (cluster, node_id, instance, reason) (rate(apogee_refused_total[2m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Broker {{ $labels.node_id }} at {{ $labels.instance }} keeps refusing sends with {{ $labels.reason }}
          description: The producers' errors say why. system_busy means overload or a quota.

      - alert: ApogeeClientRefused
        # A single refusal sets the metric for 30 seconds.
        expr: apogee_client_refused == 1
        for: 35s
        labels: {severity: warning}
        annotations:
          summary: Broker {{ $labels.node_id }} at {{ $labels.instance }} keeps refusing a producer or consumer
          description: Its credentials are wrong, or its user lacks a right. mqadmin doctor names it.

      - alert: ApogeeTransactionStaysOpen
        expr: apogee_half_message_age_seconds > 180
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            Broker {{ $labels.node_id }} at {{ $labels.instance }} has a transaction that is open for
            {{ $value | humanizeDuration }}
          description: No producer of its group answers the checks with a decision. See mqadmin transactionList.

      - alert: ApogeeTimersAreLate
        expr: rocketmq_timer_dequeue_latency_milliseconds / 1000 > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Broker {{ $labels.node_id }} at {{ $labels.instance }} delivers timed messages
            {{ $value | humanizeDuration }} late
          description: More are due than it can write, or it takes no messages.

  - name: apogeemq-store
    rules:
      - alert: ApogeeDiskAbove75
        expr: 1 - apogee_volume_free_bytes / apogee_volume_size_bytes > 0.75
        for: 15m
        labels: {severity: info}
        annotations:
          summary: >-
            The disk of {{ $labels.dir }} at {{ $labels.instance }} is {{ $value | humanizePercentage }} full
          description: With default settings, expired files are deleted at any hour.

      - alert: ApogeeDiskAbove85
        expr: 1 - apogee_volume_free_bytes / apogee_volume_size_bytes > 0.85
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: >-
            The disk of {{ $labels.dir }} at {{ $labels.instance }} is {{ $value | humanizePercentage }} full
          description: >-
            With default settings, read messages are deleted before they expire, and topics that add unread ones are refused. Add space.

      - alert: ApogeeUnreadFillsDisk
        expr: apogee_unread_room_bytes / clamp_min(-deriv(apogee_unread_room_bytes[30m]), 0.001) < 6 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.instance }} will refuse sends in {{ $value | humanizeDuration }}: unread messages of topic
            {{ $labels.topic }}{{ with $labels.consumer_group }} in group {{ . }}{{ end }} hold its oldest log file
          description: Let the group catch up, add space, or give the messages up with mqadmin freeDisk.

      - alert: ApogeeTopicsRefused
        expr: apogee_refused_topics > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The disk of {{ $labels.instance }} is short of space, so it refuses {{ $value }} topics
          description: They add the most unread bytes. mqadmin doctor names them, and who holds the oldest log file.

      - alert: ApogeeDiskAbove90
        expr: 1 - apogee_volume_free_bytes / apogee_volume_size_bytes > 0.90
        labels: {severity: critical}
        annotations:
          summary: >-
            The disk of {{ $labels.dir }} at {{ $labels.instance }} is {{ $value | humanizePercentage }} full
          description: With default settings, the broker refuses messages. Add space.

      - alert: ApogeeStoreNotWritable
        expr: apogee_store_writable == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Broker {{ $labels.node_id }} at {{ $labels.instance }} takes no messages
          description: Its disk is full or has failed; its /readyz gives the reason.

      - alert: ApogeeFlushIsBehind
        expr: rocketmq_storage_flush_behind_bytes > 256 * 1024 * 1024
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Broker {{ $labels.node_id }} at {{ $labels.instance }} has not flushed {{ $value | humanize1024 }}B
          description: A power cut would lose them. The disk is too slow for the traffic.

      - alert: ApogeeDispatchIsBehind
        expr: rocketmq_storage_dispatch_behind_bytes > 64 * 1024 * 1024
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Broker {{ $labels.node_id }} at {{ $labels.instance }} has {{ $value | humanize1024 }}B that consumers
            cannot see yet
          description: The broker lacks CPU, or its disk is slow.

      - alert: ApogeeArchiveStalls
        # An upload that hangs reports no problem, so the lag counts too: twice the default archiveMaxDelay.
        expr: apogee_archive_working == 0 or apogee_archive_lag_seconds > 7200
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The archive of broker {{ $labels.node_id }} at {{ $labels.instance }} fails or is behind
          description: Log files are kept until the disk is full. mqadmin archiveStatus says why.

      - alert: ApogeeArchiveLostMessages
        expr: increase(apogee_archive_skipped_messages_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: Broker {{ $labels.node_id }} at {{ $labels.instance }} has left messages out of its archive
          description: They were damaged, or a full disk has deleted them first. Its log names the topics.

  - name: apogeemq-replication
    rules:
      - alert: ApogeeReplicaLags
        expr: apogee_replica_lag_seconds > 30
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Slave {{ $labels.replica }} of {{ $labels.node_id }} is {{ $value | humanizeDuration }} behind
          description: Check its disk and the network; see mqadmin haStatus.

      - alert: ApogeeStandbyLags
        expr: apogee_standby_lag_seconds > 30
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The standby at {{ $labels.instance }} is more than 30 seconds behind the active site
          description: A forced switch would lose that much. mqadmin standbyStatus says why.

      - alert: ApogeeSlaveDisconnected
        expr: apogee_slave_connected == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: Broker {{ $labels.node_id }} at {{ $labels.instance }} is a slave that follows no master
          description: mqadmin haStatus and its log say why.

      - alert: ApogeeNodeChangeWaits
        expr: apogee_plan_waiting == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Adding or removing nodes has waited for 15 minutes, says {{ $labels.instance }}
          description: mqadmin checkNodes says for what, and how to go on.
