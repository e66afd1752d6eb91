//! Nodes that serve clients without a quorum.

use crate::declare::messages;

messages! {
    isolation_node_unknown(name) =
        "No node is named {name}. Until a node with this name joins, it cannot serve this client in isolation.";
    isolation_node_is_witness(name) = "The node {name} is a witness, so it cannot serve this client in isolation.";
    isolation_not_for_own_pages() = "the console, portals and password resets always need a quorum";
    node_not_isolated() = "This node is not isolated.";
    isolation_needs_root() =
        "Only root on the isolated node can do this, because the node does not learn of revoked API tokens.";
    isolation_act_not_stored() =
        "The journal cannot be written, so this node has stopped serving. Do not restart it until it has a quorum.";
    isolation_unlock_needs_upgrade() =
        "Unlocking at an isolated node requires cluster level 5. Wait until the lock ends or the node has returned.";
    isolation_waiting() = "the node is looking for a quorum, or recording its journal";
    isolation_waits_for_link() =
        "this node serves only the clients that allow isolation, until its link has been good for a while";
    isolation_ended_by_root() = "root has ended the isolation";
    isolation_expired() = "the allowed time has passed";
    isolation_not_allowed() = "no client allows it";
    isolation_sealed() = "the node is sealed";
    isolation_node_damaged() = "the node is damaged, or its history conflicts with the cluster's";
    isolation_clock_wrong() = "the node's clock is wrong";
    isolation_journal_full() = "the journal is full";
    isolation_journal_damaged() = "the journal cannot be read or written";
    isolation_bars_lost() = "the list of barred users is damaged; bar them again, or lift any bar";
    isolation_disk_full() = "the node's disk is full";
    alert_quorum_lost_in_isolation() =
        "this node cannot reach a quorum and serves only the clients that allow isolation";
    alert_node_isolated(time) =
        "this node serves clients in isolation until {time} at the latest, and receives no changes";
    alert_member_isolated(name, time) =
        "the node {name} may be serving in isolation until {time}; changes do not reach it";
    alert_isolation_ends(client, time) = "the time in which this isolated node serves {client} ends at {time}";
    alert_isolation_journal(percent) =
        "the journal of this isolated node is {percent}% full; logins stop when it is full";
    alert_isolation_stopped(reason: Message) = "this isolated node has stopped serving logins: {reason}";
    alert_isolation_code_reused(name, count, id) =
        "codes used both at the isolated node {name} and elsewhere: {count}; run: quorate isolation report {id}";
    alert_isolation_needs_review(name, withdrawn, lost, id) =
        "{name} is back; access withdrawn: {withdrawn}, entries lost: {lost}; run: quorate isolation report {id}";
    isolation_node_removed() = "the node was removed from the cluster";
}
