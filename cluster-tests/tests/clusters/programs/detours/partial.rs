//! Routes to a directory that fail only in part, although the controller still answers.

use cluster_tests::application::Application;

use super::*;

#[test]
fn a_node_that_alone_cannot_follow_a_referral_lets_a_peer_ask_the_directory() {
    with_cluster(2, |cluster| {
        cluster.join_replica(Ipv4Addr::LOCALHOST.into(), None)?;
        let (api, pid) = (cluster.api()?, cluster.nodes[0].pid()?);
        let ((_, root), (_, child)) = (Slapd::with_authority()?, Slapd::with_authority()?);
        child.add_people("c", 2)?;
        let (to_root, to_child) = (Route::tcp(root.address(), pid)?, Route::tcp(child.address(), pid)?);
        root.refer("child", &[format!("ldap://{}/{SUFFIX}", to_child.address)])?;
        // No node reaches this one, which must not hide the difference between them.
        root.refer("gone", &[format!("ldap://{}/{SUFFIX}", cluster_tests::ports::free())])?;
        add_directory(&api, &to_root)?;
        cluster.nodes[0].cli("directory set office --referrals")?;
        ask_only_for_passwords(&api, "gateway")?;
        cluster.converged()?;

        // The cluster has never seen this user, so the controller's "not found" would be final.
        to_child.set(Some(Fault::Cut));
        let reply = until_answered(cluster, "c1@example.org", PASSWORD)?;
        ensure!(reply.is_accept(), "{reply:?}");
        ensure!(to_child.take_count(PASSWORD.as_bytes()) == (0, 1));
        is_named_everywhere(cluster, 0, "directory", "office")?;

        to_child.set(None);
        wait::until_true("the own route to be used again", limits::CHORE, || {
            ensure!(until_answered(cluster, "c2@example.org", PASSWORD)?.is_accept());
            Ok(to_child.take_count(PASSWORD.as_bytes()) == (1, 0))
        })
    });
}

#[test]
fn a_replica_whose_route_carries_no_login_uses_no_remembered_password() {
    with_cluster(1, |cluster| {
        let replica = cluster.join_replica(Ipv4Addr::LOCALHOST.into(), None)?;
        let (api, (_, slapd)) = (cluster.api()?, Slapd::with_authority()?);
        slapd.add_people("p", 2)?;
        let route = Route::tcp(slapd.address(), cluster.nodes[replica].pid()?)?;
        add_directory(&api, &route)?;
        cluster.nodes[0].cli("directory remember-passwords office --hours 8")?;
        let shop = Application::create(cluster, "shop")?;
        ask_only_for_passwords(&api, "shop")?;
        cluster.converged()?;
        let log_in = |name: &str| {
            wait::until_ok("an answer", limits::CHORE, || {
                let login = json!({"user": format!("{name}@example.org"), "typed": PASSWORD});
                let answer = shop.ask(&cluster.nodes[replica], &login)?;
                ensure!(answer.status == 200, "{answer}");
                Ok(answer.body["result"].clone())
            })
        };
        ensure!(log_in("p1")? == "accepted");

        change_password(&slapd)?;
        route.set(Some(Fault::CutAfterRootEntry));
        ensure!(log_in("p1")? == "rejected");
        route.take_count(PASSWORD.as_bytes());
        ensure!(log_in("p2")? == "accepted");
        ensure!(route.take_count(PASSWORD.as_bytes()) == (0, 1));
        is_named_everywhere(cluster, replica, "directory", "office")
    });
}
