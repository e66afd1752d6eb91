//! Limits of portals, of the texts and appearance of pages, and of the settings of the cluster.

use super::COMMAND_BYTES;

/// Tries of a proof of work. With fewer, finding one costs hardly more than checking it; with more, a phone takes
/// minutes.
pub const CAPTCHA_EFFORT: std::ops::RangeInclusive<u32> = 100..=20_000;

/// Portals, and their profiles of each kind. Every request is compared with all portals, and each syslog profile
/// follows the whole audit.
pub const PORTALS: usize = 64;

/// Areas that a geographic profile allows, or denies: all countries, and as many networks.
pub const AREAS: usize = 512;

/// The CAs of a syslog profile: a few certificates as PEM.
pub const SYSLOG_CA_BYTES: usize = 16 * 1024;

/// The sealed URL of a webhook. Web servers commonly reject longer ones.
pub const WEBHOOK_URL_BYTES: usize = 4_096;

/// Public addresses of the console: one for each node, and those of balancers.
pub const CONSOLE_URLS: usize = 16;

/// The length of a host name (RFC 1035, section 2.3.4).
pub const HOST_BYTES: usize = 253;

/// Return addresses of a client: one for each site that shares its sign-in.
pub const RETURN_URLS: usize = 32;

/// The length of a return address. It travels inside other addresses, which servers cut off at 8 KiB.
pub const RETURN_URL_BYTES: usize = 512;

/// The name in the head of every page has to fit beside the menu of a phone.
pub const BRAND_BYTES: usize = 64;

/// A logo travels in one command, and is in every snapshot.
pub const LOGO_BYTES: usize = COMMAND_BYTES / 2;

/// The languages that pages are translated into.
pub const PAGE_LANGUAGES: [&str; 6] = ["en", "de", "fr", "it", "es", "tr"];

/// Bytes of a language tag: RFC 5646 section 4.4.1 recommends room for 35.
pub const LANGUAGE_BYTES: usize = 35;

/// Hours between scheduled backups. Backups that are more than a year apart are hardly useful.
pub const BACKUP_HOURS: u32 = 8_760;

/// Scheduled backups that a node keeps. More would make their directory hard to survey.
pub const BACKUPS_KEPT: u32 = 1_000;

/// HTTPS names, push services or preferred sites. Let's Encrypt puts this many names into a certificate.
pub const NAMES_PER_SETTING: usize = 100;
