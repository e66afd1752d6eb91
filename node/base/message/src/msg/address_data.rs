//! Address sources and their data.

use crate::declare::messages;

messages! {
    use_absolute_path() = "use an absolute path, such as /var/lib/GeoIP/city.mmdb";
    provide_address_data() = "provide a URL, a file, or the entries of a list";
    is_only_for_lists() = "applies only to address lists";
    use_address_entry() = "use a value such as 192.0.2.1, 192.0.2.0/24 or AS64500";
    address_data_unreadable(reason) = "The file cannot be read: {reason}.";
    address_data_not_downloaded(reason) = "The download failed: {reason}.";
    address_data_too_large(max) = "The data is larger than {max} MiB.";
    address_data_too_many_entries(max) = "The file has more than {max} entries.";
    address_data_damaged() = "The file is damaged or incomplete.";
    address_data_is_archive() = "Unpack this archive, or save this workbook as CSV.";
    address_data_has_no_locations() = "The file is not a complete location database in the MMDB format.";
    address_data_has_no_asns() = "The file is not a complete ASN database in the MMDB or CSV format.";
    address_data_is_no_list() = "The file is not a list with an address, network or AS number on each line.";
    address_data_invalid_json(line) = "The file is not valid JSON at line {line}.";
    address_data_json_has_no_entries() =
        "The JSON file has no valid addresses, networks or AS numbers, or mostly invalid ones.";
    address_data_json_is_no_list() = "The JSON file has a single address and no list. It may be an error message.";
    address_data_database_lacks_countries() = "This MMDB database has no country codes in a known layout.";
    address_data_database_lacks_asns() = "This MMDB database has no AS numbers in a known layout.";
    address_data_lists_everything() = "The list covers most of the internet. Look for an entry such as 0.0.0.0/0 or ::/0.";
    address_data_lines_ignored(count, line) = "Invalid lines were ignored: {count}, starting at line {line}.";
    address_data_not_saved(reason) = "The data is in use, but cannot be saved on this node: {reason}.";
    address_data_not_copied() = "The data could not be copied from another node.";
    alert_address_source_missing(name) =
        "this node has no data for the address source {name}, so it is not rating any login Safe";
    alert_address_source_stale(name, time) = "the address source {name} has not been refreshed since {time}";
}
