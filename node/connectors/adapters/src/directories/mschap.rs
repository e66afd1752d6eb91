//! Reads the settings for MS-CHAPv2. The computer accounts of all nodes are checked, but only this node's is kept.

use quorate_api::{ComputerAccount, DirectoryConnection, DirectoryKind, DirectoryNetlogon};
use quorate_chap::NtHash;
use quorate_directory::MsChap;
use quorate_message::{FieldError, Message, msg};
use quorate_netlogon::{Account, MAPPER_PORT, is_netbios_name};

/// Whether a directory checks MS-CHAPv2.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MsChapSupport {
    Off,
    On,
    /// It uses Netlogon, but this node has no computer account.
    NotOnThisNode,
}

pub(super) fn read(
    connection: &DirectoryConnection,
    node: &str,
    problems: &mut Vec<FieldError>,
) -> (MsChapSupport, Option<MsChap>) {
    let Some(netlogon) = &connection.netlogon else {
        return match connection.nt_hash_attribute.clone() {
            Some(attribute) => (MsChapSupport::On, Some(MsChap::NtHash { attribute })),
            None => (MsChapSupport::Off, None),
        };
    };
    check(connection, netlogon, |is_valid, field, problem| {
        problems.extend((!is_valid).then(|| FieldError::new(format!("settings.netlogon{field}"), problem, None)));
    });
    let Some(own) = netlogon.accounts.iter().find(|it| it.node.eq_ignore_ascii_case(node)) else {
        return (MsChapSupport::NotOnThisNode, None);
    };
    let account = Account {
        domain: netlogon.domain.clone(),
        computer: own.computer.clone(),
        password: NtHash::of(password(own)),
    };
    let mapper_port = netlogon.mapper_port.unwrap_or(MAPPER_PORT);
    (MsChapSupport::On, Some(MsChap::Netlogon { account, mapper_port }))
}

fn check(connection: &DirectoryConnection, netlogon: &DirectoryNetlogon, mut require: impl FnMut(bool, &str, Message)) {
    let DirectoryNetlogon {
        domain,
        accounts,
        mapper_port,
    } = netlogon;
    let is_active_directory = connection.kind == DirectoryKind::ActiveDirectory;
    require(is_active_directory, "", msg::needs_active_directory());
    let is_alone = connection.nt_hash_attribute.is_none();
    require(is_alone, "", msg::cannot_be_combined("nt_hash_attribute"));
    require(is_netbios_name(domain), ".domain", msg::is_not_a_netbios_name());
    require(*mapper_port != Some(0), ".mapper_port", msg::is_zero());
    require(!accounts.is_empty(), ".accounts", msg::is_empty());
    for (place, account) in accounts.iter().enumerate() {
        let ComputerAccount { node, computer, .. } = account;
        let earlier = || accounts[..place].iter();
        let is_new_node = !earlier().any(|it| it.node.eq_ignore_ascii_case(node));
        let is_new_computer = !earlier().any(|it| it.computer.eq_ignore_ascii_case(computer));
        for (is_valid, field, problem) in [
            (!node.is_empty(), "node", msg::is_empty()),
            (is_new_node, "node", msg::is_listed_twice()),
            (is_netbios_name(computer), "computer", msg::is_not_a_netbios_name()),
            (is_new_computer, "computer", msg::is_listed_twice()),
            (!password(account).is_empty(), "password", msg::is_missing()),
        ] {
            require(is_valid, &format!(".accounts[{place}].{field}"), problem);
        }
    }
}

fn password(account: &ComputerAccount) -> &str {
    account.password.as_ref().map_or("", |password| password.expose())
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::directories::settings::read;

    fn wrong_fields(controller: &str, mut settings: Value) -> String {
        settings["controllers"] = json!([controller]);
        for field in ["base", "account", "account_password"] {
            settings[field] = "o=a".into();
        }
        let problems = read(settings.to_string().as_bytes(), "office", "a.test", "n1").err();
        let fields = problems.iter().flatten().map(|it| it.field.replace("settings.", ""));
        Vec::from_iter(fields).join(" ")
    }

    #[test]
    fn an_nt_hash_needs_tls_and_is_no_user_attribute() {
        let mut settings = json!({"nt_hash_attribute": "ipaNTHash"});
        assert_eq!(wrong_fields("starttls://a.test", settings.clone()), "");
        assert_eq!(wrong_fields("plain://a.test", settings.clone()), "nt_hash_attribute");
        settings["attributes"] = json!({"extra": {"hash": "ipanthash"}});
        assert_eq!(wrong_fields("ldaps://a.test", settings), "nt_hash_attribute");
    }

    #[test]
    fn the_accounts_of_other_nodes_are_checked_too() {
        let accounts = json!([{"node": "n2", "computer": "Q", "password": "p"}, {"node": "N2", "computer": "Q"}]);
        let settings = json!({"netlogon": {"domain": "corp.example.org", "accounts": accounts}});
        assert_eq!(
            wrong_fields("ldaps://a.test", settings).replace("netlogon.", ""),
            "netlogon domain accounts[1].node accounts[1].computer accounts[1].password"
        );
    }
}
