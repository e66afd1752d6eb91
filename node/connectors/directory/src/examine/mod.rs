//! The test behind `quorate directory test`: every step of a login, one after another, each with its result, its
//! duration and a message that helps.
//!
//! It opens its own connections, asks every controller whatever its health, and bypasses the bulkhead. Its failures do
//! not count: testing settings must not take a directory out of service. A successful login ends all pauses.

mod client_certificate;
mod groups;
mod mschap;
mod referrals;

use std::{sync::Arc, time::Duration};

use quorate_message::{Message, msg};
use quorate_netlogon::Error as NetlogonError;
use quorate_outbound::{Leaf, LoginResult};
use tokio::time::{Instant, timeout_at};
use zeroize::Zeroizing;

use crate::{
    active_directory,
    attempt::log_in,
    clock,
    connection::{Connection, Query},
    controller::Endpoint,
    directory::{Directory, FindError, check},
    expiry::CertificateExpiry,
    failure::Failure,
    limits::TESTED_ENTRIES,
    person::Person,
    settings::Security,
    transport,
};

/// A step of the test.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub enum Step {
    /// The controller's host name has an address.
    Resolve,
    /// The address accepts a connection.
    Connect,
    /// The connection is encrypted.
    #[strum(serialize = "TLS")]
    Tls,
    /// The server accepts the client certificate, or needs none.
    #[strum(serialize = "client certificate")]
    ClientCertificate,
    /// The service account can log in.
    #[strum(serialize = "service account")]
    ServiceAccount,
    /// The search base exists.
    Base,
    /// A server named in a referral can be searched.
    Referral,
    /// The filter finds the person or, if no name is given, anybody.
    Search,
    /// The person has the configured attributes.
    Attributes,
    /// The person's groups are found.
    Groups,
    /// The password is correct.
    Password,
    /// This node's computer account can open a secure channel.
    #[strum(serialize = "Netlogon")]
    Netlogon,
    /// An MS-CHAPv2 response for the password is accepted.
    #[strum(serialize = "MS-CHAPv2")]
    MsChap,
}

/// Result of a step.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Outcome {
    /// It works.
    Passed,
    /// It works, but the operator should know something about it.
    Warning,
    /// It does not work. Steps that depend on it were not tried.
    Failed,
    /// It was not requested.
    Skipped,
}

/// One step and its result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StepReport {
    /// The controller that was tested.
    pub controller: String,
    /// The step.
    pub step: Step,
    /// Its result.
    pub outcome: Outcome,
    /// How long it took.
    pub took: Duration,
    /// Message for the operator.
    pub says: Message,
}

impl Directory {
    /// Tests every controller up to the login of the service account, and runs the remaining steps on the first one
    /// where that works. If they pass, MS-CHAPv2 is tested on every controller.
    pub async fn examine(
        &self,
        name: Option<&str>,
        password: Option<&Zeroizing<String>>,
        deadline: Instant,
    ) -> Vec<StepReport> {
        let mut reports = Vec::new();
        let mut is_searched = false;
        for endpoint in self.endpoints.all() {
            let mut walk = Walk {
                directory: self,
                controller: endpoint.at.to_string(),
                deadline,
                reports: &mut reports,
            };
            let Some(mut connection) = walk.log_in(endpoint).await else {
                continue;
            };
            if !is_searched {
                is_searched = true;
                endpoint.account.tested(&walk.controller, LoginResult::PassedTest).await;
                self.end_pauses();
                walk.search_steps(&mut connection, endpoint, name, password).await;
            }
            if walk.outcome(Step::Password).is_some_and(|it| it != Outcome::Failed) {
                walk.mschap(endpoint, name.zip(password.map(|it| it.as_str()))).await;
            }
        }
        reports
    }
}

/// The steps on one controller.
struct Walk<'a> {
    directory: &'a Directory,
    controller: String,
    deadline: Instant,
    reports: &'a mut Vec<StepReport>,
}

impl Walk<'_> {
    /// The steps up to a connection on which the service account is logged in.
    async fn log_in(&mut self, endpoint: &Arc<Endpoint>) -> Option<Connection> {
        let begun = Instant::now();
        let addresses = transport::resolve(&endpoint.at, self.deadline).await;
        let addresses = self.noted(Step::Resolve, begun, addresses, |found| {
            let each: Vec<String> = found.iter().map(|address| address.ip().to_string()).collect();
            (Outcome::Passed, msg::host_resolves(&endpoint.at.host, each.join(", ")))
        })?;
        let begun = Instant::now();
        let stream = transport::connect(&addresses, self.deadline).await;
        let stream = self.noted(Step::Connect, begun, stream, |_| open_port(endpoint.at.port))?;
        let begun = Instant::now();
        let (tls, request) = self.directory.endpoints.tls().watched();
        let opened = transport::protect(stream, &endpoint.at, &tls, self.deadline).await;
        let opened = self.unless_rejected(&request, begun, opened)?;
        let opened = self.noted(Step::Tls, begun, opened, |opened| {
            match (&opened.leaf, endpoint.at.security) {
                (Some(leaf), _) => certificate(leaf, &endpoint.at.host),
                (None, Security::Plain) => (Outcome::Warning, msg::connection_not_encrypted()),
                (None, _) => (Outcome::Warning, msg::no_certificate_presented()),
            }
        })?;
        endpoint.presented(opened.leaf.as_ref());
        self.client_certificate(&request);
        let begun = Instant::now();
        let account = self.directory.endpoints.account();
        let logged_in = async {
            let mut connection = Connection::over(opened.stream).await?;
            log_in(&mut connection, account, self.deadline).await?;
            Ok(connection)
        };
        let logged_in = logged_in.await;
        let logged_in = self.unless_rejected(&request, begun, logged_in)?;
        self.noted(Step::ServiceAccount, begun, logged_in, |_| {
            (Outcome::Passed, msg::logged_in_as(&account.name))
        })
    }

    /// The steps that need the service account.
    async fn search_steps(
        &mut self,
        connection: &mut Connection,
        endpoint: &Arc<Endpoint>,
        name: Option<&str>,
        password: Option<&Zeroizing<String>>,
    ) {
        if self.base(connection).await.is_none() {
            return;
        }
        self.referrals(connection, endpoint).await;
        let Some(name) = name else {
            self.anybody(connection, endpoint).await;
            return;
        };
        let Some(person) = self.person(endpoint, name).await else {
            return;
        };
        self.attributes(&person);
        self.groups(&person);
        self.password(endpoint, name, password, &person).await;
    }

    async fn base(&mut self, connection: &mut Connection) -> Option<()> {
        let base = &self.directory.settings.base;
        let begun = Instant::now();
        let found = connection.search(Query::entry(base, &["1.1"]), self.deadline).await;
        let found = found.and_then(|found| match found.entries.is_empty() {
            false => Ok(()),
            true => Err(Failure::NoBase {
                base: base.clone(),
                matched: base.clone(),
            }),
        });
        if let Err(failure @ (Failure::NoBase { .. } | Failure::Referred(_))) = &found
            && let Some(other) = self.naming_context(connection).await
            && !other.eq_ignore_ascii_case(base)
        {
            let says = msg::with_advice(advice(failure), msg::base_found(other));
            self.note(Step::Base, Outcome::Failed, begun.elapsed(), says);
            return None;
        }
        self.noted(Step::Base, begun, found, |()| (Outcome::Passed, msg::base_exists(base)))
    }

    /// The base that the server itself names (RFC 4512 §5.1).
    async fn naming_context(&self, connection: &mut Connection) -> Option<String> {
        let names = ["defaultNamingContext", "namingContexts"];
        let found = connection.search(Query::entry("", &names), self.deadline).await.ok()?;
        let root = found.entries.first()?;
        names.iter().find_map(|name| root.text(name)).map(str::to_owned)
    }

    /// Whether the filter finds anybody at all.
    async fn anybody(&mut self, connection: &mut Connection, endpoint: &Arc<Endpoint>) {
        let settings = &self.directory.settings;
        let filter = settings.filter_for_all();
        let begun = Instant::now();
        let wanted = settings.wanted();
        let query = Query::subtree(&settings.base, &filter, &wanted, TESTED_ENTRIES);
        let found = connection.search(query, self.deadline).await;
        let found = self.noted(Step::Search, begun, found, |found| match found.entries.first() {
            Some(first) => (Outcome::Passed, msg::filter_finds_users(&first.dn)),
            None => {
                let problem = msg::filter_finds_no_one(&filter, &settings.base);
                (
                    Outcome::Warning,
                    msg::with_advice(problem, msg::check_filters_and_base()),
                )
            }
        });
        let entries = found.as_ref().map_or(&[][..], |found| &found.entries[..]);
        let missing = entries
            .iter()
            .find_map(|entry| settings.person(entry, clock::now_s())?.missing_permission());
        match missing {
            Some(says) => self.note(Step::Attributes, Outcome::Failed, Duration::ZERO, says),
            None => self.skip(Step::Attributes, msg::step_needs_user_name()),
        }
        match found
            .as_ref()
            .and_then(|it| it.entries.first()?.text(&settings.attributes.name))
        {
            Some(name) => self.any_groups(connection, endpoint, name).await,
            None => self.skip(Step::Groups, msg::step_needs_user_name()),
        }
        self.skip(Step::Password, msg::step_needs_user_name());
    }

    /// Searches as a login does, including groups.
    async fn person(&mut self, endpoint: &Arc<Endpoint>, name: &str) -> Option<Person> {
        let settings = &self.directory.settings;
        let begun = Instant::now();
        let attempt = self.directory.endpoints.test_attempt(endpoint, self.deadline);
        let found = timeout_at(self.deadline, self.directory.find_at(attempt, name)).await;
        let took = begun.elapsed();
        let found = found.unwrap_or(Err(Failure::TimedOut(took)));
        let says = match found {
            Err(failure @ Failure::Groups(_)) => {
                self.note(Step::Groups, Outcome::Failed, took, advice(&failure));
                return None;
            }
            Err(failure) => advice(&failure),
            Ok(Ok(person)) => {
                self.note(Step::Search, Outcome::Passed, took, msg::user_found(name, &person.dn));
                return Some(person);
            }
            Ok(Err(FindError::NotFound)) => msg::with_advice(
                msg::filter_finds_no_one(settings.filter_for(name), &settings.base),
                msg::check_name_base_and_filter(),
            ),
            Ok(Err(FindError::Ambiguous)) => msg::with_advice(
                msg::filter_finds_several(settings.filter_for(name)),
                msg::make_filter_specific(),
            ),
            Ok(Err(FindError::NoName { dn, attribute })) => msg::entry_lacks_attribute(dn, attribute),
            Ok(Err(FindError::Unavailable(why))) => why.message(),
        };
        self.note(Step::Search, Outcome::Failed, took, says);
        None
    }

    fn attributes(&mut self, person: &Person) {
        if let Some(says) = person.missing_permission() {
            return self.note(Step::Attributes, Outcome::Failed, Duration::ZERO, says);
        }
        let wanted = &self.directory.settings.attributes;
        let both = [
            (&wanted.unique_id, &person.unique_id),
            (&wanted.display_name, &person.display_name),
            (&wanted.mail, &person.mail),
            (&wanted.mobile, &person.mobile),
            (&wanted.phone, &person.phone),
            (&wanted.language, &person.language),
            (&wanted.manager, &person.manager),
        ];
        let missing = both.iter().filter(|(_, has)| has.is_none());
        let missing = Vec::from_iter(missing.filter_map(|(name, _)| name.as_deref()));
        let denial = person.state.denials().chain(person.service_state.denials()).next();
        let account = denial.map_or_else(msg::account_enabled, crate::Denied::message);
        let (outcome, says) = match (&missing[..], denial) {
            ([], None) => (Outcome::Passed, msg::attributes_present()),
            ([], _) => (Outcome::Warning, msg::with_advice(msg::attributes_present(), account)),
            (missing, _) => {
                let missing = msg::attributes_missing(&person.dn, missing.join(", "));
                (Outcome::Warning, msg::with_advice(missing, account))
            }
        };
        self.note(Step::Attributes, outcome, Duration::ZERO, says);
    }

    fn groups(&mut self, person: &Person) {
        let (outcome, says) = match (&self.directory.settings.groups, &person.groups[..]) {
            (None, _) => (Outcome::Skipped, msg::groups_not_configured()),
            (Some(_), []) => (
                Outcome::Warning,
                msg::with_advice(msg::no_groups_found(), msg::check_group_settings()),
            ),
            (Some(_), groups) => {
                let names: Vec<&str> = groups.iter().take(20).map(|group| group.cn.as_str()).collect();
                let more = if groups.len() > names.len() { ", …" } else { "" };
                let says = msg::groups_found(groups.len(), names.join(", ") + more);
                match person.groups_are_cut {
                    true => (Outcome::Warning, msg::with_advice(says, msg::groups_incomplete())),
                    false => (Outcome::Passed, says),
                }
            }
        };
        self.note(Step::Groups, outcome, Duration::ZERO, says);
    }

    async fn password(
        &mut self,
        endpoint: &Arc<Endpoint>,
        name: &str,
        password: Option<&Zeroizing<String>>,
        person: &Person,
    ) {
        let Some(password) = password else {
            return self.skip(Step::Password, msg::step_needs_password());
        };
        let begun = Instant::now();
        let attempt = self.directory.endpoints.test_attempt(endpoint, self.deadline);
        let judged = async {
            match check(name, password) {
                Ok(()) => self.directory.authenticate_at(attempt, name, password).await,
                Err(denied) => Ok(Err(denied)),
            }
        };
        let (outcome, says) = match timeout_at(self.deadline, judged).await {
            Ok(Ok(Ok(_))) => (Outcome::Passed, msg::password_correct(&person.dn)),
            Ok(Ok(Err(denied))) => (Outcome::Failed, denied.message()),
            Ok(Err(failure)) => (Outcome::Failed, advice(&failure)),
            Err(_) => (Outcome::Failed, advice(&Failure::TimedOut(begun.elapsed()))),
        };
        self.note(Step::Password, outcome, begun.elapsed(), says);
    }

    /// Records the result of a step, and returns the value if the step succeeded.
    fn noted<T>(
        &mut self,
        step: Step,
        begun: Instant,
        done: Result<T, Failure>,
        passed: impl FnOnce(&T) -> (Outcome, Message),
    ) -> Option<T> {
        let took = begun.elapsed();
        match done {
            Ok(done) => {
                let (outcome, says) = passed(&done);
                self.note(step, outcome, took, says);
                Some(done)
            }
            Err(failure) => {
                self.note(step, Outcome::Failed, took, advice(&failure));
                None
            }
        }
    }

    /// The result of a step on this or an earlier controller.
    fn outcome(&self, step: Step) -> Option<Outcome> {
        self.reports.iter().find(|it| it.step == step).map(|it| it.outcome)
    }

    fn skip(&mut self, step: Step, why: Message) {
        self.note(step, Outcome::Skipped, Duration::ZERO, why);
    }

    fn note(&mut self, step: Step, outcome: Outcome, took: Duration, says: Message) {
        let controller = self.controller.clone();
        self.reports.push(StepReport {
            controller,
            step,
            outcome,
            took,
            says,
        });
    }
}

/// What the test says about a controller's certificate.
fn certificate(leaf: &Leaf, host: &str) -> (Outcome, Message) {
    let expiry = CertificateExpiry::of(leaf);
    let outcome = if expiry.is_near() {
        Outcome::Warning
    } else {
        Outcome::Passed
    };
    (
        outcome,
        msg::with_advice(msg::certificate_presented(leaf.message()), expiry.message(host)),
    )
}

/// The failure, with advice on what to do about it.
fn advice(failure: &Failure) -> Message {
    let what_to_do = match failure {
        Failure::NotFoundSoFar(cause) => return advice(cause),
        Failure::Elsewhere { server, cause } => return msg::referred_server_failed(server, advice(cause)),
        Failure::Groups(cause) if matches!(**cause, Failure::TimedOut(_) | Failure::Busy { .. }) => {
            msg::speed_up_group_search()
        }
        Failure::Groups(_) => msg::check_group_settings(),
        Failure::Resolve { .. } => msg::check_name_servers(),
        Failure::Connect { .. } => msg::check_port_and_firewall(),
        Failure::TimedOut(_) => msg::controller_may_be_down(),
        Failure::Certificate(refused) if refused.why == msg::certificate_issuer_unknown() => msg::configure_issuer(),
        Failure::Certificate(refused) if refused.why.code() == Some("certificate_for_other_host") => {
            match refused.leaf.names.is_empty() {
                true => msg::add_certificate_name(),
                false => msg::use_certificate_name(),
            }
        }
        Failure::Certificate(_) => msg::renew_or_pin_certificate(),
        Failure::Tls { .. } => msg::port_may_lack_tls(),
        Failure::StartTls { .. } => msg::try_ldaps(),
        Failure::ServiceAccount { answer, .. } => match active_directory::denied(&answer.text) {
            Some(denied) => return msg::with_detail(failure.message(), denied.message()),
            None => msg::check_service_account(),
        },
        Failure::Netlogon(error) => match **error {
            NetlogonError::Account(_) => msg::check_computer_account(),
            NetlogonError::BindRefused | NetlogonError::Logon(_) => msg::check_netbios_domain(),
            NetlogonError::NtlmBlocked => msg::netlogon_refuses_mschap(),
            _ => return failure.message(),
        },
        Failure::NoBase { .. } => msg::check_base_and_access(),
        Failure::Refused { answer, .. } if [8, 13].contains(&answer.code) => msg::controller_requires_encryption(),
        _ => return failure.message(),
    };
    msg::with_advice(failure.message(), what_to_do)
}

fn open_port(port: u16) -> (Outcome, Message) {
    match active_directory::CATALOG_PORTS.contains(&port) {
        true => (Outcome::Warning, msg::port_is_global_catalog(port)),
        false => (Outcome::Passed, msg::port_is_open(port)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_ports_of_the_global_catalog_get_a_warning() {
        let warns = [389, 636, 3268, 3269].map(|port| matches!(open_port(port).0, Outcome::Warning));
        assert_eq!(warns, [false, false, true, true]);
    }
}
