# What fires when, for promtool test rules. Series are of one sample a minute; sick ones have something wrong, well ones nothing.
rule_files: [quorlite-rules.yml]
evaluation_interval: 1m
tests:
  - name: a cluster that is well is left in peace
    interval: 1m
    input_series:
      - {series: 'up{job="etcd-c", cluster="c", instance="n1"}', values: '1x180'}
      - {series: 'up{job="etcd-c", cluster="c", instance="n2"}', values: '1x180'}
      - {series: 'up{job="etcd-c", cluster="c", instance="n3"}', values: '1x180'}
      - {series: 'quorlite_build_info{job="etcd-c", cluster="c", instance="n1", version="1"}', values: '1x180'}
      - {series: 'quorlite_build_info{job="etcd-c", cluster="c", instance="n2", version="1"}', values: '1x180'}
      - {series: 'quorlite_build_info{job="etcd-c", cluster="c", instance="n3", version="1"}', values: '1x180'}
      - {series: 'etcd_server_has_leader{job="etcd-c", cluster="c", instance="n1"}', values: '1x180'}
      - {series: 'etcd_server_has_leader{job="etcd-c", cluster="c", instance="n2"}', values: '1x180'}
      - {series: 'etcd_server_has_leader{job="etcd-c", cluster="c", instance="n3"}', values: '1x180'}
      - {series: 'quorlite_votes{job="etcd-c", cluster="c", instance="n1"}', values: '1x180'}
      - {series: 'quorlite_votes{job="etcd-c", cluster="c", instance="n2"}', values: '1x180'}
      - {series: 'quorlite_votes{job="etcd-c", cluster="c", instance="n3"}', values: '1x180'}
      - {series: 'quorlite_voters{job="etcd-c", cluster="c", instance="n1"}', values: '3x180'}
      - {series: 'quorlite_member_lag_entries{job="etcd-c", cluster="c", instance="n1", member="n2"}', values: '9x180'}
      - {series: 'process_start_time_seconds{job="etcd-c", cluster="c", instance="n1"}', values: '5x180'}
      - {series: 'quorlite_certificate_not_after_timestamp_seconds{job="etcd-c", cluster="c", instance="n1", certificate="node"}', values: '10000000x180'}
      - {series: 'quorlite_certificate_not_after_timestamp_seconds{job="etcd-c", cluster="c", instance="n1", certificate="authority"}', values: '10000000x180'}
      - {series: 'quorlite_backup_failing{job="etcd-c", cluster="c", instance="n1"}', values: '0x180'}
      - {series: 'quorlite_continuous_backup_failing{job="etcd-c", cluster="c", instance="n1"}', values: '0x180'}
      - {series: 'quorlite_continuous_backup_pending_seconds{job="etcd-c", cluster="c", instance="n1"}', values: '12x180'}
      - {series: 'quorlite_continuous_backup_unready_nodes{job="etcd-c", cluster="c", instance="n1"}', values: '0x180'}
      - {series: 'quorlite_continuous_backup_forked{job="etcd-c", cluster="c", instance="n1"}', values: '0x180'}
      - {series: 'quorlite_continuous_backup_drill_interval_seconds{job="etcd-c", cluster="c", instance="n1"}', values: '0x180'}
      - {series: 'quorlite_continuous_backup_proven_timestamp_seconds{job="etcd-c", cluster="c", instance="n1"}', values: '0x180'}
      - {series: 'quorlite_continuous_backup_revision{job="etcd-c", cluster="c", instance="n1"}', values: '90+100x180'}
      - {series: 'etcd_debugging_mvcc_current_revision{job="etcd-c", cluster="c", instance="n1"}', values: '100+100x180'}
      - {series: 'quorlite_backup_interval_seconds{job="etcd-c", cluster="c", instance="n1"}', values: '600x180'}
      - {series: 'quorlite_backup_last_success_timestamp_seconds{job="etcd-c", cluster="c", instance="n1"}', values: '3000x180'}
      - {series: 'quorlite_disk_room{job="etcd-c", cluster="c", instance="n1", room="enough"}', values: '1x180'}
      - {series: 'quorlite_disk_room{job="etcd-c", cluster="c", instance="n1", room="scarce"}', values: '0x180'}
      - {series: 'quorlite_disk_room{job="etcd-c", cluster="c", instance="n1", room="full"}', values: '0x180'}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd-c", cluster="c", instance="n1"}', values: '70x180'}
      - {series: 'etcd_server_quota_backend_bytes{job="etcd-c", cluster="c", instance="n1"}', values: '100x180'}
      - {series: 'quorlite_unread_answer_bytes{job="etcd-c", cluster="c", instance="n1"}', values: '10x180'}
      - {series: 'quorlite_unread_event_bytes{job="etcd-c", cluster="c", instance="n1"}', values: '10x180'}
      - {series: 'quorlite_client_limit_bytes{job="etcd-c", cluster="c", instance="n1", of="answers"}', values: '100x180'}
      - {series: 'quorlite_client_limit_bytes{job="etcd-c", cluster="c", instance="n1", of="events"}', values: '100x180'}
    promql_expr_test:
      - {expr: 'ALERTS', eval_time: 170m, exp_samples: []}

  - name: one node alone tolerates nothing, and is meant so
    interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{job="etcd-c", cluster="c", instance="n1"}', values: '1x60'}
      - {series: 'quorlite_votes{job="etcd-c", cluster="c", instance="n1"}', values: '1x60'}
      - {series: 'quorlite_voters{job="etcd-c", cluster="c", instance="n1"}', values: '1x60'}
    promql_expr_test:
      - {expr: 'ALERTS', eval_time: 50m, exp_samples: []}

  - name: an etcd that is scraped, too, is not ours to speak of
    interval: 1m
    input_series:
      - {series: 'up{job="etcd", instance="e1"}', values: '0x60'}
      - {series: 'etcd_server_has_leader{job="etcd", instance="e2"}', values: '0x60'}
    promql_expr_test:
      - {expr: 'ALERTS', eval_time: 50m, exp_samples: []}

  - name: whatever can be wrong is told
    interval: 1m
    input_series:
      - {series: 'quorlite_stalled_seconds{job="etcd-c", cluster="c", instance="n1", kind="disk_stalled"}', values: '70x180'}
      - {series: 'quorlite_stalled_seconds{job="etcd-c", cluster="c", instance="n1", kind="apply_stalled"}', values: '0x180'}
      - {series: 'quorlite_link_impaired{job="etcd-c", cluster="c", instance="n1", member="n3", kind="port_blocked"}', values: '1x180'}
      - {series: 'quorlite_link_impaired{job="etcd-c", cluster="c", instance="n3", member="n1", kind="peer_unreachable"}', values: '1x180'}
      - {series: 'quorlite_link_impaired{job="etcd-c", cluster="c", instance="n1", member="down", kind="peer_unreachable"}', values: '1x180'}
      - {series: 'up{job="etcd-c", cluster="c", instance="n1"}', values: '1x180'}
      - {series: 'up{job="etcd-c", cluster="c", instance="n2"}', values: '1 1 0x178'}
      - {series: 'quorlite_build_info{job="etcd-c", cluster="c", instance="n1", version="1"}', values: '1x180'}
      - {series: 'quorlite_build_info{job="etcd-c", cluster="c", instance="n2", version="1"}', values: '1 1 stale'}
      - {series: 'etcd_server_has_leader{job="etcd-c", cluster="c", instance="n1"}', values: '0x180'}
      - {series: 'quorlite_votes{job="etcd-c", cluster="c", instance="n1"}', values: '1x180'}
      - {series: 'quorlite_voters{job="etcd-c", cluster="c", instance="n1"}', values: '3x180'}
      - {series: 'quorlite_member_lag_entries{job="etcd-c", cluster="c", instance="n1", member="n2"}', values: '12000x180'}
      - {series: 'process_start_time_seconds{job="etcd-c", cluster="c", instance="n1"}', values: '1+10x180'}
      - {series: 'quorlite_certificate_not_after_timestamp_seconds{job="etcd-c", cluster="c", instance="n1", certificate="node"}', values: '874800x180'}
      - {series: 'quorlite_certificate_not_after_timestamp_seconds{job="etcd-c", cluster="c", instance="n1", certificate="authority"}', values: '874800x180'}
      - {series: 'quorlite_backup_failing{job="etcd-c", cluster="c", instance="n1"}', values: '1x180'}
      - {series: 'quorlite_continuous_backup_failing{job="etcd-c", cluster="c", instance="n1"}', values: '1x180'}
      - {series: 'quorlite_continuous_backup_pending_seconds{job="etcd-c", cluster="c", instance="n1"}', values: '0x180'}
      - {series: 'quorlite_continuous_backup_unready_nodes{job="etcd-c", cluster="c", instance="n1"}', values: '1x180'}
      - {series: 'quorlite_continuous_backup_forked{job="etcd-c", cluster="c", instance="n1"}', values: '1x180'}
      - {series: 'quorlite_continuous_backup_drill_interval_seconds{job="etcd-c", cluster="c", instance="n1"}', values: '600x180'}
      - {series: 'quorlite_continuous_backup_proven_timestamp_seconds{job="etcd-c", cluster="c", instance="n1"}', values: '60x180'}
      - {series: 'quorlite_continuous_backup_revision{job="etcd-c", cluster="c", instance="n1"}', values: '90x180'}
      - {series: 'etcd_debugging_mvcc_current_revision{job="etcd-c", cluster="c", instance="n1"}', values: '100+100x180'}
      - {series: 'quorlite_backup_interval_seconds{job="etcd-c", cluster="c", instance="n1"}', values: '600x180'}
      - {series: 'quorlite_backup_last_success_timestamp_seconds{job="etcd-c", cluster="c", instance="n1"}', values: '1500x180'}
      - {series: 'quorlite_data_damaged{job="etcd-c", cluster="c", instance="n1"}', values: '1x180'}
      - {series: 'quorlite_disk_room{job="etcd-c", cluster="c", instance="n1", room="scarce"}', values: '1x180'}
      - {series: 'quorlite_disk_room{job="etcd-c", cluster="c", instance="n1", room="full"}', values: '1x180'}
      - {series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd-c", cluster="c", instance="n1"}', values: '90x180'}
      - {series: 'etcd_server_quota_backend_bytes{job="etcd-c", cluster="c", instance="n1"}', values: '100x180'}
      - {series: 'quorlite_unread_answer_bytes{job="etcd-c", cluster="c", instance="n1"}', values: '90x180'}
      - {series: 'quorlite_client_limit_bytes{job="etcd-c", cluster="c", instance="n1", of="answers"}', values: '100x180'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 170m
        exp_samples:
          - {labels: '{alertname="QuorliteNodeAway"}', value: 1}
          - {labels: '{alertname="QuorliteNoLeader"}', value: 1}
          - {labels: '{alertname="QuorliteToleratesNoFailure"}', value: 1}
          - {labels: '{alertname="QuorliteNodeStalled"}', value: 1}
          - {labels: '{alertname="QuorliteLinkImpaired"}', value: 2}
          - {labels: '{alertname="QuorliteMemberBehind"}', value: 1}
          - {labels: '{alertname="QuorliteNodeRestarts"}', value: 1}
          - {labels: '{alertname="QuorliteBackupFails"}', value: 1}
          - {labels: '{alertname="QuorliteBackupTooOld"}', value: 1}
          - {labels: '{alertname="QuorliteContinuousBackupFails"}', value: 1}
          - {labels: '{alertname="QuorliteContinuousBackupLags"}', value: 1}
          - {labels: '{alertname="QuorliteContinuousBackupNodeUnready"}', value: 1}
          - {labels: '{alertname="QuorliteContinuousBackupForked"}', value: 1}
          - {labels: '{alertname="QuorliteContinuousBackupUnproven"}', value: 1}
          - {labels: '{alertname="QuorliteCertificateEndsSoon"}', value: 1}
          - {labels: '{alertname="QuorliteAuthorityEndsSoon"}', value: 1}
          - {labels: '{alertname="QuorliteDataDamaged"}', value: 1}
          - {labels: '{alertname="QuorliteDiskScarce"}', value: 1}
          - {labels: '{alertname="QuorliteDiskFull"}', value: 1}
          - {labels: '{alertname="QuorliteDatabaseNearQuota"}', value: 1}
          - {labels: '{alertname="QuorliteClientsReadTooSlowly"}', value: 1}
    alert_rule_test:
      - alertname: QuorliteCertificateEndsSoon
        eval_time: 180m
        exp_alerts:
          - exp_labels: {severity: warning, job: etcd-c, cluster: c, instance: n1, certificate: node}
            exp_annotations:
              summary: 'The certificate of node n1 expires in 10 days and was not renewed automatically.'
              description: 'Renew the certificate on that host: node-agent certs renew. Check node.log for renewal errors.'
