//! Thousands of users for load tests: `u000001`, `u000002`, … with one TOTP token each.
//!
//! `users.csv` is written first and is authoritative: users that the cluster does not have yet are imported from it,
//! existing ones are left as they are. All users share one password, which is hashed once: at 30 ms of CPU time each, a
//! million hashes would take eight hours.

use std::{
    fs::File,
    io::{BufRead, BufReader},
};

use data_encoding::{BASE32_NOPAD, HEXLOWER};
use quorate_api::{Argon2idHash, Confidential, CreateToken, ImportRow, ImportedToken, ImportedUser};
use quorate_cli::{
    api::Api,
    exit::{Done, Failure, OrFail},
    output::say_aside,
};
use quorate_import::OutgoingRow;
use quorate_import::formats::{Format, Report};
use quorate_member::random;
use quorate_message::counted;
use quorate_seal::{HashMemory, PasswordVerifier};

use super::plan::{Home, Plan, private_file};
use crate::cli::limits;

const HEADER: &str = "username,password,seed_base32";

/// Creates users until there are `wanted`. If an earlier start created more, they stay.
pub async fn create(api: &Api, home: &Home, plan: &mut Plan, wanted: u32) -> Done {
    if wanted <= plan.crowd {
        return Ok(());
    }
    let rows = rows(home, plan, wanted)?;
    let users = counted(wanted - plan.crowd, "user");
    let progress = format!("importing {users} with the same password and its precomputed hash");
    say_aside(&progress);
    let hash = hash(&plan.password);
    for chunk in rows[plan.crowd as usize..].chunks(limits::CROWD_PER_IMPORT) {
        let sent: Vec<OutgoingRow> = chunk.iter().flat_map(|row| user_and_token(row, &hash)).collect();
        let mut report = Report {
            format: Format::UsersCsv,
            notes: Vec::new(),
            rows: Vec::new(),
        };
        let made = quorate_import::send(api, &sent, &mut report, false).await?;
        if made.left_out > 0 {
            let why = made.first_left_out.first().map_or("", |row| &row.why);
            return Err(Failure::failed(format!("could not import all users and tokens: {why}")));
        }
        plan.crowd += u32::try_from(chunk.len()).expect("invariant: a chunk is at most CROWD_PER_IMPORT");
        home.remember(plan)?;
    }
    Ok(())
}

/// Anyone who sees one of these hashes can tell that all users have the same password.
fn hash(password: &str) -> Argon2idHash {
    let verifier = PasswordVerifier::compute(password.as_bytes(), random(), &mut HashMemory::new());
    let parts = verifier.parts().expect("invariant: a verifier of our own has parts");
    Argon2idHash {
        memory_kib: parts.memory_kib,
        passes: parts.passes,
        lanes: parts.lanes,
        salt: Confidential::new(HEXLOWER.encode(&parts.salt)),
        hash: Confidential::new(HEXLOWER.encode(&parts.hash[..])),
    }
}

/// The name and seed of a user.
struct Row {
    name: String,
    seed_base32: String,
}

fn user_and_token(row: &Row, hash: &Argon2idHash) -> [OutgoingRow; 2] {
    let user = ImportedUser {
        name: row.name.clone(),
        password_hash: Some(hash.clone()),
        ..ImportedUser::default()
    };
    let token = ImportedToken {
        owner: Some(row.name.clone()),
        token: CreateToken {
            secret_base32: Some(Confidential::from(row.seed_base32.as_str())),
            ..CreateToken::default()
        },
        ..ImportedToken::default()
    };
    // These rows come from no file, so no report refers to them.
    [ImportRow::User(user), ImportRow::Token(token)].map(|row| OutgoingRow { row, from: 0 })
}

/// Exactly `wanted` rows: those already in the file, and new ones, which are added to it.
fn rows(home: &Home, plan: &Plan, wanted: u32) -> Done<Vec<Row>> {
    let file = home.users_file();
    let cannot = |e: std::io::Error| Failure::system(format!("cannot use {}", file.display()), e);
    let mut rows = read(home, plan.crowd)?;
    while rows.len() < wanted as usize {
        let name = format!("u{:06}", rows.len() + 1);
        rows.push(Row {
            name,
            seed_base32: BASE32_NOPAD.encode(&random::<20>()),
        });
    }
    let mut text = format!("{HEADER}\n");
    for row in &rows {
        text += &format!("{},{},{}\n", row.name, plan.password, row.seed_base32);
    }
    let new = home.path().join("users.csv.new");
    private_file(&new, text.as_bytes()).map_err(cannot)?;
    std::fs::rename(new, &file).map_err(cannot)?;
    Ok(rows)
}

fn read(home: &Home, at_least: u32) -> Done<Vec<Row>> {
    let broken = || {
        let message = format!("{} was modified or is incomplete", home.users_file().display());
        Failure::failed(message).advise("to start over: --fresh")
    };
    let Ok(file) = File::open(home.users_file()) else {
        return match at_least {
            0 => Ok(Vec::new()),
            _ => Err(broken()),
        };
    };
    let mut rows = Vec::new();
    for line in BufReader::new(file).lines().skip(1) {
        let line = line.or_fail("cannot read users.csv")?;
        let mut cells = line.split(',');
        let (Some(name), Some(_), Some(seed)) = (cells.next(), cells.next(), cells.next()) else {
            return Err(broken());
        };
        rows.push(Row {
            name: name.to_owned(),
            seed_base32: seed.to_owned(),
        });
    }
    match rows.len() >= at_least as usize {
        true => Ok(rows),
        false => Err(broken()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seeds_stay_when_users_are_added() {
        let dir = tempfile::tempdir().expect("temporary directory");
        let home = Home::open(Some(dir.path().to_owned()), false).expect("opens");
        let plan = home.plan().expect("plans");
        let few = rows(&home, &plan, 2).expect("writes");
        let few = Vec::from_iter(few.into_iter().map(|row| row.seed_base32));
        let more = rows(&home, &plan, 5).expect("writes");
        assert_eq!(more.len(), 5);
        assert_eq!(few, [more[0].seed_base32.clone(), more[1].seed_base32.clone()]);
        let text = std::fs::read_to_string(home.users_file()).expect("is there");
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!((lines[0], lines.len()), (HEADER, 6));
        assert!(lines[5].starts_with(&format!("u000005,{},", plan.password)));
    }
}
