//! The state and the last failure of a connection or a background job.

use crate::declare::messages;

messages! {
    controller_untried() = "not asked yet";
    controller_in_use() = "in use";
    controller_on_standby() = "standby";
    controller_failed_once(reason: Message) = "down after 1 failure: {reason}";
    controller_failed(count, reason: Message) = "down after {count} failures: {reason}";
    controller_slow(ms) = "slow, at {ms} ms for each operation; faster controllers are preferred";
    controller_certificate_expires(controller, date) = "the certificate of {controller} expires on {date}";
    next_attempt_soon(reason: Message) = "{reason}; the next attempt is due within a minute";
    next_attempt_later(reason: Message, minutes) =
        "{reason}; the next attempt is due in {minutes} min, or after a successful test";
    several_failures(first: Message, second: Message) = "{first}; {second}";
    directory_queue_full() = "too many operations are waiting for this directory";
    no_answer_before_deadline() = "no answer before the deadline";
    no_controller_available() = "no controller is available";
    directory_listing_interrupted() = "the listing of all users was interrupted; start it again";
    directory_listing_incomplete() = "the list of its users is incomplete";
    directory_is_disabled() = "it is disabled";
    directory_user_gone() = "the user can no longer be found there";
    job_without_quorum() = "no quorum: this node cannot reach a majority of the cluster; nothing was changed";
    job_disk_full() = "the disk of this node, or of too many others, is full; nothing was changed";
    job_overloaded() = "the node is overloaded and nothing was changed; try again";
    server_unreachable(server, cause) = "cannot connect to {server}: {cause}";
    server_stopped_reading() = "the server stopped accepting data";
    server_silent(seconds) = "no response within {seconds} s";
    server_returned(server, status) = "{server} returned {status}";
    server_not_trusted(server, cause: Message) = "the certificate of {server} is not trusted: {cause}";
    no_system_authorities() = "the system has no CA certificates; install the package ca-certificates";
    local_file_unreadable(file, cause) = "cannot read {file}: {cause}";
    local_file_unusable(file, problem: Message) = "{file} {problem}";
    audit_segment_missing() = "a segment is missing or damaged on this node, and no other node has supplied it";
    audit_segments_missing(count) =
        "{count} segments are missing or damaged on this node, and no other node has supplied them";
    backup_not_created(address, cause: Message) = "cannot create {address}: {cause}";
    backup_not_verified(address, cause) = "{address} was written but failed verification: {cause}";
    job_overdue(minutes) = "it has not finished its work within {minutes} minutes";
    address_data_not_current(names) = "the data of these sources is missing or due: {names}";
    notices_not_sent() = "notices about changed accounts could not be sent yet";
    scheduled_emails_paused() = "invitations and reminders pause for an hour, because the message gateways keep failing";
    job_waits_for_cluster() = "it waits until this node has caught up with the cluster";
    job_stopped() = "an internal error has stopped it";
    rotation_waits_for_secret() = "a secret cannot be decrypted; the leader's log names it";
    backup_space_reserved() =
        "the remaining disk space is reserved for the node; free up space, or store backups on another disk";
    s3_backup_too_large() = "the backup is too large for S3; store backups in a directory instead";
    s3_refused(reason: Message, status) = "{reason} (HTTP {status})";
    s3_no_explanation() = "no explanation";
    s3_credentials_invalid(file) = "{file} is not a JSON file with AccessKeyId and SecretAccessKey";
    s3_credentials_rejected() = "the credentials are wrong or have expired; check backup.s3_credentials_file";
    s3_secret_wrong() = "the secret is wrong; check backup.s3_secret_file";
    s3_key_unknown() = "the key is unknown; check backup.s3_key_id";
    s3_bucket_missing() = "the bucket does not exist; create it first";
    s3_backup_missing() = "the backup does not exist; see `quorate backup list`";
    s3_region_wrong() = "check backup.s3_region and s3_endpoint";
}
