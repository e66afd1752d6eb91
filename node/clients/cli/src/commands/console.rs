//! `quorate console`: sign-in links for the web console, and its settings.

use clap::{Args, Subcommand};
use quorate_api::{ChangeConsole, ConsoleSettings, endpoints};
use quorate_message::utc;

use crate::{
    Context,
    api::Connection,
    durations::{DurationArg, Span, Unit::Seconds},
    exit::Done,
    options::{filled, given, seconds_to_ms},
    output::{duration, facts, or_dash, remark},
};

/// Sign in to the web console, and change its settings
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate console link alice
  quorate console show
  quorate console set --url https://mfa.example.com --idle-timeout 10m")]
pub struct ConsoleCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Print a one-time link that signs a user in without any factors. Run this on a node
    Link {
        /// Name or ID of the user
        user: String,
    },
    /// Show the console's settings
    Show,
    /// Change the console's settings
    #[command(alias = "change")]
    Set {
        /// Public URL of the console: `https://HOST` or `https://HOST:PORT`; repeat for more, "" for none
        #[arg(long, value_name = "URL")]
        url: Vec<String>,
        /// End sessions after this much inactivity
        #[arg(long = "idle-timeout", alias = "idle-s", duration = Span::<u32>::of(Seconds))]
        idle_s: Option<u32>,
        /// End sessions this long after sign-in, even if they are active
        #[arg(long = "absolute-timeout", alias = "absolute-s", duration = Span::<u32>::of(Seconds))]
        absolute_s: Option<u32>,
        /// Before a dangerous change, ask for the factors again if they were last proven longer ago than this
        #[arg(long = "step-up-after", alias = "step-up-s", duration = Span::<u32>::of(Seconds))]
        step_up_s: Option<u32>,
        /// CAPTCHA profile that protects sign-ins; "" for none
        #[arg(long, value_name = "PROFILE")]
        captcha: Option<String>,
    },
}

impl ConsoleCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        let settings = match self.action {
            Action::Link { user } => {
                let link = api.ask(endpoints::CREATE_SIGN_IN_LINK, &[&user]).await?;
                context.format.show(&link, |link| link.url.expose().to_owned());
                remark(format!("The link works once, until {}.", utc(link.expires_ms)));
                return Ok(());
            }
            Action::Show => api.ask(endpoints::SHOW_CONSOLE, &[]).await?,
            Action::Set {
                url,
                idle_s,
                absolute_s,
                step_up_s,
                captcha,
            } => {
                let change = ChangeConsole {
                    urls: given(url).map(filled),
                    idle_ms: seconds_to_ms(idle_s),
                    absolute_ms: seconds_to_ms(absolute_s),
                    step_up_ms: seconds_to_ms(step_up_s),
                    captcha,
                };
                api.tell(endpoints::CHANGE_CONSOLE, &[], &change).await?
            }
        };
        context.format.show(&settings, text);
        Ok(())
    }
}

fn text(settings: &ConsoleSettings) -> String {
    facts(&[
        ("public addresses", or_dash(&settings.urls.join(", "))),
        ("idle sessions end after", duration(settings.idle_ms)),
        ("all sessions end after", duration(settings.absolute_ms)),
        ("dangerous changes ask again after", duration(settings.step_up_ms)),
        ("CAPTCHA", or_dash(settings.captcha.as_deref().unwrap_or_default())),
    ])
}
