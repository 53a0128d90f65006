# For promtool test rules, with the PrometheusRule of the release mq in the namespace shop.
rule_files:
  - alerts.yml

tests:
  - name: no first backup, then one after four hours, and no further one
    interval: 1m
    input_series:
      - {series: 'kube_cronjob_created{namespace="shop", cronjob="mq-backup"}', values: 0x480}
      - {series: 'kube_cronjob_status_last_successful_time{namespace="shop", cronjob="mq-backup"}', values: _x240 14400x240}
      - {series: 'kube_cronjob_status_last_successful_time{namespace="other", cronjob="mq-backup"}', values: 0+60x480}
    promql_expr_test:
      - {expr: &backup 'count(ALERTS{alertname="ApogeeBackupTooOld", alertstate="firing"})', eval_time: 170m}
      - {expr: *backup, eval_time: 200m, exp_samples: &fires [{labels: '{}', value: 1}]}
      - {expr: *backup, eval_time: 410m}
      - {expr: *backup, eval_time: 440m, exp_samples: *fires}

  - name: a pod vanishes
    interval: 1m
    input_series:
      - {series: 'up{job="shop/mq", instance="mq-0"}', values: 1x30}
      - {series: 'up{job="shop/mq", instance="mq-1"}', values: 1x30}
      - {series: 'up{job="shop/mq", instance="mq-2"}', values: 1x10 stale}
      - {series: 'up{job="other/mq", instance="mq-2"}', values: 1x30}
    promql_expr_test:
      - {expr: &pods 'count(ALERTS{alertname="ApogeePodsMissing", alertstate="firing"})', eval_time: 13m}
      - {expr: *pods, eval_time: 20m, exp_samples: *fires}

  - name: nothing is scraped
    interval: 1m
    promql_expr_test:
      - {expr: *backup, eval_time: 20m, exp_samples: *fires}
      - {expr: *pods, eval_time: 20m, exp_samples: *fires}

  - name: another release neither hides nor raises an alert
    interval: 1m
    input_series:
      - {series: 'apogee_nameserver_masters{job="shop/mq", broker_name="a"}', values: 0x30}
      - {series: 'apogee_nameserver_masters{job="other/mq", broker_name="a"}', values: 1x30}
      - {series: 'apogee_nameserver_masters{job="other/mq", broker_name="b"}', values: 0x30}
    promql_expr_test:
      - expr: count by (broker_name, job) (ALERTS{alertname="ApogeeNoMaster", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{broker_name="a", job="shop/mq"}', value: 1}]
