//! The only push service that the stage's nodes may contact. They reach it through a proxy.

use quorate_gateways::{Certificates, Server, http_server, push_server};

pub struct PushService {
    pub server: Server,
    pub proxy: Server,
    certificates: Certificates,
}

impl PushService {
    pub fn start() -> Self {
        let certificates = Certificates::new();
        Self {
            server: push_server(&certificates),
            proxy: http_server(&[], None),
            certificates,
        }
    }

    pub fn address(&self) -> String {
        format!("127.0.0.1:{}", self.server.port("port"))
    }

    /// Its section of a node's configuration.
    pub fn section(&self) -> String {
        format!(
            "[web_push]\nservices = ['{}']\nproxy = '127.0.0.1:{}'\nca = '{}'",
            self.address(),
            self.proxy.port("proxy"),
            self.certificates.ca_file().display()
        )
    }
}
