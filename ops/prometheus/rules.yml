# Alerts for Quorate. A job is one cluster. To test them: promtool test rules rules.test.yml
#
# The annotation `manual` is a path on any node. To make it a URL, set the external label `quorate_console` to the
# console's address, such as https://mfa.example.org.
groups:
  - name: quorate
    rules:
      # RADIUS counts "accept" and "reject", the API "accepted" and "rejected".
      - record: job_result:quorate_logins:rate5m
        expr: sum by (job, result) (rate(quorate_logins_total[5m]) or rate(quorate_http_logins_total[5m]))

      - alert: QuorateNotScraped
        expr: up{job=~"quorate.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot read the metrics of {{ $labels.instance }}"
          description: Check that the node is running, and that the job has the right API token and CA.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/monitoring#prometheus"

      # The other critical alerts need a node that answers, so they end when the last one dies.
      - alert: QuorateNoNodeAnswers
        expr: max by (job) (up{job=~"quorate.*"}) == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "Prometheus cannot read the metrics of any node of {{ $labels.job }}"
          description: All nodes may be down. If they are running, check the job's API token and CA.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/runbooks"

      # A leader that has lost its followers still names itself. Nodes before 0.3 have only the first gauge.
      - alert: QuorateNoLeader
        expr: (quorate_raft_leader == 0 or quorate_quorum == 0 or quorate_can_commit == 0) unless on (job, instance) quorate_replica == 1
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no leader with a quorum and answers no logins, except in isolation"
          description: Start the nodes that are down, and check the network between them.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/runbooks/lost-majority"

      # Nodes before 0.3 lack the gauge, and may be ready.
      - alert: QuorateNoNodeReady
        expr: max by (job) (quorate_ready) == 0 unless on (job) (quorate_raft_leader unless on (job, instance) quorate_ready)
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.job }} is ready for logins"
          description: Run quorate doctor to find the cause.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/monitoring#node-and-readiness"

      - alert: QuorateReplicaCutOff
        expr: (quorate_quorum == 0 or quorate_can_commit == 0) and on (job, instance) quorate_replica == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The replica {{ $labels.instance }} reaches no quorum"
          description: Check the network between its site and the voters.
          manual: "{{ $externalLabels.quorate_console }}/manual/install/replicas#a-replica-is-down"

      - alert: QuorateReplicaDown
        expr: |
          min by (job, name) (
            quorate_member_down_since_timestamp_seconds > 0
            and on (job, instance, peer) quorate_member_replica == 1
            and on (job, instance) quorate_quorum == 1
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The replica {{ $labels.name }} has been unreachable since {{ $value | humanizeTimestamp }}"
          description: The quorum is not affected. Check the replica and its link.
          manual: "{{ $externalLabels.quorate_console }}/manual/install/replicas#a-replica-is-down"

      # A replica that is cut off would report every voter as down.
      - alert: QuorateMemberDown
        expr: |
          min by (job, name) (
            quorate_member_down_since_timestamp_seconds > 0
            unless on (job, instance, peer) quorate_member_replica == 1
            unless on (job, instance) quorate_replica == 1
          )
        for: 10s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.name }} has been down since {{ $value | humanizeTimestamp }}"
          description: Start the node, or replace it if it is permanently lost.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/runbooks/dead-node"

      - alert: QuorateTooFewMembers
        expr: max by (job) (quorate_raft_voters_up - floor(quorate_raft_voters / 2)) < 2
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} cannot afford to lose another voter"
          description: Bring back the voters that are down, or add nodes until there are three.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/cluster#how-many-failures-the-cluster-survives"

      - alert: QuorateFlushSlow
        expr: |
          histogram_quantile(0.99, sum by (job, instance, le) (rate(quorate_log_fsync_duration_seconds_bucket[5m])))
          > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Flushes on {{ $labels.instance }} take {{ $value | humanizeDuration }}"
          description: Move the data directory to a local SSD, or take other load off its disk.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/monitoring#flush-speed"

      - alert: QuorateCommitSlow
        expr: |
          histogram_quantile(0.99, sum by (job, instance, le) (rate(quorate_commit_duration_seconds_bucket[5m])))
          > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Commits of {{ $labels.instance }} take {{ $value | humanizeDuration }}"
          description: Compare flushes and round trips of the nodes on the dashboard.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/monitoring#slow-commits-and-lagging-nodes"

      # A wrong clock and a full or stalled disk have their own alerts.
      - alert: QuorateMemberSick
        expr: max by (job, name, cause) (quorate_member_sick{cause!~"wrong_clock|full_disk|stalled_disk"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.name }} is running, but is sick: {{ $labels.cause }}"
          description: Run quorate doctor on any node to see what to do.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/monitoring#sick-nodes"

      - alert: QuorateMemberLags
        expr: quorate_raft_peer_lag_entries > 1000 and on (job, instance, peer) quorate_member_up == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.peer }} is {{ $value }} entries behind the leader"
          description: Run quorate doctor on that node.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/monitoring#slow-commits-and-lagging-nodes"

      - alert: QuorateDiskFilling
        expr: quorate_audit_fills_disk_seconds < 30 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The audit log will fill the disk of {{ $labels.instance }} in {{ $value | humanizeDuration }}"
          description: Enlarge the disk, or limit the audit log with quorate audit retention.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/runbooks/full-disk#advance-warning"

      - alert: QuorateDiskLow
        expr: quorate_disk_free_bytes < 2 ^ 30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of disk left"
          description: Enlarge the disk, or limit the audit log with quorate audit retention.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/runbooks/full-disk"

      - alert: QuorateDiskFailing
        expr: quorate_disk_in_order == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full or stalled"
          description: Run quorate doctor there. If the disk is full, free some space.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/runbooks/full-disk"

      - alert: QuorateClockDrifts
        expr: abs(quorate_clock_ahead_seconds) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} is {{ $value | humanizeDuration }} off"
          description: Check its time service.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/runbooks/wrong-clock#correct-the-clock"

      - alert: QuorateClockWrong
        expr: quorate_clock_in_time == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not verify time-based codes because its clock is wrong"
          description: Correct its clock, and check its time service.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/runbooks/wrong-clock"

      - alert: QuorateCertificateExpires
        expr: quorate_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} has less than 14 days left"
          description: Renew or replace the certificate.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/alerts#a-certificate-expires"

      - alert: QuorateRenewalDue
        expr: quorate_renewal_due_timestamp_seconds < time()
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.item }} is due for renewal on {{ $labels.instance }}"
          description: Run quorate doctor to see how to renew it.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/alerts#a-certificate-expires"

      - alert: QuorateJobFailing
        expr: quorate_job_failing == 1 unless on (instance) quorate_can_commit == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The background job {{ $labels.name }} is failing on {{ $labels.instance }}"
          description: Run quorate doctor to find the cause.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/monitoring#background-jobs"

      - alert: QuorateDigestsDiffer
        expr: quorate_raft_diverged_nodes > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has seen a node whose state differs from the majority's"
          description: That node stops by itself. Keep its files, and check its memory and disk.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/monitoring#a-nodes-state-differs"

      - alert: QuorateFormerNode
        expr: quorate_former_nodes > 0
        labels: {severity: critical}
        annotations:
          summary: "A node from before the recovery has called {{ $labels.instance }}"
          description: The log names that node. Turn it off.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/runbooks/lost-majority#if-an-old-node-returns"

      - alert: QuorateNodeConflict
        expr: quorate_cloned_nodes > 0 or quorate_raft_nodes_in_conflict > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has seen a node that was cloned, or that contradicts the leader"
          description: Keep all data, and run quorate doctor to find that node.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/runbooks/reverted-or-cloned"

      - alert: QuorateIsolated
        expr: quorate_isolation_serving == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is serving in isolation"
          description: It receives no changes. Restore its link to the cluster.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/alerts#a-node-is-isolated"

      - alert: QuorateMemberIsolated
        expr: max by (job) (quorate_possibly_isolated_nodes) > 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "A node of {{ $labels.job }} may be serving in isolation"
          description: Changes do not reach it. Run quorate isolation status, and restore its link.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/alerts#a-node-is-isolated"

      - alert: QuorateIsolationEnding
        expr: quorate_isolated == 1 and (quorate_isolation_remaining_seconds < 3600 or quorate_isolation_journal_used_ratio >= 0.75)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Logins at the isolated node {{ $labels.instance }} have stopped or will stop soon"
          description: Run quorate isolation status on that node, and restore its link.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/alerts#an-isolation-is-ending"

      - alert: QuorateCodeReused
        expr: max by (job) (quorate_isolation_reused_codes) > 0
        labels: {severity: critical}
        annotations:
          summary: "A code was used on both sides of an isolation in {{ $labels.job }}"
          description: Run quorate isolation report, and contact the user.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/alerts#a-code-was-used-on-both-sides"

      - alert: QuorateIsolationNeedsReview
        expr: max by (job) (quorate_isolation_withdrawals + quorate_isolation_lost_entries) > 0
        labels: {severity: warning}
        annotations:
          summary: "Access was withdrawn or records were lost after an isolation in {{ $labels.job }}"
          description: Run quorate isolation report.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/alerts#an-isolation-needs-a-review"

      - alert: QuorateBrokenLink
        expr: quorate_raft_peer_link_broken > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reaches node {{ $labels.peer }} only through a third node"
          description: Both nodes are running. Allow UDP or TCP traffic between their cluster ports.
          manual: "{{ $externalLabels.quorate_console }}/manual/install/sites#a-broken-link"

      - alert: QuorateInternalError
        expr: increase(quorate_panics_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "An internal error has ended a request or the statistics on {{ $labels.instance }}"
          description: Search its log for the word panicked, and report what you find.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/monitoring#internal-errors"

      - alert: QuorateBackupOld
        expr: |
          max by (job) (quorate_build_info)
          unless time() - max by (job) (quorate_backup_last_success_timestamp_seconds) < 26 * 3600
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: "No node of {{ $labels.job }} has verified a backup for 26 hours"
          description: Run quorate doctor to find the cause.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/backup#failed-or-overdue-backups"

      - alert: QuorateSealed
        expr: quorate_sealed == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is sealed and accepts no logins"
          description: Run quorate unseal.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/keys#sealed-nodes"

      # Without a quorum the queues fill up too, and more processors would not help.
      - alert: QuorateOverloaded
        expr: |
          sum by (job, instance) (
            rate(quorate_radius_drops_total{reason=~"queue_full|crowded"}[2m])
            or rate(quorate_login_silences_total{cause="overloaded"}[2m])
            or rate(quorate_proposals_overloaded_total[2m])
          ) > 0
          unless on (job, instance) quorate_quorum == 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} drops logins that it cannot answer in time"
          description: Look for a client that floods it, or add processors.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/monitoring#overload"

      - alert: QuorateFailureRate
        expr: |
          sum by (job) (job_result:quorate_logins:rate5m{result=~"reject.*"})
          / (sum by (job) (job_result:quorate_logins:rate5m{result=~"accept.*|reject.*"}) > 20 / 300) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the logins at {{ $labels.job }} are rejected"
          description: Run quorate status, which lists the reasons.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/alerts#many-logins-are-failing"

      # Every node counts the rated logins of the whole cluster.
      - alert: QuorateHighRiskLogin
        expr: max by (job) (increase(quorate_risk_logins_total{level="high"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "A login at {{ $labels.job }} was rated High risk"
          description: Run quorate audit list --kind risk_rated --risk high.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/alerts#a-login-was-rated-high"

      - alert: QuoratePasswordSpraying
        expr: max by (job) (quorate_risk_spraying_addresses) > 0
        labels: {severity: warning}
        annotations:
          summary: "Someone is trying passwords for many user names at {{ $labels.job }}"
          description: The console's home page lists the addresses.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/alerts#password-spraying"

      - alert: QuorateGatewayDown
        expr: quorate_gateway_up == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The gateway {{ $labels.gateway }} is down for {{ $labels.instance }}"
          description: Run quorate gateway test.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/alerts#a-message-gateway-is-down"

      - alert: QuorateDirectoryDown
        expr: max by (job, instance, directory) (quorate_directory_controller_up) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No controller of {{ $labels.directory }} answers {{ $labels.instance }}"
          description: Run quorate directory test.
          manual: "{{ $externalLabels.quorate_console }}/manual/operate/alerts#a-directory-is-down"
