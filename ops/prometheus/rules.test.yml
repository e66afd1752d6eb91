# Each alert fires for what is ill, not for what is well, and no other fires with it. One sample a minute.
rule_files:
  - rules.yml

tests:
  - interval: 1m
    external_labels: {quorate_console: "https://mfa.example.org"}
    input_series:
      - series: quorate_member_down_since_timestamp_seconds{instance="a", name="c"}
        values: 0 0 100x2 0
      - series: quorate_member_down_since_timestamp_seconds{instance="b", name="c"}
        values: 0 0 101x2 0
    alert_rule_test:
      - {alertname: QuorateMemberDown, eval_time: 1m, exp_alerts: []}
      - alertname: QuorateMemberDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {name: c, severity: warning}
            exp_annotations:
              summary: c has been down since 1970-01-01 00:01:40 +0000 UTC
              description: Start the node, or replace it if it is permanently lost.
              manual: https://mfa.example.org/manual/operate/runbooks/dead-node
      - {alertname: QuorateMemberDown, eval_time: 5m, exp_alerts: []}

  # Two nodes report the same member, which gives one alert.
  - interval: 1m
    input_series:
      - {series: 'quorate_member_sick{instance="a", name="c", cause="slow_disk"}', values: '1x10'}
      - {series: 'quorate_member_sick{instance="b", name="c", cause="slow_disk"}', values: '1x10'}
      - {series: 'quorate_member_sick{instance="a", name="c", cause="starved"}', values: '1x2 0x7'}
      - {series: 'quorate_member_sick{instance="a", name="b", cause="wrong_clock"}', values: '1x10'}
    alert_rule_test:
      - alertname: QuorateMemberSick
        eval_time: 8m
        exp_alerts:
          - exp_labels: {name: c, cause: slow_disk, severity: warning}
            exp_annotations:
              summary: "c is running, but is sick: slow_disk"
              description: Run quorate doctor on any node to see what to do.
              manual: /manual/operate/monitoring#sick-nodes

  # The replica "branch" is cut off from the voter "a".
  - interval: 1m
    input_series:
      - {series: 'quorate_member_down_since_timestamp_seconds{instance="a", peer="4", name="branch"}', values: '100x10'}
      - {series: 'quorate_member_replica{instance="a", peer="4", name="branch"}', values: '1x10'}
      - {series: 'quorate_quorum{instance="a"}', values: '1x10'}
      - {series: 'quorate_member_down_since_timestamp_seconds{instance="branch", peer="1", name="a"}', values: '100x10'}
      - {series: 'quorate_replica{instance="branch"}', values: '1x10'}
      - {series: 'quorate_quorum{instance="branch"}', values: '0x10'}
    alert_rule_test:
      - {alertname: QuorateMemberDown, eval_time: 8m, exp_alerts: []}
      - {alertname: QuorateNoLeader, eval_time: 8m, exp_alerts: []}
      - alertname: QuorateReplicaDown
        eval_time: 8m
        exp_alerts:
          - exp_labels: {name: branch, severity: warning}
            exp_annotations:
              summary: The replica branch has been unreachable since 1970-01-01 00:01:40 +0000 UTC
              description: The quorum is not affected. Check the replica and its link.
              manual: /manual/install/replicas#a-replica-is-down
      - alertname: QuorateReplicaCutOff
        eval_time: 8m
        exp_alerts:
          - exp_labels: {instance: branch, severity: warning}
            exp_annotations:
              summary: The replica branch reaches no quorum
              description: Check the network between its site and the voters.
              manual: /manual/install/replicas#a-replica-is-down

  - interval: 1m
    input_series:
      - {series: 'up{instance="ill", job="quorate"}', values: '0+0x40'}
      - {series: 'up{instance="well", job="quorate"}', values: '1x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateNotScraped", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'up{instance="a", job="quorate-ill"}', values: '0+0x40'}
      - {series: 'up{instance="b", job="quorate-ill"}', values: '1x20 0+0x19'}
      - {series: 'up{instance="a", job="quorate-well"}', values: '0+0x40'}
      - {series: 'up{instance="b", job="quorate-well"}', values: '1x40'}
      - {series: 'up{instance="a", job="other"}', values: '0+0x40'}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateNoNodeAnswers", job="quorate-ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_raft_leader{instance="ill"}', values: '0+0x40'}
      - {series: 'quorate_raft_leader{instance="well"}', values: '1x29 0 2x9'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateNoLeader", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_raft_voters_up{job="ill"}', values: '3x40'}
      - {series: 'quorate_raft_voters_up{job="well"}', values: '4x40'}
      - {series: 'quorate_raft_voters{job="ill"}', values: '5x40'}
      - {series: 'quorate_raft_voters{job="well"}', values: '5x40'}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateTooFewMembers", job="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_log_fsync_duration_seconds_bucket{instance="ill", le="0.025"}', values: '0+90x40'}
      - {series: 'quorate_log_fsync_duration_seconds_bucket{instance="well", le="0.025"}', values: '0+100x40'}
      - {series: 'quorate_log_fsync_duration_seconds_bucket{instance="ill", le="0.1"}', values: '0+100x40'}
      - {series: 'quorate_log_fsync_duration_seconds_bucket{instance="well", le="0.1"}', values: '0+100x40'}
      - {series: 'quorate_log_fsync_duration_seconds_bucket{instance="ill", le="+Inf"}', values: '0+100x40'}
      - {series: 'quorate_log_fsync_duration_seconds_bucket{instance="well", le="+Inf"}', values: '0+100x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateFlushSlow", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_commit_duration_seconds_bucket{instance="ill", le="0.1"}', values: '0+90x40'}
      - {series: 'quorate_commit_duration_seconds_bucket{instance="well", le="0.1"}', values: '0+100x40'}
      - {series: 'quorate_commit_duration_seconds_bucket{instance="ill", le="0.5"}', values: '0+100x40'}
      - {series: 'quorate_commit_duration_seconds_bucket{instance="well", le="0.5"}', values: '0+100x40'}
      - {series: 'quorate_commit_duration_seconds_bucket{instance="ill", le="+Inf"}', values: '0+100x40'}
      - {series: 'quorate_commit_duration_seconds_bucket{instance="well", le="+Inf"}', values: '0+100x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateCommitSlow", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_raft_peer_lag_entries{instance="ill", peer="2"}', values: '1001x40'}
      - {series: 'quorate_raft_peer_lag_entries{instance="well", peer="2"}', values: '1000x40'}
      - {series: 'quorate_member_up{instance="ill", peer="2"}', values: '1x40'}
      - {series: 'quorate_member_up{instance="well", peer="2"}', values: '1x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateMemberLags", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_ready{job="ill", instance="a"}', values: '0+0x40'}
      - {series: 'quorate_ready{job="well", instance="a"}', values: '0+0x40'}
      - {series: 'quorate_ready{job="well", instance="b"}', values: '1x40'}
      - {series: 'quorate_ready{job="upgrading", instance="a"}', values: '0+0x40'}
      - {series: 'quorate_raft_leader{job="upgrading", instance="b"}', values: '1x40'}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateNoNodeReady", job="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_audit_fills_disk_seconds{instance="ill"}', values: '2500000x40'}
      - {series: 'quorate_audit_fills_disk_seconds{instance="well"}', values: '2600000x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateDiskFilling", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_disk_free_bytes{instance="ill"}', values: '1e9x40'}
      - {series: 'quorate_disk_free_bytes{instance="well"}', values: '2e9x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateDiskLow", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_disk_in_order{instance="ill"}', values: '0+0x40'}
      - {series: 'quorate_disk_in_order{instance="well"}', values: '1x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateDiskFailing", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_clock_ahead_seconds{instance="ill"}', values: '-2x40'}
      - {series: 'quorate_clock_ahead_seconds{instance="well"}', values: '0.5x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateClockDrifts", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_clock_in_time{instance="ill"}', values: '0+0x40'}
      - {series: 'quorate_clock_in_time{instance="well"}', values: '1x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateClockWrong", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_certificate_expiry_timestamp_seconds{instance="ill"}', values: '1200000x40'}
      - {series: 'quorate_certificate_expiry_timestamp_seconds{instance="well"}', values: '1300000x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateCertificateExpires", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_renewal_due_timestamp_seconds{instance="ill", item="fido_metadata:a"}', values: '60x40'}
      - {series: 'quorate_renewal_due_timestamp_seconds{instance="well", item="fido_metadata:a"}', values: '9000x40'}
      - {series: 'quorate_job_failing{instance="ill"}', values: '1x40'}
      - {series: 'quorate_job_failing{instance="well"}', values: '0+0x25 1x14'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateRenewalDue", instance="ill"}', value: 1}
          - {labels: '{alertname="QuorateJobFailing", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_raft_diverged_nodes{instance="ill"}', values: '0+0x29 1x10'}
      - {series: 'quorate_raft_diverged_nodes{instance="well"}', values: '0+0x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateDigestsDiffer", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_build_info{job="ill"}', values: '1x40'}
      - {series: 'quorate_build_info{job="well"}', values: '1x40'}
      - {series: 'quorate_backup_last_success_timestamp_seconds{job="ill"}', values: '-97200x40'}
      - {series: 'quorate_backup_last_success_timestamp_seconds{job="well"}', values: '-86400x40'}
      - {series: 'quorate_build_info{job="without"}', values: '1x40'}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateBackupOld", job="ill"}', value: 1}
          - {labels: '{alertname="QuorateBackupOld", job="without"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_sealed{instance="ill"}', values: '1x40'}
      - {series: 'quorate_sealed{instance="well"}', values: '0+0x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateSealed", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_radius_drops_total{instance="ill", reason="crowded"}', values: '0+5x40'}
      - {series: 'quorate_radius_drops_total{instance="well", reason="duplicate"}', values: '0+5x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateOverloaded", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_logins_total{job="ill", result="accept", client="vpn"}', values: '0+10x40'}
      - {series: 'quorate_logins_total{job="well", result="accept", client="vpn"}', values: '0+10x40'}
      - {series: 'quorate_http_logins_total{job="ill", result="rejected"}', values: '0+11x40'}
      - {series: 'quorate_http_logins_total{job="well", result="rejected"}', values: '0+9x40'}
      - {series: 'quorate_logins_total{job="quiet", result="reject", client="vpn"}', values: '0+1x40'}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateFailureRate", job="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_former_nodes{instance="ill"}', values: '1x40'}
      - {series: 'quorate_former_nodes{instance="well"}', values: '0+0x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateFormerNode", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_cloned_nodes{instance="ill"}', values: '1x40'}
      - {series: 'quorate_cloned_nodes{instance="well"}', values: '0+0x40'}
      - {series: 'quorate_cloned_nodes{instance="reverted"}', values: '0+0x40'}
      - {series: 'quorate_raft_nodes_in_conflict{instance="reverted"}', values: '1x40'}
      - {series: 'quorate_raft_peer_link_broken{instance="ill", peer="2"}', values: '1x40'}
      - {series: 'quorate_raft_peer_link_broken{instance="well", peer="2"}', values: '0+0x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateNodeConflict", instance="ill"}', value: 1}
          - {labels: '{alertname="QuorateNodeConflict", instance="reverted"}', value: 1}
          - {labels: '{alertname="QuorateBrokenLink", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_isolated{instance="well"}', values: '0+0x40'}
      - {series: 'quorate_isolation_serving{instance="well"}', values: '0+0x40'}
      - {series: 'quorate_isolation_remaining_seconds{instance="well"}', values: '0+0x40'}
      - {series: 'quorate_isolation_journal_used_ratio{instance="well"}', values: '0+0x40'}
      - {series: 'quorate_isolated{instance="serving"}', values: '1+0x40'}
      - {series: 'quorate_isolation_serving{instance="serving"}', values: '1+0x40'}
      - {series: 'quorate_isolation_remaining_seconds{instance="serving"}', values: '7200+0x40'}
      - {series: 'quorate_isolation_journal_used_ratio{instance="serving"}', values: '0.1+0x40'}
      - {series: 'quorate_isolated{instance="late"}', values: '1+0x40'}
      - {series: 'quorate_isolation_serving{instance="late"}', values: '1+0x40'}
      - {series: 'quorate_isolation_remaining_seconds{instance="late"}', values: '600+0x40'}
      - {series: 'quorate_isolation_journal_used_ratio{instance="late"}', values: '0.1+0x40'}
      - {series: 'quorate_isolated{instance="full"}', values: '1+0x40'}
      - {series: 'quorate_isolation_serving{instance="full"}', values: '1+0x40'}
      - {series: 'quorate_isolation_remaining_seconds{instance="full"}', values: '7200+0x40'}
      - {series: 'quorate_isolation_journal_used_ratio{instance="full"}', values: '0.8+0x40'}
      - {series: 'quorate_isolated{instance="stopped"}', values: '1+0x40'}
      - {series: 'quorate_isolation_serving{instance="stopped"}', values: '0+0x40'}
      - {series: 'quorate_isolation_remaining_seconds{instance="stopped"}', values: '0+0x40'}
      - {series: 'quorate_isolation_journal_used_ratio{instance="stopped"}', values: '0.1+0x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateIsolated", instance="serving"}', value: 1}
          - {labels: '{alertname="QuorateIsolated", instance="late"}', value: 1}
          - {labels: '{alertname="QuorateIsolated", instance="full"}', value: 1}
          - {labels: '{alertname="QuorateIsolationEnding", instance="late"}', value: 1}
          - {labels: '{alertname="QuorateIsolationEnding", instance="full"}', value: 1}
          - {labels: '{alertname="QuorateIsolationEnding", instance="stopped"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_possibly_isolated_nodes{job="well"}', values: '0+0x40'}
      - {series: 'quorate_isolation_reused_codes{job="well"}', values: '0+0x40'}
      - {series: 'quorate_isolation_withdrawals{job="well"}', values: '0+0x40'}
      - {series: 'quorate_isolation_lost_entries{job="well"}', values: '0+0x40'}
      - {series: 'quorate_possibly_isolated_nodes{job="ill"}', values: '1+0x40'}
      - {series: 'quorate_isolation_reused_codes{job="ill"}', values: '1+0x40'}
      - {series: 'quorate_isolation_withdrawals{job="ill"}', values: '1+0x40'}
      - {series: 'quorate_isolation_lost_entries{job="ill"}', values: '0+0x40'}
      - {series: 'quorate_possibly_isolated_nodes{job="damaged"}', values: '0+0x40'}
      - {series: 'quorate_isolation_reused_codes{job="damaged"}', values: '0+0x40'}
      - {series: 'quorate_isolation_withdrawals{job="damaged"}', values: '0+0x40'}
      - {series: 'quorate_isolation_lost_entries{job="damaged"}', values: '3+0x40'}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateMemberIsolated", job="ill"}', value: 1}
          - {labels: '{alertname="QuorateCodeReused", job="ill"}', value: 1}
          - {labels: '{alertname="QuorateIsolationNeedsReview", job="ill"}', value: 1}
          - {labels: '{alertname="QuorateIsolationNeedsReview", job="damaged"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_panics_total{instance="ill"}', values: '0+0x25 1x15'}
      - {series: 'quorate_panics_total{instance="well"}', values: '1x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateInternalError", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_gateway_up{instance="ill"}', values: '0+0x40'}
      - {series: 'quorate_gateway_up{instance="well"}', values: '1x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateGatewayDown", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_directory_controller_up{instance="ill", controller="a"}', values: '0+0x40'}
      - {series: 'quorate_directory_controller_up{instance="well", controller="a"}', values: '0+0x40'}
      - {series: 'quorate_directory_controller_up{instance="ill", controller="b"}', values: '0+0x40'}
      - {series: 'quorate_directory_controller_up{instance="well", controller="b"}', values: '1x40'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateDirectoryDown", instance="ill"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'quorate_risk_logins_total{job="ill", instance="a", level="high"}', values: '0+0x25 1x15'}
      - {series: 'quorate_risk_logins_total{job="ill", instance="b", level="high"}', values: '0+0x25 1x15'}
      - {series: 'quorate_risk_logins_total{job="well", level="high"}', values: '1x40'}
      - {series: 'quorate_risk_logins_total{job="well", level="moderate"}', values: '0+1x40'}
      - {series: 'quorate_risk_spraying_addresses{job="sprayed"}', values: '2x40'}
      - {series: 'quorate_risk_spraying_addresses{job="well"}', values: '0+0x40'}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="QuorateHighRiskLogin", job="ill"}', value: 1}
          - {labels: '{alertname="QuoratePasswordSpraying", job="sprayed"}', value: 1}
