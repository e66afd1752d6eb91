//! The options that make a directory check MS-CHAPv2 by Netlogon.

use std::path::{Path, PathBuf};

use clap::Args;
use quorate_api::{ComputerAccount, Confidential};
use serde_json::{Value, json};
use zeroize::Zeroizing;

use crate::{
    exit::{Done, Failure},
    terminal,
};

#[derive(Debug, Args)]
pub struct NetlogonOptions {
    /// Check MS-CHAPv2 by Netlogon, in the domain with this NetBIOS name, such as CORP; '' turns Netlogon off
    #[arg(long, value_name = "NAME")]
    netlogon_domain: Option<String>,
    /// File with the computer accounts for Netlogon, or - for standard input. It has one line for each node: NODE
    /// COMPUTER PASSWORD. A line without a password keeps the stored one
    #[arg(long, value_name = "FILE")]
    netlogon_accounts: Option<PathBuf>,
    /// TCP port of the controllers' RPC endpoint mapper [default: 135]
    #[arg(long, value_name = "PORT")]
    netlogon_mapper_port: Option<u16>,
}

impl NetlogonOptions {
    /// The value for the API's field `netlogon`, if any option was given.
    pub fn field(self) -> Done<Option<Value>> {
        if self.netlogon_domain.as_deref() == Some("") {
            return Ok(Some(Value::Null));
        }
        let accounts = self.netlogon_accounts.as_deref().map(accounts).transpose()?;
        let mut fields = vec![
            ("domain", json!(self.netlogon_domain)),
            ("accounts", json!(accounts)),
            ("mapper_port", json!(self.netlogon_mapper_port)),
        ];
        fields.retain(|(_, value)| !value.is_null());
        Ok((!fields.is_empty()).then(|| Value::from_iter(fields)))
    }
}

fn accounts(file: &Path) -> Done<Vec<ComputerAccount>> {
    let text = Zeroizing::new(terminal::text_from(file)?);
    let lines = (1..).zip(text.lines().map(str::trim));
    let read = |(number, line): (usize, &str)| {
        let problem = format!("line {number} of the computer accounts is incomplete");
        account(line).ok_or_else(|| Failure::refused(problem).advise("write NODE COMPUTER PASSWORD"))
    };
    lines.filter(|(_, line)| !line.is_empty()).map(read).collect()
}

/// The password is the rest of the line, so it can contain spaces.
fn account(line: &str) -> Option<ComputerAccount> {
    let (node, rest) = line.split_once(char::is_whitespace)?;
    let rest = rest.trim_start();
    let (computer, password) = rest.split_once(char::is_whitespace).unzip();
    Some(ComputerAccount {
        node: node.to_owned(),
        computer: computer.unwrap_or(rest).to_owned(),
        password: password.map(|password| Confidential::new(password.trim_start())),
    })
}
