//! Five weeks at a company of 200 directory users: a pilot, two waves, stragglers, a contractor and a leaver.
//!
//! The jobs, the logins, the audit log and the export are real; the directory, the mail server and the clock are not.
//! The test works out by itself who may log in on which day, and what the evidence must say.

mod company;
mod directory;
mod employee;
mod tally;

use quorate_core::limits::DAY_MS;
use serde_json::json;

use self::company::Company;
use crate::support::NOW_MS;

const EMPLOYEES: usize = 200;
const IDLE_DAYS: u64 = 28;

/// Enrols on the first day and then leaves, but stays in the directory.
const LEAVER: usize = 19;
/// Gets more time than the rest of the wave, and still does not enrol.
const EXTENDED: usize = 23;
const CONTRACTOR: usize = 39;

#[tokio::test]
async fn no_one_is_locked_out_unwarned_and_the_evidence_matches_what_happened() {
    let mut company = Company::found().await;
    let pilot = json!({"group": "pilot", "until_ms": early_on(10)});
    let sales = json!({"group": "sales", "until_ms": early_on(21)});
    let leaver_ends = 1 + IDLE_DAYS + 1;
    company.employees[LEAVER].absence = 2..leaver_ends;
    company.employees[LEAVER].end = Some(leaver_ends);

    for day in 1..=35 {
        company.start_day(day).await;
        match day {
            1 => {
                let start = json!({
                    "factors": [["password"], ["totp"]], "waves": [pilot], "others_wait": true, "rollout_emails": true,
                });
                company.set_deadline("pilot", 10, start).await;
            }
            11 => {
                company
                    .set_deadline("sales", 21, json!({"waves": [pilot, sales]}))
                    .await
            }
            12 => company.set_end_date(CONTRACTOR, 24).await,
            15 => {
                company
                    .set_deadline("works", 28, json!({"passthru_until_ms": early_on(28)}))
                    .await
            }
            20 => company.extend(EXTENDED, 31).await,
            24 => company.expect_action("uid 0", "disable_ended_user", CONTRACTOR),
            _ if day == leaver_ends => company.expect_action("uid 0", "disable_idle_user", LEAVER),
            _ => {}
        }
        company.run_jobs().await;
        company.read_emails();
        company.read_alerts().await;
        company.work().await;
        if day == 25 {
            let grace = ("Application,vpn,Grace period before enrolment", 28);
            let extension = ("User,u023@example.org,Own enrolment deadline", 31);
            company.check_evidence(1, &[grace, extension]).await;
        }
    }
    company.check_evidence(26, &[]).await;

    // Ten stragglers of each of four kinds, the contractor and the leaver. Two of those kinds then enrolled.
    let employees = &company.employees;
    assert_eq!(employees.iter().filter(|it| it.was_locked_out).count(), 42);
    assert_eq!(employees.iter().filter(|it| it.seed.is_some()).count(), 180);
}

/// When everything on this day happens.
fn time_of(day: u64) -> u64 {
    NOW_MS + day * DAY_MS
}

/// A date that has just passed on this day.
fn early_on(day: u64) -> u64 {
    time_of(day) - DAY_MS / 4
}

/// The first day on which this date has passed.
fn day_of(at_ms: u64) -> u64 {
    (at_ms - NOW_MS).div_ceil(DAY_MS)
}
