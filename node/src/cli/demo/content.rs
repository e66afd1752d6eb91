//! What a login needs: an application, two RADIUS clients, a user with a password and a token.

use quorate_api::{
    Application, ApplicationSettings, Client, ClientSettings, Confidential, ConfiguredObject, CreateToken, CreateUser,
    Endpoint, Modes, Role, Way, endpoints,
};
use quorate_cli::{api::Api, exit::Done, output::say_aside};
use serde::{Serialize, de::DeserializeOwned};

use super::plan::{Home, Plan};

/// Requests from this address may be one-step or two-step logins.
pub const BOTH_STEPS_FROM: &str = "127.0.0.1";

/// Requests from this address carry the code alone.
pub const PASSCODE_FROM: &str = "127.0.0.2";

/// Has the password and the seed of the demo's user, and so can log in with a code that this user has used up.
pub const SECOND_USER: &str = "demo-2";

pub const APPLICATION: &str = "demo";

/// Creates everything, unless an earlier demo has done so.
pub async fn create(api: &Api, home: &Home, plan: &mut Plan) -> Done {
    // Also in the demo of an earlier release, which is filled already.
    person(api, plan, SECOND_USER, "Second Demo User", None).await?;
    if plan.filled {
        return Ok(());
    }
    say_aside("creating the application, the RADIUS clients, the user and the token");
    let application = ApplicationSettings {
        name: Some(APPLICATION.to_owned()),
        factors: Some(vec![vec![Way::Password], vec![Way::Code]]),
        ..ApplicationSettings::default()
    };
    make(api, Application::CREATE.without_preview(), &application).await?;
    for client in [
        client(plan, "demo-gateway", BOTH_STEPS_FROM, false),
        client(plan, "demo-passcode", PASSCODE_FROM, true),
    ] {
        make(api, Client::CREATE.without_preview(), &client).await?;
    }
    person(api, plan, &plan.user, "Demo User", None).await?;
    plan.filled = true;
    home.remember(plan)
}

pub fn client(plan: &Plan, name: &str, network: &str, passcode_only: bool) -> ClientSettings {
    let modes = Modes {
        one_step: !passcode_only,
        two_step: !passcode_only,
        passcode_only,
    };
    ClientSettings {
        name: Some(name.to_owned()),
        device_type: Some("vpn".to_owned()),
        networks: Some(vec![network.to_owned()]),
        secret: Some(Confidential::from(plan.secret.as_str())),
        modes: Some(modes),
        application: Some(APPLICATION.to_owned()),
        ..ClientSettings::default()
    }
}

/// Creates a user with the demo's password and seed.
pub async fn person(api: &Api, plan: &Plan, name: &str, display_name: &str, role: Option<Role>) -> Done {
    user_without_token(api, plan, name, display_name, role).await?;
    token(api, plan, name).await
}

/// Creates a user with the demo's password alone.
pub async fn user_without_token(api: &Api, plan: &Plan, name: &str, display_name: &str, role: Option<Role>) -> Done {
    let user = CreateUser {
        name: name.to_owned(),
        display_name: display_name.to_owned(),
        password: Some(Confidential::from(plan.password.as_str())),
        role,
        ..CreateUser::default()
    };
    make(api, endpoints::CREATE_USER, &user).await
}

/// Token names need not be unique, so a repeated start checks whether the user has a token.
async fn token(api: &Api, plan: &Plan, user: &str) -> Done {
    let (tokens, _) = api.list(endpoints::LIST_TOKENS, &[user], 1).await?;
    if tokens.is_empty() {
        let create = CreateToken {
            name: "demo".to_owned(),
            secret_base32: Some(Confidential::from(plan.seed_base32.as_str())),
            ..CreateToken::default()
        };
        api.tell(endpoints::CREATE_TOKEN, &[user], &create).await?;
    }
    Ok(())
}

/// Creates an object. If it already exists, an earlier start got this far.
pub async fn make<B: Serialize, T: DeserializeOwned>(api: &Api, endpoint: Endpoint<B, T>, body: &B) -> Done {
    match api.tell(endpoint, &[], body).await {
        Err(failure) if !failure.conflict => Err(failure),
        _ => Ok(()),
    }
}
