//! An isolated node accepts nothing, the others continue without it, and it catches up by itself.

use anyhow::{Result, ensure};
use cluster_tests::crowd::{Crowd, Login};
use cluster_tests::{Cluster, Person, with_cluster};

#[test]
fn a_paused_follower_catches_up_and_accepts_no_used_code() {
    with_cluster(3, |cluster| {
        let mut people = cluster.add_users("u", 20)?;
        let sleeper = cluster.follower()?;
        let awake: Vec<usize> = (0..3).filter(|node| *node != sleeper).collect();
        cluster.nodes[sleeper].pause()?;
        let mut used = Vec::new();
        for (at, person) in people.iter_mut().enumerate() {
            let code = person.code();
            accepted(cluster, awake[at % 2], person, &code)?;
            used.push(code);
        }
        // The same codes wait in the paused node's socket until it resumes.
        let mut client = cluster.passcode_client();
        for (person, code) in people.iter().zip(&used) {
            let request = person.login_with(client.secret(), code);
            client.send((), Login::once(request, cluster.nodes[sleeper].radius))?;
        }
        cluster.nodes[sleeper].resume()?;
        let accepts = accepts_in_the_end(&mut client)?;
        ensure!(
            accepts == 0,
            "{accepts} used codes were accepted by the node that was paused"
        );
        cluster.converged()?;
        cluster.accepts(sleeper, &mut people[0])
    });
}

pub fn accepted(cluster: &Cluster, node: usize, person: &Person, code: &str) -> Result<()> {
    let reply = cluster.passcode_login(node, &person.name, code)?;
    ensure!(reply.is_accept(), "n{} answered a valid code with {reply:?}", node + 1);
    Ok(())
}

/// The number of a client's logins that are accepted until all have ended.
pub fn accepts_in_the_end(client: &mut Crowd<()>) -> Result<usize> {
    let ended = client.all_ended()?;
    Ok(ended.into_iter().filter(|ended| ended.is_accept()).count())
}
