//! The console, portals and their profiles.

use crate::declare::messages;

messages! {
    use_origin() = "use https://HOST or https://HOST:PORT, without a path";
    use_portal_url() = "use https://NAME or https://NAME:PORT, with a DNS name and without a path";
    host_name_in_use() = "has a host name that is already in use";
    use_own_host_name() = "the console and every portal need different host names";
    is_not_a_supported_image() = "is not a supported image";
    use_image_format() = "use PNG, JPEG or WebP";
    is_not_offered() = "is not offered";
    choose_offered_language() = "choose one of the offered languages";
    is_too_light() = "is too light to read";
    choose_darker_colour() = "choose a darker colour";
    allow_or_deny() = "either allow it or deny it";
    allow_some_area() = "allow a country, a region or a network, or all others";
    is_not_an_area() = "is not a country, region or network";
    use_area() = "use a value such as DE, GB, US-CA or 192.0.2.0/24";
    use_syslog_address() = "use HOST:PORT, such as logs.example.org:6514";
    use_host_and_port() = "use HOST:PORT";
    provide_server_ca() = "provide the certificate of the CA that signed the server's certificate";
    is_only_for_tls() = "applies only to TLS";
    provide_pem_certificates() = "provide certificates in PEM format, without a private key";
    has_directory_without_resets() = "contains a directory that does not allow password resets";
    allow_resets_in_directory(directory) =
        "turn on \"Allow password resets\" (reset_passwords) for {directory}, which needs TLS to all of its servers";
    choose_directory_or_local_users() = "choose a directory, or allow local users";
    does_not_serve_channel() = "does not support this channel";
}
