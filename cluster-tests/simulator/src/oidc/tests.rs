use anyhow::{Context, Result, bail, ensure};
use quorate_app::Edit;
use quorate_core::ClientId;
use quorate_core::federation::{Protocol, SecretDigests};
use quorate_oauth::ErrorCode;

use super::*;
use crate::{clients::ROOT, host::Parts};

/// The follower has just committed, so it proposes the refresh before it has heard of the new secret.
#[test]
fn a_busy_follower_issues_no_tokens_for_a_secret_that_was_just_replaced() -> Result<()> {
    let (folder, mut dice) = (tempfile::tempdir()?, Dice::new(1));
    let world = &mut World::new(3, folder.path(), dice.fork(1))?;
    world.found(&mut dice)?;
    world.finalize(0);
    let registration = RelyingParty::register(world, dice)?.registration;
    let leader = world.leader().context("no leader")?;
    let follower = leader % 3 + 1;
    let ask = |world: &mut World, call, presented| {
        let request = Request {
            flow: 0,
            user: 0,
            call,
            presented,
            host: follower,
            asked_ms: 0,
            loses_answer: false,
            answer: None,
        };
        let registration = registration.clone();
        world.finish(follower, |parts| async move {
            Ok(calls::serve(&parts, &registration, &request).await)
        })
    };
    let Reply::Code(code) = ask(world, Call::SignIn, String::new())? else {
        bail!("no code")
    };
    let Reply::Tokens { refresh, .. } = ask(world, Call::Redeem, code)? else {
        bail!("no tokens")
    };

    world.net.set_blocked(leader, follower, true);
    world.finish(leader, |parts| replace_secret(parts, registration.client))?;
    world.net.clear_conditions();
    let reply = ask(world, Call::Refresh, refresh)?;
    ensure!(reply == Reply::Error(ErrorCode::InvalidClient), "{reply:?}");
    Ok(())
}

async fn replace_secret(parts: Parts, client: ClientId) -> Result<()> {
    let stored = parts.published.state().client(client).context("no client")?.clone();
    let mut edit = Edit::<ClientId>::of(ROOT, stored, None);
    let digest = parts.provider.generate_secret(&mut edit);
    let Some(Protocol::Oidc(oidc)) = edit.draft.settings.federation.as_mut().map(|it| &mut it.protocol) else {
        bail!("not an OpenID Connect client")
    };
    oidc.secrets = SecretDigests(vec![digest]);
    parts.admin.configured.save(edit).await?;
    Ok(())
}
