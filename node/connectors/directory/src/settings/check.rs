//! Checks of the settings that need no connection.

use std::{collections::HashSet, fmt};

use quorate_address::{dn, limits::DN_BYTES};
use quorate_message::{FieldError, Message, msg};
use quorate_outbound::{Authorities, Unusable, is_server_name};

use super::{Controller, Groups, MsChap, Settings, Timeouts, Trust};
use crate::{filter, limits};

impl Settings {
    /// Checks whether a directory can be created from these settings.
    ///
    /// # Errors
    /// Every invalid field.
    pub fn check(&self) -> Result<(), Vec<FieldError>> {
        let mut problems = Problems::default();
        problems.text("name", &self.name, 64);
        problems.text("domain", &self.domain, 255);
        self.check_controllers(&mut problems);
        self.check_trust(&mut problems);
        self.check_client_certificate(&mut problems);
        problems.text("account.name", &self.account.name, DN_BYTES);
        problems.text("account.password", &self.account.password, limits::PASSWORD_BYTES_MAX);
        problems.dn("base", &self.base);
        self.check_filters(&mut problems);
        for (what, name) in self.attributes.named() {
            problems.attribute(&format!("attributes.{what}"), name);
        }
        let is_not_mail = |name: &&String| Some(*name) != self.attributes.mail.as_ref();
        for name in self.login_attributes.iter().filter(is_not_mail) {
            problems.attribute("attributes", name);
        }
        if let Some(groups) = &self.groups {
            check_groups(groups, &mut problems);
        }
        self.check_nt_hash(&mut problems);
        self.check_numbers(&mut problems);
        match problems.0.is_empty() {
            true => Ok(()),
            false => Err(problems.0),
        }
    }

    fn check_controllers(&self, problems: &mut Problems) {
        problems.range("controllers", self.controllers.len(), 1, limits::CONTROLLERS_MAX);
        let mut seen = HashSet::new();
        for (at, controller) in self.controllers.iter().enumerate() {
            check_host(controller, &format!("controllers[{at}].host"), problems);
            problems.range(&format!("controllers[{at}].port"), controller.port, 1, u16::MAX);
            if !seen.insert((controller.host.to_ascii_lowercase(), controller.port)) {
                problems.add(&format!("controllers[{at}]"), msg::is_listed_twice());
            }
        }
    }

    fn check_trust(&self, problems: &mut Problems) {
        match &self.trust {
            Trust::System => {}
            Trust::Authority(pem) => {
                if let Err(unusable) = Authorities::from_pem(pem.as_bytes()) {
                    problems.add("trust", unusable.message());
                }
            }
            Trust::Pinned(pins) => {
                if pins.is_empty() {
                    problems.add("trust", msg::is_empty());
                }
            }
        }
    }

    fn check_client_certificate(&self, problems: &mut Problems) {
        let Some(certificate) = &self.client_certificate else {
            return;
        };
        let (chain, key) = ("client_certificate_pem", "client_key_pem");
        match certificate.identity() {
            Ok(_) => {}
            Err(Unusable::Key(_)) if certificate.key_pem.is_empty() => problems.add(key, msg::is_missing()),
            Err(Unusable::Key(_)) => problems.add(key, msg::has_no_unencrypted_key()),
            Err(Unusable::Pair(why)) => problems.add(key, msg::does_not_fit_client_certificate(why)),
            Err(_) if certificate.chain_pem.is_empty() => problems.add(chain, msg::is_missing()),
            Err(unusable) => problems.add(chain, unusable.message()),
        }
        // The chain is shown to anyone who may read the settings.
        if certificate.chain_pem.contains("PRIVATE KEY") {
            problems.add(chain, msg::must_not_contain_key());
        }
        if !self.controllers.iter().all(|one| one.security.is_private()) {
            problems.add(chain, msg::needs_encryption());
        }
    }

    fn check_filters(&self, problems: &mut Problems) {
        problems.filter("user_filter", &self.user_filter);
        if !self.user_filter.contains(filter::NAME) {
            problems.add("user_filter", msg::must_contain_login_name(filter::NAME));
        }
        if let Some(member) = &self.member_filter {
            problems.plain_filter("member_filter", member);
        }
    }

    /// An NT hash is as good as the password, so it must neither travel in clear nor be stored with a user.
    fn check_nt_hash(&self, problems: &mut Problems) {
        let Some(MsChap::NtHash { attribute }) = &self.mschap else {
            return;
        };
        let field = "nt_hash_attribute";
        problems.attribute(field, attribute);
        if !self.controllers.iter().all(|one| one.security.is_private()) {
            problems.add(field, msg::needs_encryption());
        }
        if self
            .attributes
            .named()
            .any(|(_, name)| name.eq_ignore_ascii_case(attribute))
        {
            problems.add(field, msg::is_read_as_user_attribute());
        }
    }

    fn check_numbers(&self, problems: &mut Problems) {
        let (least, most) = (limits::TIMEOUT_MIN.as_millis(), limits::TIMEOUT_MAX.as_millis());
        let Timeouts { connect, operation } = self.timeouts;
        problems.range("timeouts.connect_ms", connect.as_millis(), least, most);
        problems.range("timeouts.operation_ms", operation.as_millis(), least, most);
        problems.range("width", self.width, 1, limits::WIDTH_MAX);
    }
}

fn check_host(controller: &Controller, field: &str, problems: &mut Problems) {
    problems.text(field, &controller.host, 253);
    if !controller.host.is_empty() && !is_server_name(&controller.host) {
        problems.add(field, msg::has_invalid_characters());
    }
}

fn check_groups(groups: &Groups, problems: &mut Problems) {
    if let Some(base) = &groups.base {
        problems.dn("groups.base", base);
    }
    problems.plain_filter("groups.filter", &groups.filter);
    problems.attribute("groups.member_attribute", &groups.member_attribute);
    let most = limits::GROUP_CACHE_AGE_MAX.as_secs();
    problems.range("groups.remember_secs", groups.remember.as_secs(), 0, most);
}

/// The problems found so far.
#[derive(Default)]
struct Problems(Vec<FieldError>);

impl Problems {
    fn add(&mut self, field: &str, problem: Message) {
        self.0.push(FieldError::new(field, problem, None));
    }

    fn text(&mut self, field: &str, value: &str, most: usize) {
        if value.trim().is_empty() {
            self.add(field, msg::is_empty());
        } else if value.len() > most {
            self.add(field, msg::is_longer_than(most));
        } else if value.chars().any(char::is_control) {
            self.add(field, msg::has_invalid_characters());
        }
    }

    fn range<T: PartialOrd + fmt::Display>(&mut self, field: &str, value: T, least: T, most: T) {
        if value < least || value > most {
            self.add(field, msg::must_be_in_range(least, most));
        }
    }

    fn dn(&mut self, field: &str, value: &str) {
        if value.trim().is_empty() {
            self.add(field, msg::is_empty());
        } else if value.len() > DN_BYTES {
            self.add(field, msg::is_longer_than(DN_BYTES));
        } else if !dn::is_valid(value) {
            self.add(field, msg::is_not_a_dn());
        }
    }

    fn attribute(&mut self, field: &str, value: &str) {
        if !dn::is_attribute(value) {
            self.add(field, msg::is_not_an_attribute_name());
        }
    }

    fn filter(&mut self, field: &str, value: &str) {
        if let Err(fault) = filter::check(value) {
            self.add(field, msg::is_not_a_filter(fault));
        }
    }

    fn plain_filter(&mut self, field: &str, value: &str) {
        self.filter(field, value);
        if value.contains(filter::NAME) {
            self.add(field, msg::must_not_contain_login_name(filter::NAME));
        }
    }
}
