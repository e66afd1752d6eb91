//! Nodes, join tokens, backups, the audit log and statistics.

use crate::declare::messages;

messages! {
    setup_is_not_here() =
        "The setup is not running on this node. If you have not finished it, open the first node directly, not through \
         a load balancer.";
    node_behind() = "This node is behind the cluster, so its data is out of date. Try again, or use another node.";
    change_not_applied_here() =
        "The change was made, but this node is behind the cluster and cannot show it. Check on another node.";
    node_disk_full() = "This node's disk is full, so its data is out of date. Use another node.";
    node_not_in_cluster() = "This machine is not part of a cluster yet.";
    level_too_low() = "This requires a newer cluster level. Upgrade every node, then run `quorate upgrade finalize`.";
    level_not_raised(reason) = "The cluster level was not raised: {reason}.";
    needs_level(level) = "requires cluster level {level}";
    finalize_upgrade_first() = "finalize the upgrade first";
    no_successor() = "No other voter took over as leader in time.";
    use_format_of(example) = "use this format: {example}";
    is_not_valid_for(names) = "is not valid for {names}";
    must_be_accepted() = "must be accepted before a certificate can be ordered";
    acme_needs_host_name() = "ACME needs a host name, such as mfa.example.org";
    backups_turned_off() = "Backups are turned off on this node.";
    s3_access_key_rejected() = "the access key ID or its secret is wrong; check the backup schedule";
    evidence_in_progress() = "Other exports of evidence are in progress.";
    backups_in_progress() = "Other backups are in progress.";
    exports_in_progress() = "Other exports are in progress. Try again when they have finished.";
    restart_program_missing() = "its executable no longer exists";
    restart_configuration_invalid() = "its configuration file is invalid; run `quorate config check` on that node";
    join_token_used() = "has already been used by a node";
    remove_unknown_node() = "if that node is not yours, remove it and treat the application key as stolen";
    is_last_full_voter() = "is the last voter with the application key";
    add_full_node_first() = "add a full node first, or remove the witness";
    would_stop_logins(reason: Message) = "Nothing was changed, because logins would stop: {reason}.";
    no_other_voter() = "there is no other voter";
    no_other_full_voter() = "no other voter has the application key";
    other_voters_are_no_majority() = "the other voters are not a majority";
    too_few_voters_available(nodes) = "too few voters are available (down, or disk failing: {nodes})";
    no_other_voter_serves(nodes) = "no other voter serves logins (sealed, down or not ready: {nodes})";
    drained_nodes_are_needed(nodes) = "the cluster would depend on nodes that may stop at any time (drained: {nodes})";
    membership_change_in_progress() = "a membership change is in progress";
    removal_not_complete() =
        "The removal is recorded, but not confirmed yet. Keep the node running, and check the cluster status.";
    role_change_not_complete() =
        "The change is recorded, but not complete yet. Keep the node running, and check the cluster status. A node \
         with cluster.spare remains a spare.";
    replica_is_not_ready() = "is not ready to vote";
    repair_replica_first() = "make sure that it is running, unsealed, in service and up to date";
    has_no_cluster_port() = "only dials out, and a voter must be reachable";
    open_cluster_port_first() = "remove cluster.outbound_only from its configuration, open its cluster port, and restart it";
    is_a_witness() = "is a witness";
    only_full_node_can_be_replica() = "only a full node can be a replica";
    is_not_host_and_port() = "is not in the form HOST:PORT";
    use_cluster_address() = "use an address such as node1.example.org:7443 or [2001:db8::1]:7443";
    needs_last() = "requires `last`";
    add_last() = "add the number of records, such as last=100";
    is_not_a_radius_client() = "is not a RADIUS client";
    use_client_name_or_former_id() =
        "use the client's name or, for a deleted client, its ID, such as c-0123456789abcdef";
    is_not_an_audit_head() = "is not a head of the audit log";
    is_after_end() = "is later than until_ms";
    has_unknown_grouping() = "contains a value by which logins cannot be grouped";
    use_groupings() = "use hour, day, client, method, result or reason, separated by commas";
    returns_too_many_groups(max) = "returns more than {max} groups";
    use_shorter_period() = "use a shorter period, or group by fewer values";
    ca_rotation_in_progress() = "a rotation is in progress; run `quorate authority finish`";
    no_ca_rotation() = "no rotation is in progress; start one with `quorate authority rotate`";
    node_lacks_new_ca(node) = "{node} has not saved the new CA yet; check its log, then try again";
    node_holds_up_ca_rotation(node) = "{node} does not answer; start it, remove it, or use --force";
    node_was_not_unsealed(reason) = "The node was not unsealed: {reason}.";
    node_passphrase_is_wrong() = "The passphrase is wrong; the node stays sealed.";
    key_was_not_rotated(reason) = "The key was not rotated: {reason}.";
    this_node_is_sealed() = "this node is sealed and accepts no logins; run `quorate unseal` on it";
    this_node_is_a_witness() = "this node is a witness and serves no requests; use a full node";
    this_node_lacks_key(key) =
        "this node lacks application key {key}; give it the key file of another node, and restart it";
    reports_are_late(nodes) = "no report has arrived in time from {nodes}";
    links_lose_many_packets(nodes) = "many packets are lost between {nodes}";
    too_few_clocks_agree() = "too few clocks agree, so a node that restarts cannot lead";
    membership_change_waits_for(nodes) = "a membership change is waiting for {nodes}";
}
