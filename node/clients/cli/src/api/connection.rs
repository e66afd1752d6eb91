//! The options that select a node, and the connection to it.

use std::path::{Path, PathBuf};

use clap::Args;
use quorate_address::url::{UrlParts, legacy_server, web};
use quorate_outbound::{Authorities, BoxStream, ConnectTimeout, Tls, TlsError, Trust, authority, read_pem, resolve};
use tokio::{net::UnixStream, time::Instant};
use zeroize::Zeroizing;

use super::Api;
use crate::{
    Context,
    exit::{Done, Exit, Failure, OrFail},
    limits,
};

/// Which node to connect to. The default is the node on this machine, over its admin socket.
#[derive(Debug, Clone, Default, Args)]
#[command(next_help_heading = "Connection")]
pub struct Connection {
    /// Admin socket of a node on this machine [default: `api.socket` in the configuration file]
    #[arg(
        long,
        global = true,
        value_name = "PATH",
        env = "QUORATE_SOCKET",
        conflicts_with = "server"
    )]
    pub socket: Option<PathBuf>,
    /// Connect to this node over TLS instead of the admin socket: `https://HOST` or `https://HOST:PORT`
    #[arg(long, global = true, value_name = "URL", env = "QUORATE_SERVER")]
    pub server: Option<String>,
    /// API token for --server (see `quorate api-token create`). Prefer the environment variable, because other users of
    /// this machine can see command-line arguments
    #[arg(
        long,
        global = true,
        value_name = "TOKEN",
        env = "QUORATE_API_TOKEN",
        hide_env_values = true
    )]
    pub api_token: Option<String>,
    /// PEM file with the CA certificate that signed the server's certificate (ca.pem from `quorate init`)
    #[arg(long, global = true, value_name = "FILE", env = "QUORATE_CA_FILE")]
    pub ca_file: Option<PathBuf>,
}

#[derive(Clone)]
pub(super) enum Target {
    Socket(PathBuf),
    Tls {
        host: String,
        port: u16,
        /// `None` for endpoints that need no API token.
        bearer: Option<Zeroizing<String>>,
        tls: Tls,
    },
}

impl Connection {
    /// The API that these options select.
    ///
    /// # Errors
    /// The options conflict, or the CA file cannot be read.
    pub fn api(&self, context: &Context) -> Done<Api> {
        let target = match (&self.server, &self.socket) {
            (Some(url), _) => self.over_tls(url, Some(self.bearer()?))?,
            (None, Some(socket)) => Target::Socket(socket.clone()),
            (None, None) => Target::Socket(context.local.socket(context)?),
        };
        Ok(Api::new(target, context.format))
    }

    /// Like [`Connection::api`], for endpoints that need no API token.
    ///
    /// # Errors
    /// As [`Connection::api`].
    pub fn public_api(&self, context: &Context) -> Done<Api> {
        match &self.server {
            Some(url) => Ok(Api::new(self.over_tls(url, None)?, context.format)),
            None => self.api(context),
        }
    }

    fn bearer(&self) -> Done<Zeroizing<String>> {
        let token = self.api_token.clone().ok_or_else(|| {
            Failure::new(Exit::NotAllowed, "--server needs an API token")
                .advise("create one on a node: quorate api-token create NAME --role ROLE")
                .advise("then: export QUORATE_API_TOKEN=…")
        })?;
        Ok(Zeroizing::new(token))
    }

    fn over_tls(&self, url: &str, bearer: Option<Zeroizing<String>>) -> Done<Target> {
        let (host, port) = host_and_port(url)?;
        let tls = tls(self.ca_file.as_deref())?;
        Ok(Target::Tls {
            host,
            port,
            bearer,
            tls,
        })
    }
}

impl Target {
    pub(super) async fn open(&self) -> Done<BoxStream> {
        match self {
            Target::Socket(socket) => match UnixStream::connect(socket).await {
                Ok(stream) => Ok(Box::new(stream)),
                Err(e) => Err(no_socket(socket, &e)),
            },
            Target::Tls { host, port, tls, .. } => {
                let unreachable = |why: String| unreachable(&authority(host, *port), &why);
                let addresses = resolve(host, *port).await.map_err(|e| unreachable(e.to_string()))?;
                let patience = ConnectTimeout::Until(Instant::now() + limits::CONNECT_TIMEOUT);
                let stream = quorate_outbound::connect(&addresses, patience).await;
                let stream = stream.map_err(|e| unreachable(e.to_string()))?;
                let stream = tls.connect(stream, host).await;
                Ok(Box::new(stream.map_err(|e| untrusted(host, &e))?))
            }
        }
    }
}

fn no_socket(socket: &Path, error: &std::io::Error) -> Failure {
    let path = socket.display();
    match error.kind() {
        std::io::ErrorKind::PermissionDenied => {
            Failure::new(Exit::NotAllowed, format!("only root may use the admin socket {path}"))
                .advise("use sudo, or --server with an API token")
        }
        std::io::ErrorKind::NotFound | std::io::ErrorKind::ConnectionRefused => Failure::new(
            Exit::Unavailable,
            format!("no node is running on this machine: nothing listens on {path}"),
        )
        .advise("start it: systemctl start quorate (or: quorate run)")
        .advise("to use another node, pass --socket PATH or --server https://HOST"),
        _ => unreachable(&path.to_string(), &error.to_string()),
    }
}

fn unreachable(target: &str, why: &str) -> Failure {
    Failure::new(Exit::Unavailable, format!("cannot reach {target}: {why}"))
}

fn untrusted(host: &str, error: &TlsError) -> Failure {
    let message = format!("the TLS connection to {host} failed: {error}");
    Failure::new(Exit::Unavailable, message)
        .advise("if the cluster issued the certificate, pass its ca.pem with --ca-file")
}

/// Trusts the CAs in a file, or those of the system, for a node whose certificate was issued by one of them.
fn tls(ca_file: Option<&Path>) -> Done<Tls> {
    let authorities = match ca_file {
        None => Authorities::system().map_err(|none| Failure::failed(none.to_string()))?,
        Some(file) => {
            let pem = read_pem(file).or_fail(format!("cannot read {}", file.display()))?;
            let unusable = |e| Failure::failed(format!("{} {e}", file.display()));
            Authorities::from_pem(&pem).map_err(unusable)?
        }
    };
    Ok(Tls::new(Trust::Authorities(authorities)).for_http())
}

/// Parses `https://HOST[:PORT][/]`, or a bare `HOST[:PORT]`.
fn host_and_port(url: &str) -> Done<(String, u16)> {
    let bad = |why: &str| {
        Failure::refused(format!("--server \"{url}\" {why}"))
            .advise("use https://HOST or https://HOST:PORT, such as https://[2001:db8::1]:8443")
    };
    let repaired = legacy_server(&web(url));
    match UrlParts::parse(&repaired) {
        Ok(url) if url.scheme == "http" => Err(bad("is not encrypted and would expose the API token")),
        Ok(url) if url.scheme == "https" && url.is_bare_server() => Ok((url.host.to_owned(), url.port.unwrap_or(443))),
        _ => Err(bad("has no valid host and port")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn servers_are_written_in_several_ways() {
        let ok = |url: &str| host_and_port(url).expect("valid");
        assert_eq!(ok("https://mfa.example.org"), ("mfa.example.org".into(), 443));
        assert_eq!(ok("https://10.0.0.1:8443/"), ("10.0.0.1".into(), 8443));
        assert_eq!(ok("https://[2001:db8::1]:8443"), ("2001:db8::1".into(), 8443));
        assert_eq!(ok("[2001:db8::1]"), ("2001:db8::1".into(), 443));
        assert!(host_and_port("http://mfa.example.org").is_err());
        assert_eq!(ok("HTTPS://mfa.example.org/"), ("mfa.example.org".into(), 443));
        assert!(host_and_port("HTTP://mfa.example.org").is_err());
        assert_eq!(ok("https://2001:db8::1/"), ("2001:db8::1".into(), 443));
        assert_eq!(ok("https://[192.0.2.1]:+8443"), ("192.0.2.1".into(), 8443));
        assert!(host_and_port("https://[192.0.2.1]8").is_err());
        assert!(host_and_port("https://").is_err());
        assert!(host_and_port("https://mfa:port").is_err());
    }
}
