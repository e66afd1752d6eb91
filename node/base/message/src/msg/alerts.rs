//! Alerts, as webhooks, emails, syslog and the console report them, and mistakes in their settings.

use crate::declare::messages;

messages! {
    alert_enrolment_deadline(name, time, users, unreachable) =
        "Users without a token lose access to {name} at {time} (users: {users}; unreachable by email: {unreachable})";
    alert_enrolment_deadline_passed(name, time, users, unreachable) =
        "Users without a token lost access to {name} at {time} (users: {users}; unreachable by email: {unreachable})";
    alert_gateway_down(name, reason: Message) = "the gateway {name} is down: {reason}";
    alert_directory_down(name, reason: Message) = "the directory {name} does not respond: {reason}";
    alert_service_down(name, reason: Message) = "the outside service {name} is down: {reason}";
    alert_quorum_lost() = "this node cannot reach a quorum and is not accepting one-time codes";
    alert_disk_full() = "this node's disk is full, so the node is not answering logins";
    alert_disk_filling(time) =
        "the audit log will fill this node's disk by {time}; limit its retention or enlarge the disk";
    alert_audit_damaged(reason: Message) = "the audit log is damaged: {reason}";
    alert_backup_failed(reason: Message) = "the backup failed: {reason}";
    alert_job_failing(name, reason: Message) = "the background job {name} is failing: {reason}";
    alert_backup_old(time) = "no backup since {time}";
    alert_clock_fenced(offset) =
        "this node's clock is {offset} ms off the cluster's time, so the node is not verifying one-time codes";
    alert_accounts_ending(date, names) = "These accounts end on {date} (UTC): {names}.";
    alert_accounts_ending_unwarned(date, names, unwarned) =
        "These accounts end on {date} (UTC): {names}. These users cannot be warned by email: {unwarned}.";
    alert_api_token_ending(name, time) = "The API token {name} stops working at {time} UTC.";
    alert_clock_jumped(before, after) =
        "the cluster's time jumped from {before} to {after}, so deletion by age is paused for a day; check the clocks";
    alert_lockouts(count, seconds, user) = "{count} or more lockouts within {seconds} s; last user: {user}";
    alert_failure_rate(rejected, total, seconds) = "{rejected} of {total} logins were rejected within {seconds} s";
    alert_fido_metadata_outdated(name, time) = "the FIDO metadata of {name} has been out of date since {time}";
    alert_certificate_expired(name, time) = "the certificate of {name} has expired: {time}";
    alert_certificate_expires(name, time) = "the certificate of {name} expires: {time}";
    alert_login_disowned(user) = "{user} reported a login by someone else; ask the user to change their password";
    alert_high_risk_login(user) = "a login as {user} was rated High risk; review it in the audit log";
    alert_password_spraying(address) = "logins from {address} are failing for many different user names";
    alert_password_spraying_from_several(count, address) =
        "logins from {count} addresses, including {address}, are failing for many different user names";
    alert_replica_down(name, time) = "the replica {name} has been unreachable since {time}; the quorum is not affected";
    alert_member_down(name, time) = "the node {name} has been down since {time}";
    alert_former_node(name) =
        "the node {name} from before the recovery is running again; stop it and empty its data directory";
    alert_node_cloned(name) = "a copy of the node {name} was started and told to stop; find that machine and delete it";
    alert_node_contradicted(name) =
        "the node {name} has data that the leader contradicts; some nodes were probably reverted to a snapshot";
    alert_ongoing(seconds, alert: Message) = "ongoing for {seconds} s: {alert}";
    alert_repeated_once(alert: Message) = "repeated once since the last message: {alert}";
    alert_repeated(count, alert: Message) = "repeated {count} times since the last message: {alert}";
    alert_resolved(seconds, alert: Message) = "resolved after {seconds} s: {alert}";
    is_not_for_webhooks() = "cannot be combined with the settings of a webhook";
    enter_email_or_url() = "enter either an email address or a webhook URL";
    is_not_for_condition() = "does not apply to this condition";
    test_alert_accepted() = "the test alert was accepted";
    test_syslog_sent() = "a test message was sent; syslog has no confirmation, so check that it has arrived";
    has_no_effect_with(setting, value) = "has no effect with {setting} = \"{value}\"";
    remove_line() = "remove the line";
    number_out_of_range(value) = "{value} is out of range";
    write_whole_number(min, max) = "write a whole number from {min} to {max}";
    webhook_url_malformed(url) = "\"{url}\" is not a URL";
    webhook_url_without_host(url) = "\"{url}\" has no host";
    webhook_url_with_password() = "contains a user name or password, which would appear in the log";
    webhook_url_with_other_scheme(url) = "\"{url}\" must start with https:// or http://";
    webhook_url_with_invalid_host(url) = "\"{url}\" has an invalid host or port";
    webhook_url_unencrypted(url) = "\"{url}\" would send alerts unencrypted over the network";
    write_webhook_url() = "write a URL, as in \"https://alerts.example.org/quorate\"";
    syslog_address_malformed(address) = "\"{address}\" is not HOST:PORT";
    write_syslog_address() =
        "write a name or an address and a port, as in \"logs.example.org:6514\" or \"[2001:db8::1]:514\"";
    write_syslog_queue(min, max, default) =
        "write a whole number of messages from {min} to {max}; the default is {default}";
    write_tls_or_remove_line() = "write transport = \"tls\", or remove the line";
    syslog_ca_missing() = "is missing; without it, any server could receive the messages";
    write_syslog_ca() = "write ca = \"/etc/quorate/syslog-ca.pem\": the CA that signed the server's certificate";
    needs_key() = "needs a key";
    needs_certificate() = "needs a certificate";
    add_or_remove(missing, present) = "add {missing}, or remove {present}";
    syslog_server_name_invalid(name) = "\"{name}\" is not a valid name for a certificate";
    write_name_or_address() = "write a DNS name or an IP address";
    alert_member_blocked(name, reason: Message) = "the node {name} answers, but cannot commit: {reason}";
    blocked_asking() = "it has restarted, and waits until a majority of the voters answer it";
    blocked_in_conflict() = "its data conflicts with the leader's";
    blocked_no_leader() = "it reaches no leader that has a majority";
    blocked_not_called() = "it reaches the voters, but they cannot connect to it";
    blocked_no_answer() = "its requests to the leader get no answer in time";
    blocked_behind() = "the leader's entries do not reach it in time";
    blocked_leader_stalled() = "the leader's entries do not reach a majority in time";
}
