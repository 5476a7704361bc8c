# Written by node-agent monitoring export (0000000000000000).
# Alert rules for Quorlite nodes. etcd's published rules work with the same metrics and can be loaded alongside.
groups:
  - name: quorlite
    rules:
      - alert: QuorliteNodeAway
        expr: up == 0 and on (job, cluster) last_over_time(quorlite_build_info[1d])
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: 'Node {{ $labels.instance }} is down or cannot be scraped.'
          description: 'Check from another node: node-agent status. If the process has exited, find the cause at the end of node.log, then run on its host: node-agent start.'

      - alert: QuorliteNoLeader
        expr: etcd_server_has_leader == 0 and on (job, cluster, instance) quorlite_build_info
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Node {{ $labels.instance }} has no leader and cannot accept writes.'
          description: 'Find the nodes that are down, and start them: node-agent status. Only if quorum is permanently lost: node-agent recover inspect.'

      - alert: QuorliteToleratesNoFailure
        expr: |
          sum by (job, cluster) (quorlite_votes * on (job, cluster, instance) etcd_server_has_leader)
            <= floor(max by (job, cluster) (quorlite_voters) / 2) + 1
          and max by (job, cluster) (quorlite_voters) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'Cluster {{ $labels.cluster }} cannot tolerate another failure: only {{ $value }} voters are available.'
          description: 'Find the node that is down: node-agent status. Restart that node, or add a new one: node-agent add-node.'

      - alert: QuorliteNodeStalled
        expr: quorlite_stalled_seconds > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Node {{ $labels.instance }} cannot complete writes: {{ $labels.kind }} for {{ $value }} s.'
          description: 'Find the stalled disk: node-agent status. On that host, check dmesg and the volume.'

      - alert: QuorliteLinkImpaired
        expr: |
          quorlite_link_impaired{kind!="peer_unreachable"} == 1
          or quorlite_link_impaired{kind="peer_unreachable"} == 1
            and on (job, cluster, member) label_replace(quorlite_build_info, "member", "$1", "instance", "(.*)")
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: 'The link from node {{ $labels.instance }} to node {{ $labels.member }} is impaired: {{ $labels.kind }}.'
          description: 'Show the address and the cause: node-agent status. Then check the firewalls between the two hosts.'

      - alert: QuorliteMemberBehind
        expr: quorlite_member_lag_entries > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'Node {{ $labels.member }} is {{ $value }} entries behind the leader.'
          description: 'Check whether the node is catching up: node-agent status --watch. If not, check its network, and its disk by running on its host: node-agent sysinfo.'

      - alert: QuorliteNodeRestarts
        expr: changes(process_start_time_seconds[1h]) > 3 and on (job, cluster, instance) quorlite_build_info
        labels: {severity: warning}
        annotations:
          summary: 'Node {{ $labels.instance }} has restarted {{ $value }} times in the last hour.'
          description: 'Check node.log or the service journal for the reason that the process exited.'

      - alert: QuorliteBackupFails
        expr: max by (job, cluster) (quorlite_backup_failing) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The latest automatic backup of cluster {{ $labels.cluster }} failed.'
          description: 'Find the cause: node-agent status. Meanwhile, create a backup manually: node-agent backup create.'

      - alert: QuorliteContinuousBackupFails
        expr: max by (job, cluster) (quorlite_continuous_backup_failing) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The continuous backup of cluster {{ $labels.cluster }} fails.'
          description: 'Find the cause: node-agent status. The nodes keep the changes for a limited time, and upload them when the target works again.'

      # The second condition also fires if no node uploads any more.
      - alert: QuorliteContinuousBackupLags
        expr: |
          max by (job, cluster) (quorlite_continuous_backup_pending_seconds) > 60
            or max by (job, cluster) (etcd_debugging_mvcc_current_revision offset 5m)
              > max by (job, cluster) (quorlite_continuous_backup_revision)
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: 'The continuous backup of cluster {{ $labels.cluster }} lacks the changes of the last minutes.'
          description: 'Find the cause: node-agent status. Meanwhile, create a backup manually: node-agent backup create.'

      - alert: QuorliteContinuousBackupNodeUnready
        expr: max by (job, cluster) (quorlite_continuous_backup_unready_nodes) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'A node of cluster {{ $labels.cluster }} is not ready for the continuous backup.'
          description: 'Find the node and the cause: node-agent status. If its passphrase file has changed, keep the old passphrase.'

      - alert: QuorliteContinuousBackupForked
        expr: max by (job, cluster) (quorlite_continuous_backup_forked) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The continuous backup has changes that cluster {{ $labels.cluster }} may lack.'
          description: 'A restore now needs --timeline. See the remedy: node-agent status.'

      - alert: QuorliteContinuousBackupUnproven
        expr: |
          max by (job, cluster) (quorlite_continuous_backup_drill_failing) == 1
            or max by (job, cluster) (
              time() - quorlite_continuous_backup_proven_timestamp_seconds > 2 * (quorlite_continuous_backup_drill_interval_seconds > 0))
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'No restore drill has recently proven the continuous backup of cluster {{ $labels.cluster }}.'
          description: 'Find the cause on a follower: node-agent backup drill. Meanwhile, create a backup manually: node-agent backup create.'

      - alert: QuorliteBackupTooOld
        expr: |
          max by (job, cluster) (time() - quorlite_backup_last_success_timestamp_seconds)
            > 2 * max by (job, cluster) (quorlite_backup_interval_seconds) + 7200
        labels: {severity: critical}
        annotations:
          summary: 'The last successful automatic backup of cluster {{ $labels.cluster }} is {{ $value | humanizeDuration }} old.'
          description: 'Create a backup now: node-agent backup create. Then check why automatic backups are overdue: node-agent status.'

      - alert: QuorliteCertificateEndsSoon
        expr: (quorlite_certificate_not_after_timestamp_seconds{certificate="node"} - time()) / 86400 < 14
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'The certificate of node {{ $labels.instance }} expires in {{ $value | printf "%.0f" }} days and was not renewed automatically.'
          description: 'Renew the certificate on that host: node-agent certs renew. Check node.log for renewal errors.'

      - alert: QuorliteIssuedCertificateDue
        expr: max by (job, cluster) (quorlite_issued_certificates_due) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} issued certificates of cluster {{ $labels.cluster }} need a renewal, because of their expiry or a CA rotation.'
          description: 'List them: node-agent certs status. Renew each on its host: node-agent certs issue --renew --dir DIR.'

      - alert: QuorliteAuthorityEndsSoon
        expr: max by (job, cluster) (quorlite_certificate_not_after_timestamp_seconds{certificate="authority"} - time()) / 86400 < 90
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'The CA of cluster {{ $labels.cluster }} expires in {{ $value | printf "%.0f" }} days.'
          description: 'Rotate the CA, which needs no downtime: node-agent certs rotate-ca. Distribute the new CA certificate to clients too.'

      - alert: QuorliteDataDamaged
        expr: quorlite_data_damaged == 1 or increase(quorlite_rebuilds_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: 'Data corruption was detected on node {{ $labels.instance }}.'
          description: 'Check the disk and memory of the host. If the cluster has other nodes, the node is rebuilt from a snapshot automatically; otherwise restore a backup: node-agent restore FILE.'

      - alert: QuorliteSqlDatabaseReplaced
        expr: max by (job, cluster, instance) (quorlite_sql_database_needs_copy) == 1 or increase(quorlite_sql_rebuilds_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: 'An SQL database on node {{ $labels.instance }} was corrupt or had diverged from the other nodes.'
          description: 'Check the disk and memory of the host. If the cluster has other nodes, the database is rebuilt from a snapshot automatically; otherwise restore a backup: node-agent restore FILE.'

      - alert: QuorliteSqlDatabaseNeedsRoom
        expr: max by (job, cluster, instance) (quorlite_sql_database_needs_room) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Node {{ $labels.instance }} has suspended an SQL database because its disk is full or after an error.'
          description: 'If the disk is full, free disk space and the database resumes automatically; otherwise see node.log. The node still serves all other data.'

      - alert: QuorliteDiskScarce
        expr: quorlite_disk_room{room="scarce"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The disk of node {{ $labels.instance }} is nearly full.'
          description: 'Free disk space before writes are rejected. To remove old key revisions: node-agent compact.'

      - alert: QuorliteDiskFull
        expr: quorlite_disk_room{room=~"full|none"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The disk of node {{ $labels.instance }} is full: the node rejects writes.'
          description: 'Free disk space; writes then resume automatically. Reads and deletions still work.'

      - alert: QuorliteDatabaseNearQuota
        expr: etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes > 0.8 and on (job, cluster, instance) quorlite_build_info
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The database of node {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota.'
          description: 'Delete unneeded keys, then run: node-agent compact. Or raise the quota on each node: node-agent config set storage.quotaBytes=SIZE.'

      - alert: QuorliteSqlNearQuota
        expr: quorlite_sql_files_bytes / quorlite_sql_quota_bytes > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The SQL databases of node {{ $labels.instance }} use {{ $value | humanizePercentage }} of their quota.'
          description: 'Delete unneeded rows, then run VACUUM on that database. Or raise the quota on each node: node-agent config set storage.sqlQuotaBytes=SIZE.'

      - alert: QuorliteClientsReadTooSlowly
        expr: |
          quorlite_unread_answer_bytes / ignoring (of) quorlite_client_limit_bytes{of="answers"} > 0.8
          or quorlite_unread_event_bytes / ignoring (of) quorlite_client_limit_bytes{of="events"} > 0.8
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'Slow clients of node {{ $labels.instance }}: unread responses or watch events use {{ $value | humanizePercentage }} of their memory limit.'
          description: 'At the limit, the slowest clients are disconnected and logged in node.log. To raise the limit, increase NODE_AGENT_HEAP.'
