//! The arguments on the module's line in `/etc/pam.d`.

use std::ffi::CStr;
use std::path::PathBuf;
use std::time::Duration;

use quorate_agent_client::Server;

use crate::limits;

#[derive(Debug)]
pub struct Options {
    /// In the order in which they are tried; at least one.
    pub servers: Vec<Server>,
    pub token: PathBuf,
    pub ca: PathBuf,
    pub prompt: String,
    pub wait: Duration,
}

impl Options {
    pub fn parse(arguments: &[&CStr]) -> Result<Options, String> {
        let mut options = Options {
            servers: Vec::new(),
            token: "/etc/security/quorate.token".into(),
            ca: "/etc/security/quorate-ca.pem".into(),
            prompt: "Password".to_owned(),
            wait: limits::WAIT,
        };
        for argument in arguments.iter().map(|argument| argument.to_string_lossy()) {
            let (name, value) = argument.split_once('=').unwrap_or((&argument, ""));
            // Without the value: it may be a token that was put here by mistake.
            options
                .set(name, value)
                .map_err(|remedy| format!("the argument {name} is invalid; {remedy}"))?;
        }
        match options.servers.is_empty() {
            true => Err("no node is configured; add server=https://HOST".to_owned()),
            false => Ok(options),
        }
    }

    fn set(&mut self, name: &str, value: &str) -> Result<(), &'static str> {
        // The user of sudo chooses the working directory.
        let path = || {
            value
                .starts_with('/')
                .then(|| value.into())
                .ok_or("use an absolute path")
        };
        match name {
            "server" => self
                .servers
                .push(Server::parse(value).ok_or("use https://HOST or https://HOST:PORT")?),
            "token" => self.token = path()?,
            "ca" => self.ca = path()?,
            "prompt" => self.prompt = value.to_owned(),
            "wait" => self.wait = Duration::from_secs(value.parse::<u16>().or(Err("use a number of seconds"))?.into()),
            _ => return Err("use server, token, ca, prompt or wait"),
        }
        Ok(())
    }
}

#[cfg(test)]
mod programs {
    use super::*;

    #[test]
    fn mistakes_are_named() {
        let options = Options::parse(&[c"server=HTTPS://a/", c"server=[::1]:8443"]).unwrap();
        let servers: Vec<_> = options.servers.iter().map(Server::to_string).collect();
        assert_eq!(servers, ["a:443", "[::1]:8443"]);
        for (argument, remedy) in [
            (c"server=http://a", "use https://"),
            (c"ca=ca.pem", "absolute path"),
            (c"wait=2m", "seconds"),
            (c"nullok", "nullok is invalid"),
            (c"wait=5", "no node"),
        ] {
            let said = Options::parse(&[argument]).unwrap_err();
            assert!(said.contains(remedy), "{said}");
        }
    }
}
