//! How an attempt to send through a message gateway went.

use crate::declare::messages;

messages! {
    attempt_accepted(answer: Message) = "accepted: {answer}";
    attempt_refused(answer: Message) = "refused: {answer}";
    attempt_unreachable(reason: Message) = "unreachable: {reason}";
    attempt_unknown(reason: Message) = "unknown: {reason}";
    attempt_rate_limited(milliseconds) = "rate limited, retry in {milliseconds} ms";
    attempt_too_late() = "not tried: the deadline had passed";
    settings_unusable(problems: Message) = "its settings cannot be used on this node: {problems}";
    timed_out_before_start() = "timed out before the attempt started";
    timed_out_connecting(server) = "timed out while connecting to {server}";
    timed_out_in_handshake(server) = "timed out during the TLS handshake with {server}";
    timed_out_before_greeting(server) = "timed out while waiting for the greeting of {server}";
    timed_out_without_session(max) = "timed out while waiting for a free session (limit: {max})";
    timed_out_fetching_token(server) = "timed out while fetching a token from {server}";
    timed_out_logging_in(mechanism) = "timed out while logging in with {mechanism}";
    timed_out_after_request(request) = "timed out while waiting for the answer to {request}";
    timed_out_sending(server) = "timed out while waiting for the answer from {server}";
    name_server_silent(host, milliseconds) = "{host} cannot be resolved: no answer within {milliseconds} ms";
    handshake_failed(host, cause: Message) = "TLS handshake with {host} failed: {cause}";
    server_connection_lost(cause) = "connection to the server lost: {cause}";
    server_closed_connection() = "the server closed the connection";
    server_reply_too_long() = "the server's reply is too long";
    proxy_refused(status) = "the proxy returned {status} to CONNECT";
    proxy_connection_lost(cause) = "connection to the proxy lost: {cause}";
    proxy_response_too_long() = "the proxy's response to CONNECT is too long";
    proxy_password_unavailable() = "this node cannot read the proxy's password";
    use_proxy_address() = "use HOST:PORT or USER@HOST:PORT, and enter the proxy's password separately";
    proxy_is_not_http() = "the proxy does not speak HTTP";
    message_printed() = "printed";
    message_not_printed(cause) = "cannot print: {cause}";
    channel_not_carried(protocol) = "{protocol} cannot reach this kind of recipient";
    http_request_invalid() = "the values do not form a valid HTTP request";
    http_no_response(cause) = "no response: {cause}";
    http_response_incomplete(status, cause) = "HTTP {status} with an incomplete body ({cause})";
    access_token_received() = "HTTP 200, token received";
    access_token_refused(status, body) = "the token server returned HTTP {status} {body}";
    access_token_missing() = "the token server's response has no readable token";
    access_token_invalid() = "the access token is empty, too long, or not valid in a header";
    access_token_not_bearer() = "the type of the access token is not bearer";
    smtp_not_spoken() = "the server does not speak SMTP";
    smtp_command_invalid() = "an SMTP command contains a line break";
    smtp_no_starttls(host) = "{host} does not offer STARTTLS; nothing was sent unencrypted";
    smtp_data_injected(host) =
        "{host}, or someone in between, sent unencrypted data after STARTTLS; the session was ended";
    smtp_no_authentication() = "the server offers no authentication";
    smtp_other_mechanisms(offered, mechanism) = "the server offers {offered} for authentication, not {mechanism}";
    smtp_ascii_only() = "the server does not accept non-ASCII addresses";
    smpp_bound(system_id) = "bound as {system_id}";
    smpp_parts_accepted(count) = "ESME_ROK, {count} parts";
    smpp_too_many_parts(count, max) = "the text needs {count} messages; the limit is {max}";
    smpp_part_refused(part, count, answer: Message) =
        "part {part} of {count} was refused, but earlier parts were accepted: {answer}";
    smpp_no_response(count) = "the server sent {count} other PDUs instead of a response";
    smpp_not_understood(status) = "generic_nack: the server did not understand the request ({status})";
    smpp_unbound() = "the server ended the session (unbind)";
    smpp_invalid_length(length, min, max) =
        "the server does not speak SMPP, or sent a PDU of invalid length: {length} octets, not {min} to {max}";
    smpp_provider_status(status) = "provider-specific status ({status})";
    smpp_unknown_status(status) = "unknown status ({status})";
    smpp_setting_wrong(setting) = "the {setting} is wrong";
    smpp_setting_refused(setting) = "the server does not accept this {setting}";
    smpp_long_message_refused(other) =
        "the server does not accept long messages in this form: set long_messages to {other}";
    smpp_message_too_long() = "the message is too long";
    smpp_may_not_send() = "the account may not send, or not in this type of session";
    smpp_no_more_sessions() = "the account has no more sessions: lower sessions, or ask the provider for more";
    smpp_server_error() = "internal error of the server";
    smpp_sender_refused() = "the account may not use this sender";
    smpp_number_invalid() = "the number is not valid";
    smpp_bind_failed() =
        "system_id, password or system_type is wrong, or the account may not be used from this address";
    smpp_queue_full() = "the server's queue is full";
    smpp_throttled() = "the account exceeds its message rate: lower the gateway's rate";
    smpp_submit_failed() = "the server could not accept the message";
}
