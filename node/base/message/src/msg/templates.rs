//! Message templates, and the placeholders in requests to gateways.

use crate::declare::messages;

messages! {
    unknown_placeholder_at(line, column, placeholder) =
        "line {line}, column {column}: unknown placeholder {placeholder}";
    unknown_filter_at(line, column, placeholder) =
        "line {line}, column {column}: {placeholder} has an unknown filter; use xml, json or url";
    unclosed_placeholder_at(line, column, opening, escape) =
        "line {line}, column {column}: {opening} is not closed; write {escape} for a literal brace";
    template_too_long(max) = "longer than {max} bytes";
    too_many_placeholders(max) = "more than {max} placeholders";
    use_template_placeholders(placeholders) = "use {placeholders} or <%TOKEN%>";
    has_no_templates() = "has no message templates";
    add_template_first() = "add a message template first, or use a language that has one";
    use_language_with_templates() = "use a language that has message templates";
    is_only_for_email() = "is allowed only for email";
    has_no_code(placeholders) = "does not contain the code: add {placeholders} or <%TOKEN%>";
    reads_code_as_number(placeholder) =
        "reads the code aloud as one number: use {placeholder} to have it read digit by digit";
    needs_too_many_sms(count, max) = "needs {count} messages; the limit is {max}";
    may_need_too_many_sms(count, max) = "needs {count} messages with the longest names; the limit is {max}";
    needs_several_sms(count) = "needs {count} messages, each charged separately";
    needs_several_unicode_sms(count, character) =
        "needs {count} messages, each charged separately: {character} is not in the GSM alphabet, so only 70 \
         characters fit into a message";
    has_unusable_template(reason) = "has no usable template: {reason}";
}
