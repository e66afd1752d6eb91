//! What the administrator, the node, the users and the auditor do in a day.

use std::mem::take;
use std::sync::Arc;

use quorate_api::Confidential;
use quorate_app::limits::{REMINDER_PAUSE, REMINDERS_PER_ROUND};
use quorate_core::Role;
use quorate_core::limits::DAY_MS;
use quorate_message::{utc, utc_minute};
use serde_json::{Value, json};

use super::directory::Office;
use super::employee::{Employee, Habit, Outcome};
use super::tally::{Evidence, Tally};
use super::{EMPLOYEES, IDLE_DAYS, early_on, time_of};
use crate::support::{Node, column};

/// The name of the administrator's API token.
const ADMIN: &str = "test admin";

pub struct Company {
    pub employees: Vec<Employee>,
    node: Node,
    admin: Confidential,
    auditor: Confidential,
    gateway: Confidential,
    day: u64,
    /// Since the last export.
    tally: Tally,
}

impl Company {
    /// Everyone logs in with a password. The portal requires an invitation.
    pub async fn found() -> Self {
        let employees = Vec::from_iter((0..EMPLOYEES).map(Employee::new));
        let node = Node::new(Arc::new(Office::of(&employees)), |_| ());
        node.finalize_upgrade().await;
        let ldap =
            json!({"controllers": ["ldaps://a.test"], "base": "o=a", "account": "cn=a", "account_password": "x"});
        let invited = json!({"name": "invited", "factors": [["password"], ["totp"]], "enrolment": "registration_code"});
        for (path, object) in [
            (
                "directories",
                json!({"name": "office", "domain": "example.org", "settings": ldap}),
            ),
            (
                "gateways",
                json!({"name": "mail", "channels": ["email"], "settings": {"kind": "console"}}),
            ),
            ("applications", invited),
            (
                "portals",
                json!({"name": "door", "url": "https://door.test", "application": "invited"}),
            ),
            ("applications", json!({"name": "vpn", "factors": [["password"]]})),
            ("clients", json!({"name": "gateway", "api": true, "application": "vpn"})),
        ] {
            node.post(path, object).await;
        }
        node.patch("policy", json!({"idle_limit_ms": IDLE_DAYS * DAY_MS})).await;
        let gateway = node
            .post("api-tokens", json!({"name": "gateway", "client": "gateway"}))
            .await;
        Self {
            employees,
            admin: node.bearer_of(Role::Admin).await,
            auditor: node.bearer_of(Role::Auditor).await,
            gateway: Confidential::new(gateway["bearer"].as_str().unwrap()),
            node,
            day: 0,
            tally: Tally::default(),
        }
    }

    pub async fn start_day(&mut self, day: u64) {
        self.day = day;
        self.node.run_until(time_of(day));
        self.node.post("directories/office/sync", json!({})).await;
    }

    /// Makes the change to the application that gives this group this date.
    pub async fn set_deadline(&mut self, group: &str, date: u64, change: Value) {
        self.administer("PATCH", "applications/vpn", change).await;
        let row = format!("{},{ADMIN},change_application,vpn", self.now());
        self.tally.changes.push(row);
        for employee in self.employees.iter_mut().filter(|it| it.group == group) {
            employee.deadline = Some(date);
        }
    }

    pub async fn extend(&mut self, number: usize, date: u64) {
        let path = format!("users/{}", self.employees[number].name);
        self.administer("PATCH", &path, json!({"enrol_by_ms": early_on(date)}))
            .await;
        self.expect_action(ADMIN, "set_local", number);
        self.employees[number].deadline = Some(date);
    }

    pub async fn set_end_date(&mut self, number: usize, date: u64) {
        let path = format!("users/{}", self.employees[number].name);
        self.administer("PATCH", &path, json!({"ends_ms": early_on(date)}))
            .await;
        self.expect_action(ADMIN, "set_end_date", number);
        self.employees[number].end = Some(date);
    }

    pub fn expect_action(&mut self, actor: &str, action: &str, number: usize) {
        let row = format!("{},{actor},{action},{}", self.now(), self.employees[number].name);
        self.tally.actions.push(row);
    }

    /// Starts the leader's jobs, and gives them enough virtual time to email everyone.
    pub async fn run_jobs(&self) {
        let administrator = &self.node.administrator;
        let rounds = (EMPLOYEES / REMINDERS_PER_ROUND) as u32;
        tokio::time::pause();
        let jobs = [
            tokio::spawn(administrator.bulk.clone().send_on_schedule()),
            tokio::spawn(administrator.users.clone().end_accounts()),
            tokio::spawn(administrator.users.clone().send_notices()),
        ];
        tokio::time::sleep(REMINDER_PAUSE * rounds).await;
        for job in jobs {
            job.abort();
            assert!(job.await.unwrap_err().is_cancelled());
        }
        tokio::time::resume();
    }

    pub fn read_emails(&mut self) {
        let emails = take(&mut *self.node.gateways.accepted.lock());
        for email in emails {
            let recipient = self.employees.iter_mut().find(|it| it.address() == *email.address);
            recipient.unwrap().read(&email, self.day);
        }
    }

    /// An alert about accounts names them. After one about a deadline, the administrator lists the unreachable users.
    pub async fn read_alerts(&mut self) {
        for (_, text) in self.node.administrator.users.upcoming_ends() {
            let text = text.to_string();
            for employee in self.employees.iter_mut().filter(|it| text.contains(&it.name)) {
                employee.alerts.insert(self.day);
            }
        }
        for (_, text) in self.node.administrator.bulk.deadline_alerts().await.unwrap() {
            let listed = self.administer("GET", "rollout/users?unreachable=true", None).await;
            let (text, listed) = (text.to_string(), column(&listed["items"], "user"));
            let (mut users, mut unreachable) = (0, 0);
            let is_meant = |date: u64| text.contains(&format!("{} UTC", utc_minute(early_on(date))));
            let missing = self.employees.iter_mut().filter(|it| it.seed.is_none());
            for employee in missing.filter(|it| it.deadline.is_some_and(is_meant)) {
                users += 1;
                unreachable += usize::from(!employee.is_reachable());
                if listed.contains(&json!(employee.name)) {
                    employee.alerts.insert(self.day);
                }
            }
            let counts = format!("(users: {users}; unreachable by email: {unreachable})");
            assert!(text.ends_with(&counts), "day {}: {text}, not {counts}", self.day);
        }
    }

    pub async fn work(&mut self) {
        for number in 0..EMPLOYEES {
            let employee = &mut self.employees[number];
            if employee.logs_in_on(self.day) {
                let outcome = employee.log_in(&self.node, &self.gateway, self.day).await;
                self.tally.add_login(self.day, employee, "gateway", outcome);
            }
            if employee.wants_to_enrol() {
                self.enrol(number).await;
            }
        }
    }

    /// Compares the evidence from `first_day` until today with the tally. Each exemption has the day on which it ends.
    pub async fn check_evidence(&mut self, first_day: u64, exemptions: &[(&str, u64)]) {
        let (since_ms, until_ms) = (time_of(first_day), time_of(self.day) + 1);
        self.node.run_until(until_ms);
        let tally = take(&mut self.tally);
        let get = async |path: String| {
            let answer = self.node.with_token(&self.auditor, "GET", &path, None).await;
            assert_eq!(answer.status, 200, "{path}: {}", answer.body);
            answer.body
        };
        let tar = get(format!("audit/evidence?since_ms={since_ms}&until_ms={until_ms}")).await;
        let evidence = Evidence::read(tar.as_str().unwrap());
        evidence.check_period(&tally);
        evidence.check_today(&self.employees, self.day, exemptions);
        let missed = get(format!("audit?kind=deadline_missed&since_ms={since_ms}&limit=200")).await;
        tally.check_missed_deadlines(&column(&missed["items"], "user"));
    }

    async fn enrol(&mut self, number: usize) {
        if self.employees[number].habit == Habit::HasNoAddress {
            let audience = json!({"users": [self.employees[number].name]});
            let invited = self.administer("POST", "invitations", audience).await;
            let code = invited["items"][0]["code"].as_str().unwrap();
            self.employees[number].invitations.push(code.to_owned());
            self.expect_action(ADMIN, "create_invitation", number);
        }
        let employee = &mut self.employees[number];
        employee.enrol(&self.node, self.day).await;
        // The invitation counts as a factor.
        self.tally.add_login(self.day, employee, "door", Outcome::Mfa);
    }

    async fn administer(&self, method: &str, path: &str, body: impl Into<Option<Value>>) -> Value {
        let answer = self.node.with_token(&self.admin, method, path, body).await;
        assert!(answer.status.is_success(), "{method} {path}: {}", answer.body);
        answer.body
    }

    fn now(&self) -> String {
        utc(time_of(self.day))
    }
}
