# For promtool test rules. Each alert fires for the series called "bad", and stays quiet for all others.
rule_files:
  - alerts.yml

tests:
  - name: ApogeeServerDown
    interval: 1m
    input_series:
      - {series: 'up{instance="bad"}', values: 1 0x30}
      - {series: 'apogee_build_info{instance="bad"}', values: 1}
      - {series: 'up{instance="good"}', values: 1x30}
      - {series: 'apogee_build_info{instance="good"}', values: 1x30}
      - {series: 'up{instance="another product"}', values: 0x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeServerDown", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeServerNotReady
    interval: 1m
    input_series:
      - {series: 'apogee_server_ready{instance="bad"}', values: 0x30}
      - {series: 'apogee_server_ready{instance="good"}', values: 0x10 1x20}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeServerNotReady", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeNoMaster
    interval: 1m
    input_series:
      - {series: 'apogee_nameserver_masters{broker_name="bad",instance="1"}', values: 1 0x30}
      - {series: 'apogee_nameserver_masters{broker_name="good",instance="1"}', values: 0x30}
      - {series: 'apogee_nameserver_masters{broker_name="good",instance="2"}', values: 1x30}
    promql_expr_test:
      - expr: count by (broker_name) (ALERTS{alertname="ApogeeNoMaster", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{broker_name="bad"}', value: 1}]

  - name: ApogeeNoNameServer
    interval: 1m
    input_series:
      - {series: 'apogee_registered_nameservers{instance="bad"}', values: 0x30}
      - {series: 'apogee_server_ready{instance="bad"}', values: 1x30}
      - {series: 'apogee_registered_nameservers{instance="starting"}', values: 0x30}
      - {series: 'apogee_server_ready{instance="starting"}', values: 0x30}
      - {series: 'apogee_registered_nameservers{instance="good"}', values: 1x30}
      - {series: 'apogee_server_ready{instance="good"}', values: 1x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeNoNameServer", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeNoControllerLeader
    interval: 1m
    input_series:
      - {series: 'role{otel_scope_name="controller",group="bad",peer_id="n0"}', values: 0x30}
      - {series: 'role{otel_scope_name="controller",group="good",peer_id="n0"}', values: 0x30}
      - {series: 'role{otel_scope_name="controller",group="good",peer_id="n1"}', values: 1x30}
    promql_expr_test:
      - expr: count by (group) (ALERTS{alertname="ApogeeNoControllerLeader", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{group="bad"}', value: 1}]

  - name: ApogeeNodeSick
    interval: 1m
    input_series:
      - {series: 'apogee_controller_node_sick{sick_node="bad",symptom="slow"}', values: 1x30}
      - {series: 'apogee_controller_node_sick{sick_node="healed",symptom="hung"}', values: 1x5 stale}
    promql_expr_test:
      - expr: count by (sick_node) (ALERTS{alertname="ApogeeNodeSick", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{sick_node="bad"}', value: 1}]

  - name: ApogeeRegistryNearlyFull
    interval: 1m
    input_series:
      - {series: 'apogee_nameserver_registry_usage_ratio{instance="bad"}', values: 0.91x30}
      - {series: 'apogee_nameserver_registry_usage_ratio{instance="good"}', values: 0.89x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeRegistryNearlyFull", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeTasksFail
    interval: 1m
    input_series:
      - {series: 'apogee_failing_tasks{instance="bad"}', values: 1x30}
      - {series: 'apogee_process_failing_tasks{instance="gateway"}', values: 1x30}
      - {series: 'apogee_failing_tasks{instance="good"}', values: 0x18 1 0x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeTasksFail", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}, {labels: '{instance="gateway"}', value: 1}]

  - name: ApogeeRequestsRefused
    interval: 1m
    input_series:
      - {series: 'apogee_refusal_alarms{instance="bad"}', values: 1x30}
      - {series: 'apogee_refusal_alarms{instance="good"}', values: 0x18 1 0x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeRequestsRefused", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeRestartWouldFail
    interval: 1m
    input_series:
      - {series: 'apogee_restart_problems{instance="bad"}', values: 1x30}
      - {series: 'apogee_restart_problems{instance="good"}', values: 0x18 1 0x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeRestartWouldFail", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeCertificateExpires
    interval: 1m
    input_series: # The clock begins at 0, and 30 days are 2592000 seconds.
      - {series: 'apogee_certificate_expiry_timestamp_seconds{instance="bad", file="node.pem"}', values: 2592000x90}
      - {series: 'apogee_certificate_expiry_timestamp_seconds{instance="bad", file="ca.pem"}', values: 2678400x90}
      - {series: 'apogee_certificate_expiry_timestamp_seconds{instance="expired"}', values: 1x90}
      - {series: 'apogee_certificate_expiry_timestamp_seconds{instance="renewed"}', values: 2592000x70 7776000x19}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeCertificateExpires", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{labels: '{instance="bad"}', value: 1}, {labels: '{instance="expired"}', value: 1}]

  - name: ApogeeRequestsQueueUp
    interval: 1m
    input_series:
      - {series: 'rocketmq_processor_watermark{instance="bad"}', values: 101x30}
      - {series: 'rocketmq_processor_watermark{instance="good"}', values: 0x18 500x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeRequestsQueueUp", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeConsumerInTrouble
    interval: 1m
    input_series:
      - {series: 'apogee_consumer_in_trouble{consumer_group="bad",symptom="stalled"}', values: 1x30}
      - {series: 'apogee_consumer_in_trouble{consumer_group="good",symptom="failing"}', values: 1x18 stale}
      - {series: 'apogee_consumer_in_trouble{consumer_group="missing",symptom="no_member"}', values: 1x30}
    promql_expr_test:
      - expr: count by (consumer_group) (ALERTS{alertname="ApogeeConsumerInTrouble", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{consumer_group="bad"}', value: 1}]

  - name: ApogeeConsumerMissing
    interval: 1m
    input_series:
      - {series: 'apogee_consumer_in_trouble{consumer_group="bad",symptom="no_member"}', values: 1x30}
      - {series: 'apogee_consumer_in_trouble{consumer_group="elsewhere",symptom="no_member"}', values: 1x30}
      - {series: 'rocketmq_consumer_connections{consumer_group="elsewhere"}', values: 1x30}
    promql_expr_test:
      - expr: count by (consumer_group) (ALERTS{alertname="ApogeeConsumerMissing", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{consumer_group="bad"}', value: 1}]

  - name: ApogeeConsumerLags
    interval: 1m
    input_series:
      - {series: 'rocketmq_consumer_lag_latency_milliseconds{consumer_group="bad",is_system="false",is_retry="false"}', values: 0+60000x30}
      - {series: 'rocketmq_consumer_lag_latency_milliseconds{consumer_group="good",is_system="false",is_retry="false"}', values: 590000x30}
    promql_expr_test:
      - expr: count by (consumer_group) (ALERTS{alertname="ApogeeConsumerLags", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{consumer_group="bad"}', value: 1}]

  - name: ApogeeConsumerLostMessages
    interval: 1m
    input_series:
      - {series: 'apogee_consumer_lost_messages{consumer_group="bad"}', values: 5x30}
      - {series: 'apogee_consumer_lost_messages{consumer_group="good"}', values: 5x3 stale}
    promql_expr_test:
      - expr: count by (consumer_group) (ALERTS{alertname="ApogeeConsumerLostMessages", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{consumer_group="bad"}', value: 1}]

  - name: ApogeeDeadLettersGrow
    interval: 1m
    input_series:
      - {series: 'rocketmq_send_to_dlq_messages_total{consumer_group="bad"}', values: 0x15 1x15}
      - {series: 'rocketmq_send_to_dlq_messages_total{consumer_group="good"}', values: 0 7x14 0x15}
      - {series: 'rocketmq_send_to_dlq_messages_total{consumer_group="bad for the first time", instance="old"}', values: _x15 1x15}
      - {series: 'rocketmq_send_to_dlq_messages_total{consumer_group="redriven"}', values: 0x15 1x15}
      - {series: 'apogee_open_dead_letters{consumer_group="redriven"}', values: 0x15 1 0x14}
      - {series: 'apogee_open_dead_letters{consumer_group="bad"}', values: 0x15 1x15}
      - {series: 'up{instance="old"}', values: 1x30}
      - {series: 'rocketmq_send_to_dlq_messages_total{consumer_group="newly scraped", instance="new"}', values: _x15 7x15}
      - {series: 'up{instance="new"}', values: _x15 1x15}
    promql_expr_test:
      - expr: count by (consumer_group) (ALERTS{alertname="ApogeeDeadLettersGrow", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{consumer_group="bad"}', value: 1}
          - {labels: '{consumer_group="bad for the first time"}', value: 1}

  - name: ApogeeOpenDeadLetters
    interval: 1m
    input_series:
      - {series: 'apogee_open_dead_letters{consumer_group="bad"}', values: 24x30}
      - {series: 'apogee_open_dead_letters{consumer_group="good"}', values: 24x15 0x15}
      - {series: 'apogee_dead_letters{consumer_group="good"}', values: 24x30}
    promql_expr_test:
      - expr: count by (consumer_group) (ALERTS{alertname="ApogeeOpenDeadLetters", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{consumer_group="bad"}', value: 1}]

  - name: ApogeeSendsRefused
    interval: 1m
    input_series:
      - {series: 'apogee_refused_total{instance="bad"}', values: 0+60x30}
      - {series: 'apogee_refused_total{instance="good"}', values: 0x17 500x13}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeSendsRefused", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeClientRefused
    interval: 1m
    input_series:
      - {series: 'apogee_client_refused{instance="bad"}', values: 1x30}
      - {series: 'apogee_client_refused{instance="good"}', values: 0x19 1 0x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeClientRefused", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeTransactionStaysOpen
    interval: 1m
    input_series:
      - {series: 'apogee_half_message_age_seconds{instance="bad"}', values: 0x14 60+60x15}
      - {series: 'apogee_half_message_age_seconds{instance="good"}', values: 170x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeTransactionStaysOpen", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeTimersAreLate
    interval: 1m
    input_series:
      - {series: 'rocketmq_timer_dequeue_latency_milliseconds{instance="bad"}', values: 61000x30}
      - {series: 'rocketmq_timer_dequeue_latency_milliseconds{instance="good"}', values: 1000x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeTimersAreLate", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeDiskAbove75
    interval: 1m
    input_series:
      - {series: 'apogee_volume_size_bytes{instance="bad"}', values: 100x30}
      - {series: 'apogee_volume_size_bytes{instance="good"}', values: 100x30}
      - {series: 'apogee_volume_free_bytes{instance="bad"}', values: 24x30}
      - {series: 'apogee_volume_free_bytes{instance="good"}', values: 26x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeDiskAbove75", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeDiskAbove85
    interval: 1m
    input_series:
      - {series: 'apogee_volume_size_bytes{instance="bad"}', values: 100x30}
      - {series: 'apogee_volume_size_bytes{instance="good"}', values: 100x30}
      - {series: 'apogee_volume_free_bytes{instance="bad"}', values: 14x30}
      - {series: 'apogee_volume_free_bytes{instance="good"}', values: 16x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeDiskAbove85", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeUnreadFillsDisk
    interval: 1m
    input_series:
      - {series: 'apogee_unread_room_bytes{instance="bad",topic="orders",consumer_group="billing"}', values: 300000-1000x30}
      - {series: 'apogee_unread_room_bytes{instance="slow",topic="orders",consumer_group="billing"}', values: 900000-1000x30}
      - {series: 'apogee_unread_room_bytes{instance="good",topic="orders",consumer_group="billing"}', values: 300000x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeUnreadFillsDisk", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeTopicsRefused
    interval: 1m
    input_series:
      - {series: 'apogee_refused_topics{instance="bad"}', values: 1x30}
      - {series: 'apogee_refused_topics{instance="good"}', values: 0x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeTopicsRefused", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeDiskAbove90
    interval: 1m
    input_series:
      - {series: 'apogee_volume_size_bytes{instance="bad"}', values: 100x30}
      - {series: 'apogee_volume_size_bytes{instance="good"}', values: 100x30}
      - {series: 'apogee_volume_free_bytes{instance="bad"}', values: 9x30}
      - {series: 'apogee_volume_free_bytes{instance="good"}', values: 11x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeDiskAbove90", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeStoreNotWritable
    interval: 1m
    input_series:
      - {series: 'apogee_store_writable{instance="bad"}', values: 0x30}
      - {series: 'apogee_store_writable{instance="good"}', values: 1x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeStoreNotWritable", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeFlushIsBehind
    interval: 1m
    input_series:
      - {series: 'rocketmq_storage_flush_behind_bytes{instance="bad"}', values: 300000000x30}
      - {series: 'rocketmq_storage_flush_behind_bytes{instance="good"}', values: 200000000x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeFlushIsBehind", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeDispatchIsBehind
    interval: 1m
    input_series:
      - {series: 'rocketmq_storage_dispatch_behind_bytes{instance="bad"}', values: 70000000x30}
      - {series: 'rocketmq_storage_dispatch_behind_bytes{instance="good"}', values: 60000000x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeDispatchIsBehind", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeArchiveStalls
    interval: 1m
    input_series:
      - {series: 'apogee_archive_working{instance="down"}', values: 0x30}
      - {series: 'apogee_archive_lag_seconds{instance="down"}', values: 60x30}
      - {series: 'apogee_archive_working{instance="hung"}', values: 1x30}
      - {series: 'apogee_archive_lag_seconds{instance="hung"}', values: 7200+60x30}
      - {series: 'apogee_archive_working{instance="good"}', values: 1x17 0x3 1x10}
      - {series: 'apogee_archive_lag_seconds{instance="good"}', values: 3600x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeArchiveStalls", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="down"}', value: 1}, {labels: '{instance="hung"}', value: 1}]

  - name: ApogeeArchiveLostMessages
    interval: 1m
    input_series:
      - {series: 'apogee_archive_skipped_messages_total{instance="bad"}', values: 0x10 3x20}
      - {series: 'apogee_archive_skipped_messages_total{instance="good"}', values: 0x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeArchiveLostMessages", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeReplicaLags
    interval: 1m
    input_series:
      - {series: 'apogee_replica_lag_seconds{instance="bad"}', values: 31x30}
      - {series: 'apogee_replica_lag_seconds{instance="good"}', values: 1x19 40 1x10}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeReplicaLags", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeStandbyLags
    interval: 1m
    input_series:
      - {series: 'apogee_standby_lag_seconds{instance="bad"}', values: 0+60x30}
      - {series: 'apogee_standby_lag_seconds{instance="good"}', values: 1x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeStandbyLags", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeSlaveDisconnected
    interval: 1m
    input_series:
      - {series: 'apogee_slave_connected{instance="bad"}', values: 0x30}
      - {series: 'apogee_slave_connected{instance="good"}', values: 1x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeSlaveDisconnected", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]

  - name: ApogeeNodeChangeWaits
    interval: 1m
    input_series:
      - {series: 'apogee_plan_waiting{instance="bad"}', values: 1x30}
      - {series: 'apogee_plan_waiting{instance="good"}', values: 0x10 1x19}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ApogeeNodeChangeWaits", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 1}]
