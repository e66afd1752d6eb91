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

    /// The cluster's Web Push settings for this service.
    pub fn settings(&self) -> serde_json::Value {
        serde_json::json!({
            "services": [self.address()],
            "proxy": format!("127.0.0.1:{}", self.proxy.port("proxy")),
            "ca_pem": self.certificates.ca_pem,
        })
    }
}
