//! Reads the RBA data set of Wiefling et al. (github.com/das-group/rba-dataset), one line at a time.
//!
//! A successful login is honest unless it is marked as an account takeover. A failed login from a known attack address
//! is rated as if the password had been right. That mark is not given to the model, because it is the expected answer.

use std::io::BufRead;

use anyhow::{Context, Result, ensure};
use jiff::{civil::DateTime, tz::TimeZone};
use quorate_core::risk::{AddressInfo, Location};
use quorate_core::{Thresholds, UserId};
use quorate_risk::Login;

use super::evaluation::{Evaluation, Results};

const COLUMNS: [&str; 9] = [
    "Login Timestamp",
    "User ID",
    "IP Address",
    "Country",
    "ASN",
    "User Agent String",
    "Login Successful",
    "Is Attack IP",
    "Is Account Takeover",
];

const TAKEOVERS: &str = "account takeovers";
const ATTACKS: &str = "attempts from attack addresses";

/// How much older than an earlier line a line may be. The data set's times contain some added randomness.
const DISORDER_MS: u64 = 3_600_000;

pub fn evaluate(file: impl BufRead, thresholds: Thresholds) -> Result<Results> {
    let mut lines = file.lines();
    let header = fields(&lines.next().context("the file is empty")??)?;
    let mut positions = [0; COLUMNS.len()];
    for (position, name) in positions.iter_mut().zip(COLUMNS) {
        let found = header.iter().position(|it| it == name);
        *position = found.with_context(|| format!("the column \"{name}\" is missing"))?;
    }
    let (mut results, mut now_ms) = (Results::default(), 0);
    let mut evaluation = Evaluation::new(thresholds, &mut results);
    let mut read = |line: std::io::Result<String>| {
        let row = fields(&line?)?;
        if row == [""] {
            return Ok(());
        }
        ensure!(
            row.len() == header.len(),
            "expected {} fields, found {}",
            header.len(),
            row.len()
        );
        replay(&mut evaluation, positions.map(|at| row[at].trim()), &mut now_ms)
    };
    for (line, number) in lines.zip(2u64..) {
        read(line).with_context(|| format!("line {number}"))?;
    }
    evaluation.finish();
    ensure!(results.honest.logins > 0, "the file has no successful logins");
    Ok(results)
}

fn replay(evaluation: &mut Evaluation<'_>, row: [&str; COLUMNS.len()], now_ms: &mut u64) -> Result<()> {
    let [time, user, address, country, asn, agent, successful, attack, takeover] = row;
    let at_ms = time_ms(time).context("invalid timestamp")?;
    ensure!(at_ms + DISORDER_MS >= *now_ms, "the file must be sorted by time");
    *now_ms = at_ms.max(*now_ms);
    let user = UserId(user.parse::<i64>().context("invalid user ID")?.cast_unsigned());
    let location = Location {
        country: country.parse().ok(),
        asn: asn.parse().ok(),
        regions: None,
    };
    let login = Login {
        user: Some(user),
        address: Some(address.parse()?),
        info: AddressInfo {
            location,
            ..AddressInfo::default()
        },
        browser: Some(quorate_risk::browser(agent, None)),
        now_ms: *now_ms,
        ..Login::default()
    };
    match (flag(successful)?, flag(attack)?, flag(takeover)?) {
        (_, _, true) => evaluation.intrusion(TAKEOVERS, user, &login),
        (true, _, false) => evaluation.honest(user, &login),
        (false, is_attack, false) => {
            if is_attack {
                evaluation.intrusion(ATTACKS, user, &login);
            }
            evaluation.failure(user, &login);
        }
    }
    Ok(())
}

/// Accepts `2020-02-03 12:43:30.772` in UTC, or milliseconds since 1970.
fn time_ms(text: &str) -> Result<u64> {
    let time = match text.parse() {
        Ok(ms) => jiff::Timestamp::from_millisecond(ms)?,
        Err(_) => TimeZone::UTC.to_timestamp(text.parse::<DateTime>()?)?,
    };
    Ok(time.as_millisecond().try_into()?)
}

fn flag(text: &str) -> Result<bool> {
    Ok(text.to_ascii_lowercase().parse()?)
}

/// Splits a line as in RFC 4180, except that a field cannot contain a line break.
fn fields(line: &str) -> Result<Vec<String>> {
    let mut is_quoted = false;
    let parts = line.split(|character| {
        is_quoted ^= character == '"';
        character == ',' && !is_quoted
    });
    let fields = Vec::from_iter(parts.map(|part| {
        let inner = part.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
        inner.unwrap_or(part).replace("\"\"", "\"")
    }));
    ensure!(!is_quoted, "a closing quotation mark is missing");
    Ok(fields)
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEADER: &str = "index,Login Timestamp,User ID,Round-Trip Time [ms],IP Address,Country,Region,City,ASN,\
        User Agent String,Browser Name and Version,OS Name and Version,Device Type,Login Successful,Is Attack IP,\
        Is Account Takeover\n";
    const HOME: &str = "192.0.2.1,NO,-,-,64500";
    const ABROAD: &str = "203.0.113.9,US,-,-,64501";

    fn line(day: u8, place: &str, flags: &str) -> String {
        let browser =
            r#""Mozilla/5.0 (Windows NT 10.0) (KHTML, like ""Gecko"") Chrome/80",Chrome 80,Windows 10,desktop"#;
        format!("0,2020-02-{day:02} 12:43:30.772,-42,,{place},{browser},{flags}\r\n")
    }

    #[test]
    fn intruders_count_once_the_user_is_established_and_teach_nothing() {
        let mut file = HEADER.to_owned() + &line(1, ABROAD, "True,False,True");
        file.extend((1..=20).map(|day| line(day, HOME, "True,False,False")));
        file.extend([ABROAD, ABROAD, ABROAD, HOME].map(|place| line(21, place, "True,False,True")));
        file.extend(["False,True,False", "false,false,false"].map(|flags| line(22, ABROAD, flags)));
        let results = evaluate(file.as_bytes(), Thresholds::default()).unwrap();
        assert_eq!(results.share_of_user(50, None), Some(0.05));
        assert_eq!(results.intruders[TAKEOVERS].share(None), Some(0.75));
        assert_eq!(results.intruders[ATTACKS].logins, 1);
    }

    #[test]
    fn bad_input_is_reported_with_its_line() {
        let good = line(2, HOME, "True,False,False");
        let with = |from, to| format!("{HEADER}{good}{}", good.replace(from, to));
        for (file, expected) in [
            (String::new(), "the file is empty"),
            (HEADER.to_owned(), "the file has no successful logins"),
            (HEADER.replace("ASN", "AS"), "the column \"ASN\" is missing"),
            (with(",desktop", ""), "line 3: expected 16 fields, found 15"),
            (with("80\"", "80"), "line 3: a closing quotation mark"),
            (with("02-02", "02-01"), "line 3: the file must be sorted"),
            (with("02-02", "02-31"), "line 3: invalid timestamp"),
            (with("-42", "alice"), "line 3: invalid user ID"),
            (with("192.", "999."), "line 3: invalid IP address"),
            (with("True", "yes"), "line 3: "),
        ] {
            let error = evaluate(file.as_bytes(), Thresholds::default()).err().unwrap();
            assert!(format!("{error:#}").starts_with(expected), "{error:#}");
        }
    }
}
