//! The cluster's certificate authority, and the certificates of its nodes.

use serde::{Deserialize, Serialize};

/// The CAs that the cluster trusts, each named by the SHA-256 of its certificate in hexadecimal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AuthorityStatus {
    /// The CA that signs.
    pub signing: String,
    /// The CA that is trusted too. Absent unless a rotation is in progress.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub also_trusted: Option<String>,
    /// Their certificates in PEM, for clients of HTTPS.
    pub ca_pem: String,
    pub nodes: Vec<NodeCertificate>,
}

/// The certificate of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct NodeCertificate {
    pub id: u64,
    pub name: String,
    /// The CAs that the node trusts, the issuer of its certificate first. Empty if it does not answer.
    pub trusts: Vec<String>,
    /// In ms since 1970. Absent if the node does not answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_ms: Option<u64>,
}

/// Finishes a rotation of the CA.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct FinishAuthority {
    /// Do not wait for nodes that are down. Each then needs a certificate by hand.
    #[serde(default)]
    pub force: bool,
}

/// Asks for a certificate for a member that cannot renew its own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CertifyNode {
    /// The output of `quorate certificate request` on that node.
    pub request: String,
}

/// A member's new certificate. It contains no secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct CertifiedNode {
    pub node: u64,
    /// The input of `quorate certificate install` on that node.
    pub certificates: String,
}
