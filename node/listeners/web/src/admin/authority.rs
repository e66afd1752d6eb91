//! The cluster's certificate authority.

use data_encoding::HEXLOWER;
use quorate_api::{AuthorityStatus, CertifiedNode, CertifyNode, FinishAuthority, NodeCertificate, Nothing};
use quorate_app::{AdminError, certificate_fingerprint, trusted_pem};

use crate::call::{Answer, Call, Reply};
use crate::site::Site;

pub(crate) async fn show(call: Call<Nothing>) -> Answer<AuthorityStatus> {
    status(&call.site).await
}

pub(crate) async fn rotate(call: Call<Nothing>) -> Answer<AuthorityStatus> {
    let (cluster, certifier) = (&call.site.administrator.cluster, &*call.site.certifier);
    cluster.rotate_authority(call.actor, certifier).await?;
    status(&call.site).await
}

pub(crate) async fn finish(call: Call<FinishAuthority>) -> Answer<AuthorityStatus> {
    let (cluster, certifier) = (&call.site.administrator.cluster, &*call.site.certifier);
    cluster.finish_authority(call.actor, certifier, call.body.force).await?;
    status(&call.site).await
}

pub(crate) async fn certify(call: Call<CertifyNode>) -> Answer<CertifiedNode> {
    let (cluster, certifier) = (&call.site.administrator.cluster, &*call.site.certifier);
    let (node, certificates) = cluster.certify_node(call.actor, certifier, &call.body.request).await?;
    Ok(Reply::plain(CertifiedNode {
        node: node.0,
        certificates,
    }))
}

async fn status(site: &Site) -> Answer<AuthorityStatus> {
    let holdings = site.certifier.holdings().await;
    let state = site.replica.state();
    let cluster = state.cluster().ok_or(AdminError::NoQuorum)?;
    let nodes = state.nodes().map(|node| {
        let held = holdings.get(&node.id);
        let trusts = held.into_iter().flat_map(|held| &held.authorities);
        NodeCertificate {
            id: node.id.0,
            name: node.name.to_string(),
            trusts: trusts.map(|ca| HEXLOWER.encode(ca)).collect(),
            expires_ms: held.map(|held| held.expires_ms),
        }
    });
    let name = |ca: &[u8]| HEXLOWER.encode(&certificate_fingerprint(ca));
    Ok(Reply::plain(AuthorityStatus {
        signing: name(&cluster.ca_cert),
        also_trusted: cluster.other_authority().map(name),
        ca_pem: trusted_pem(cluster),
        nodes: nodes.collect(),
    }))
}
