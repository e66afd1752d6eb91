//! Strangers at the cluster port: whoever reaches it can begin handshakes and never finish them, or connect as if to
//! join and say nothing.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use crate::common::{Book, CLUSTER, Node, cluster, config, soon};
use quinn::crypto::rustls::QuicClientConfig;
use quinn::{ClientConfig, Connection, Endpoint};
use quorate_raft::limits;
use rustls::RootCertStore;
use tokio::net::UdpSocket;
use tokio::time::timeout_at;

/// A joining machine without a token.
struct Stranger {
    endpoint: Endpoint,
    config: ClientConfig,
}

impl Stranger {
    fn new(book: &Book) -> Self {
        let mut roots = RootCertStore::empty();
        roots.add(book.ca.certificate_der().to_vec().into()).unwrap();
        let mut tls = rustls::ClientConfig::builder_with_provider(quorate_tls::provider())
            .with_protocol_versions(&[&rustls::version::TLS13])
            .unwrap()
            .with_root_certificates(roots)
            .with_no_client_auth();
        tls.alpn_protocols = vec![b"quorate-join/1".to_vec()];
        Self {
            endpoint: Endpoint::client("127.0.0.1:0".parse().unwrap()).unwrap(),
            config: ClientConfig::new(Arc::new(QuicClientConfig::try_from(tls).unwrap())),
        }
    }

    fn connect(&self, address: SocketAddr) -> quinn::Connecting {
        let cluster: String = CLUSTER.iter().map(|byte| format!("{byte:02x}")).collect();
        let name = format!("n-{:016x}.{cluster}.quorate.internal", 1);
        self.endpoint.connect_with(self.config.clone(), address, &name).unwrap()
    }

    /// The first datagrams of as many handshakes, addressed to a server that never answers.
    async fn begin_handshakes(&self, count: usize) -> Vec<Vec<u8>> {
        let server = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let address = server.local_addr().unwrap();
        let _unanswered: Vec<_> = (0..count).map(|_| self.connect(address)).collect();
        let mut first = BTreeMap::new();
        let mut datagram = [0; 2_048];
        while first.len() < count {
            let received = timeout_at(soon(), server.recv_from(&mut datagram)).await;
            let (length, _) = received.expect("the client sends").unwrap();
            // The connection id that the client has chosen (RFC 9000, section 17.2).
            let id = datagram[6..6 + usize::from(datagram[5])].to_vec();
            first.entry(id).or_insert_with(|| datagram[..length].to_vec());
        }
        first.into_values().collect()
    }
}

/// Whether a datagram is a Retry, which asks for the address to be validated (RFC 9000, section 17.2.5).
fn is_retry(datagram: &[u8]) -> bool {
    datagram[0] & 0xf0 == 0xf0
}

async fn joins(book: &Book, through: &Node) {
    let joined = crate::join::join_at(through, &book.token(1)).await;
    assert_eq!(joined.unwrap().identity.cluster_id, CLUSTER);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unfinished_handshakes_keep_neither_members_nor_joiners_out() {
    let book = Book::new();
    let mut nodes = cluster(&book, 2, config()).await;
    let address: SocketAddr = nodes[0].info.cluster.parse().unwrap();
    let begun = Stranger::new(&book)
        .begin_handshakes(2 * limits::MAX_UNIDENTIFIED)
        .await;

    // They begin again and again, since each attempt has its time limit.
    let socket = Arc::new(UdpSocket::bind("127.0.0.1:0").await.unwrap());
    let sender = socket.clone();
    let flood = tokio::spawn(async move {
        loop {
            for datagram in &begun {
                let _ = sender.send_to(datagram, address).await;
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    });
    let validated = async {
        let mut datagram = [0; 2_048];
        while !is_retry(&datagram) {
            socket.recv_from(&mut datagram).await.unwrap();
        }
    };
    timeout_at(soon(), validated).await.expect("addresses are validated");

    // Both voters are needed for each of these.
    nodes[0].propose_until_known("to a peer").await;
    let restarted = nodes.remove(1).restart().await;
    restarted
        .propose_until_known("from a peer that had to connect again")
        .await;
    joins(&book, &nodes[0]).await;
    assert!(!flood.is_finished());
    flood.abort();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn joiners_that_say_nothing_keep_nobody_from_joining() {
    let book = Book::new();
    let nodes = cluster(&book, 1, config()).await;
    let address = nodes[0].info.cluster.parse().unwrap();
    let stranger = Stranger::new(&book);
    let mut idle: Vec<Connection> = Vec::new();
    for _ in 0..=limits::MAX_UNIDENTIFIED {
        idle.push(stranger.connect(address).await.unwrap());
    }
    joins(&book, &nodes[0]).await;
}
