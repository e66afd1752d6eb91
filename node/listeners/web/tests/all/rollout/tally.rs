//! The test's own record of what it did, and its comparison with the evidence. A row is its cells, joined by commas.

use std::collections::BTreeMap;

use quorate_message::utc;
use serde_json::Value;

use super::employee::{Employee, Outcome};
use super::{early_on, time_of};

const GRACE: &str = "Grace period before enrolment";
const TAR_BLOCK_BYTES: usize = 512;

#[derive(Default)]
pub struct Tally {
    pub actions: Vec<String>,
    pub changes: Vec<String>,
    by_client: Shares,
    by_group: Shares,
    without_mfa: Vec<String>,
    missed_deadlines: Vec<String>,
}

/// By name: how many there are, and how many of them have a second factor.
#[derive(Default)]
struct Shares(BTreeMap<&'static str, (u64, u64)>);

/// The files of an export, by name.
pub struct Evidence<'a>(BTreeMap<&'a str, &'a str>);

impl Tally {
    pub fn add_login(&mut self, day: u64, employee: &Employee, client: &'static str, outcome: Outcome) {
        match outcome {
            Outcome::Rejected => return,
            Outcome::AskedToEnrol => return self.missed_deadlines.push(employee.name.clone()),
            Outcome::PasswordOnly => {
                let row = format!("{},{},{client},{GRACE}", utc(time_of(day)), employee.name);
                self.without_mfa.push(row);
            }
            Outcome::Mfa => {}
        }
        self.by_client.add(["(all clients)", client], outcome == Outcome::Mfa);
        self.by_group
            .add(["(all users)", employee.group], outcome == Outcome::Mfa);
    }

    pub fn check_missed_deadlines(&self, audited_users: &[Value]) {
        let mut audited = Vec::from_iter(audited_users.iter().map(|it| it.as_str().unwrap()));
        let mut expected = self.missed_deadlines.clone();
        audited.sort_unstable();
        expected.sort_unstable();
        assert_eq!(audited, expected);
    }
}

impl Shares {
    fn add(&mut self, names: [&'static str; 2], has_factor: bool) {
        for name in names {
            let (all, with_factor) = self.0.entry(name).or_default();
            *all += 1;
            *with_factor += u64::from(has_factor);
        }
    }

    fn rows(&self) -> Vec<String> {
        let shares = self.0.iter();
        Vec::from_iter(shares.map(|(name, (all, part))| format!("{name},{all},{part},{}", 100 * part / all)))
    }
}

impl<'a> Evidence<'a> {
    pub fn read(mut tar: &'a str) -> Self {
        let mut files = BTreeMap::new();
        while !tar.starts_with('\0') {
            let (header, rest) = tar.split_at(TAR_BLOCK_BYTES);
            let (_, name) = header[..100].trim_end_matches('\0').split_once('/').unwrap();
            let size = usize::from_str_radix(&header[124..135], 8).unwrap();
            files.insert(name, &rest[..size]);
            tar = &rest[size.next_multiple_of(TAR_BLOCK_BYTES)..];
        }
        Self(files)
    }

    pub fn check_period(&self, tally: &Tally) {
        let page = self.0["report.html"];
        for sentence in ["All audit records of the period were read.", "The hash chain is intact"] {
            assert!(page.contains(sentence), "{sentence} is not in {page}");
        }
        let clients = self.rows("period-coverage-by-client.csv", "Client,Total,MFA,MFA %");
        assert_eq!(clients, tally.by_client.rows());
        let groups = self.rows("period-coverage-by-group.csv", "Group,Total,MFA,MFA %");
        assert_eq!(groups, tally.by_group.rows());
        let reasons = self.rows("period-reasons.csv", "Class,Reason,Logins");
        assert_eq!(reasons, [format!("Single factor,{GRACE},{}", tally.without_mfa.len())]);
        let logins = self.rows("period-logins-without-mfa.csv", "Time (UTC),User,Client,Reason");
        assert_eq!(logins, tally.without_mfa);

        let columns = "Time (UTC),Actor,Action,Target";
        assert_eq!(self.rows("period-configuration-changes.csv", columns), tally.changes);
        assert_eq!(self.rows("period-staff-actions.csv", columns), tally.actions);
    }

    pub fn check_today(&self, employees: &[Employee], day: u64, exemptions: &[(&str, u64)]) {
        let (mut enrolled, mut missing) = (Shares::default(), Vec::new());
        for employee in employees.iter().filter(|it| !it.has_ended(day)) {
            enrolled.add(["(all users)", employee.group], employee.seed.is_some());
            missing.extend(employee.seed.is_none().then_some(employee.name.as_str()));
        }
        let groups = self.rows("today-enrolment-by-group.csv", "Group,Users,Enrolled,Enrolled %");
        assert_eq!(groups, enrolled.rows());
        assert_eq!(self.rows("today-users-not-enrolled.csv", "User"), missing);

        let mut privileged = self.rows("today-privileged-users.csv", "Name,Role");
        privileged.sort_unstable();
        assert_eq!(privileged, ["test admin,admin", "test auditor,auditor"]);

        let mut listed = self.rows("today-exemptions.csv", "Kind,Name,Exemption,Details");
        // These are the defaults.
        listed.retain(|row| !row.starts_with("Policy,") && !row.contains("Trusted browsers"));
        let expected = exemptions
            .iter()
            .map(|(what, date)| format!("{what},until {}", utc(early_on(*date))));
        assert_eq!(listed, Vec::from_iter(expected));
    }

    /// These columns of each row of a CSV file.
    fn rows(&self, file: &str, columns: &str) -> Vec<String> {
        let lines = self.0[file].trim_start_matches('\u{feff}').split_terminator("\r\n");
        let mut rows = lines.map(|line| Vec::from_iter(line[1..line.len() - 1].split("\",\"")));
        let heading = rows.next().unwrap();
        let place = |column: &str| heading.iter().position(|it| *it == column).expect(column);
        let places = Vec::from_iter(columns.split(',').map(place));
        Vec::from_iter(rows.map(|row| Vec::from_iter(places.iter().map(|place| row[*place])).join(",")))
    }
}
