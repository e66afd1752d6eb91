//! A controller that answers everything except certain searches for groups, as one of a large domain may.

use std::{net::SocketAddr, time::Duration};

use quorate_directories::{SUFFIX, Slapd};
use quorate_directory::{Directory, Health, Kind, Outcome, Security, Step};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
};

use crate::support::{controller, settings, slapd, soon};

/// Passes requests on to a server, except those that contain this text.
async fn ignoring(text: &'static str, slapd: &Slapd) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (address, server) = (listener.local_addr().unwrap(), slapd.address());
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            let (mut requests, mut to_client) = client.into_split();
            let (mut responses, mut to_server) = TcpStream::connect(server).await.unwrap().into_split();
            tokio::spawn(async move { tokio::io::copy(&mut responses, &mut to_client).await });
            tokio::spawn(async move {
                let mut buffer = [0; 4_096];
                while let Ok(length @ 1..) = requests.read(&mut buffer).await {
                    if !String::from_utf8_lossy(&buffer[..length]).contains(text) {
                        let _ = to_server.write_all(&buffer[..length]).await;
                    }
                }
            });
        }
    });
    address
}

#[tokio::test]
async fn nested_groups_need_no_matching_rule_and_a_slow_search_is_named() {
    let (authority, slapd) = slapd();
    slapd.add_people("p", 1).unwrap();
    for (name, member) in [("inner", "uid=p1,ou=people"), ("outer", "cn=inner,ou=groups")] {
        let group = format!("dn: cn={name},ou=groups,{SUFFIX}\nobjectClass: groupOfNames\nmember: {member},{SUFFIX}\n");
        slapd.add(&group).unwrap();
    }
    let mut large = settings(&authority, &[]);
    large.kind = Kind::ActiveDirectory;
    large.controllers = vec![controller(
        ignoring("1.2.840.113556.1.4.1941", &slapd).await,
        Security::Plain,
    )];
    let found = Directory::new(large).unwrap().find("p1", soon()).await.unwrap();
    assert_eq!(Vec::from_iter(found.groups.iter().map(|it| &it.cn)), ["inner", "outer"]);

    let mut slow = settings(&authority, &[]);
    slow.controllers = vec![controller(ignoring("groupOfNames", &slapd).await, Security::Plain)];
    slow.timeouts.operation = Duration::from_millis(1_500);
    let slow = Directory::new(slow).unwrap();
    let (found, reports) = tokio::join!(slow.find("p1", soon()), slow.examine(Some("p1"), None, soon()));
    let said = found.unwrap_err().to_string();
    assert!(said.contains("the search for groups failed: no answer"), "{said}");
    assert!(!matches!(slow.status().controllers[0].health, Health::Down { .. }));
    let last = reports.last().unwrap();
    assert_eq!((last.step, last.outcome), (Step::Groups, Outcome::Failed));
    assert!(last.says.contains("turn off nested groups"), "{last:?}");
}
