//! Requests that the API cannot read or does not allow, and lists with several pages.

use crate::declare::messages;

messages! {
    path_not_utf8() = "The path is not valid UTF-8.";
    body_too_large(max) = "The request body must not be larger than {max} bytes.";
    body_incomplete() = "The request body is incomplete.";
    body_required() = "A JSON body is required.";
    body_not_json(line, column) = "The request body is not valid JSON: line {line}, column {column}.";
    see_api_documentation() = "see the API documentation for the parameters";
    is_not_a_revision() = "is not a revision";
    send_etag() = "send the ETag of the object, such as \"42\"";
    permission_missing(permission) = "This requires the permission {permission}.";
    not_found(kind) = "There is no such {kind}.";
    not_found_by_name(kind, name) = "There is no {kind} `{name}`.";
    is_not_a_cursor() = "is not a position in this list";
    use_next_of_previous_page() = "use the value of `next` from the previous page";
    send_as_received() = "send the value exactly as you received it";
    temporarily_unavailable() = "The service is temporarily unavailable. Try again in a minute.";
    unknown_body_field(name) = "unknown field `{name}`";
    missing_body_field(name) = "missing field `{name}`";
    duplicate_body_field(name) = "duplicate field `{name}`";
    unknown_body_variant(value) = "unknown variant `{value}`";
    expected_in_body(expected) = "expected {expected}";
}
