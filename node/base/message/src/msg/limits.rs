//! Hints that state the limits of a value.

use crate::declare::messages;

messages! {
    use_range(min, max) = "use a value from {min} to {max}";
    use_range_or_zero(min, max) = "use a value from {min} to {max}, or 0 for no limit";
    use_range_ms(min, max) = "use {min} to {max} ms";
    use_range_seconds(min, max) = "use {min} to {max} seconds";
    use_range_hours_or_zero(min, max) = "use {min} to {max} hours; 0 turns it off";
    use_range_ten_minutes(min, max) = "use a value from {min} to {max} (ten minutes)";
    use_range_15_minutes(min, max) = "use a value from {min} to {max} (15 minutes)";
    use_range_one_day(min, max) = "use a value from {min} to {max} (one day)";
    use_range_hour_to_year(min, max) = "use a value from {min} (one hour) to {max} (366 days)";
    use_range_bytes(min, max) = "use {min} to {max} bytes";
    use_range_bytes_on_one_line(min, max) = "use {min} to {max} bytes on a single line";
    use_range_characters(min, max) = "use {min} to {max} characters";
    use_range_digits(min, max) = "use {min} to {max} digits";
    use_range_codes(min, max) = "use {min} to {max} codes";
    use_range_messages(min, max) = "use {min} to {max} messages";
    use_at_most(max) = "use at most {max}";
    use_at_most_bytes(max) = "use at most {max} bytes";
    use_at_most_utf8_bytes(max) = "use at most {max} bytes of UTF-8";
    use_at_most_kib(max) = "use at most {max} KiB";
    use_at_least_characters(min) = "use at least {min} characters";
    use_at_least_mib(min) = "use at least {min} MiB";
    use_at_least_one_day() = "use at least one day";
    use_at_most_one_hour() = "use at most one hour";
    use_at_most_seven_days() = "use a duration of more than zero and at most seven days";
    use_digits(count) = "use {count} digits";
    use_hexadecimal_digits(count) = "use {count} hexadecimal digits";
}
