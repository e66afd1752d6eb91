//! The address of the demo's console and portal, which outlives any node: a small load balancer that passes each
//! connection to the first node that is not cut off and takes it.
//!
//! A browser's exception for an unknown certificate holds for that one certificate. So all nodes show the same one, and
//! the browser does not warn again when another node answers.

use std::{fs, net::SocketAddr};

use quorate_cli::exit::{Done, OrFail};
use quorate_https::issued_file;
use tokio::{
    io::copy_bidirectional,
    net::{TcpListener, TcpStream},
    time::{Instant, sleep},
};

use super::{
    POLL, READY_TIMEOUT,
    outage::Outages,
    plan::{Home, Plan, private_file},
};

/// Serves the address until the demo ends.
pub async fn open(plan: &Plan, outages: &Outages) -> Done {
    let listener = TcpListener::bind(plan.front())
        .await
        .or_fail(format!("cannot listen on {}", plan.front()))?;
    let nodes = Vec::from_iter(plan.nodes.iter().map(|node| (node.cluster, node.https)));
    let outages = outages.clone();
    let connected = move || {
        let connected = nodes.iter().filter(|(cluster, _)| !outages.is_cut_off(*cluster));
        connected.map(|(_, https)| *https).collect()
    };
    tokio::spawn(async move {
        loop {
            match listener.accept().await {
                Ok((browser, _)) => drop(tokio::spawn(pass_on(browser, connected()))),
                Err(_) => sleep(POLL).await,
            }
        }
    });
    Ok(())
}

/// If the node dies, the connection ends, and the browser makes a new one.
async fn pass_on(mut browser: TcpStream, nodes: Vec<SocketAddr>) -> std::io::Result<()> {
    let mut node = TcpStream::connect(nodes.as_slice()).await?;
    browser.set_nodelay(true)?;
    node.set_nodelay(true)?;
    copy_bidirectional(&mut browser, &mut node).await.map(drop)
}

/// Waits until the first node, which is running, has issued its certificate.
pub async fn certificate_is_issued(home: &Home) {
    let deadline = Instant::now() + READY_TIMEOUT;
    while !issued_file(&home.data_dir(0)).exists() && Instant::now() < deadline {
        sleep(POLL).await;
    }
}

/// Gives a node that is about to start the certificate of the first one. Without it, the node issues its own.
pub fn share_certificate(home: &Home, index: usize) -> Done {
    let file = |index| issued_file(&home.data_dir(index));
    match fs::read(file(0)) {
        Ok(pair) if index > 0 => private_file(&file(index), &pair).or_fail("cannot copy the demo's certificate"),
        _ => Ok(()),
    }
}
