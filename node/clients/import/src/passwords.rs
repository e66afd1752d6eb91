//! Checks the passwords of an import before anything is sent.

use quorate_api::endpoints;
use quorate_core::PasswordRules;
use quorate_credentials::{BrokenRule, broken_rules, fold_name};
use quorate_message::msg;

use crate::formats::{Import, ImportedPassword, ImportedUser};
use crate::{Destination, rows};

/// The password rules of the cluster.
///
/// # Errors
/// No node answers.
pub async fn password_rules<D: Destination>(api: &D) -> Result<PasswordRules, D::Error> {
    let rules = api.call(endpoints::SHOW_POLICY, &[], None).await?.passwords;
    Ok(PasswordRules {
        min_chars: rules.min_chars,
        upper: rules.upper,
        lower: rules.lower,
        digit: rules.digit,
        special: rules.special,
        not_the_name: rules.not_the_name,
        not_common: rules.not_common,
        history: rules.history,
        max_age_days: Some(rules.max_age_days).filter(|days| *days > 0),
        passphrase_chars: Some(rules.passphrase_chars).filter(|chars| *chars > 0),
    })
}

/// Marks every row as invalid whose password breaks a rule, and removes its user. The check for the user's name in the
/// password uses the name as it is written; a node, which knows the site's domains, checks again.
pub fn judge(import: &mut Import, rules: &PasswordRules) {
    let mut rows = import.user_rows.iter();
    let (mut kept, report) = (Vec::new(), &mut import.report);
    import.users.retain(|user| {
        let row = rows.next().copied().unwrap_or_default();
        let Some(problems) = broken_by(user, rules)
            .into_iter()
            .map(BrokenRule::problem)
            .reduce(msg::listed)
        else {
            kept.push(row);
            return true;
        };
        rows::make_wrong(report, row, "password", problems);
        false
    });
    import.user_rows = kept;
}

fn broken_by(user: &ImportedUser, rules: &PasswordRules) -> Vec<BrokenRule> {
    match (&user.password, fold_name(&user.name.to_string())) {
        (Some(ImportedPassword::Clear(password)), Ok(name)) => broken_rules(rules, &name, password),
        // Invalid names are refused by the node.
        (_, _) => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use crate::formats::Outcome;

    use super::*;

    #[test]
    fn a_row_whose_password_breaks_a_rule_is_wrong_and_says_which() {
        let file = b"name,password\nalice,Correct 9 horse\nbob,bob\ncarol,\n";
        let mut import = crate::formats::read(file, &crate::formats::Options::default()).expect("a CSV of users");
        judge(&mut import, &PasswordRules::default());
        let names: Vec<String> = import.users.iter().map(|user| user.name.to_string()).collect();
        assert_eq!(names, ["alice", "carol"]);
        assert_eq!(import.user_rows, [1, 3]);
        let wrong: Vec<(String, String)> = import
            .report
            .wrong()
            .map(|row| match &row.outcome {
                Outcome::Wrong { sentence, .. } => (row.subject.clone(), sentence.to_string()),
                _ => unreachable!("a row that is wrong"),
            })
            .collect();
        assert_eq!(wrong.len(), 1);
        assert_eq!(wrong[0].0, "bob");
        assert!(
            wrong[0].1.contains("is too short") && wrong[0].1.contains("has no digit"),
            "{wrong:?}"
        );
    }
}
