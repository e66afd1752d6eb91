//! `quorate config`: checks or shows the configuration file of the local node.

use clap::{Args, Subcommand};
use quorate_cli::{
    Context,
    exit::{Done, Exit, Failure, OrFail},
    output::{Format, json, say},
};
use serde_json::json;

use crate::{
    cli::load_config,
    config::{Config, ConfigError, DEFAULT_FILE},
};

/// Check or show the configuration file
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate config check                       # before every restart
  quorate config check --config ./new.toml &&
      mv new.toml /etc/quorate/quorate.toml
  quorate config show                        # all effective settings")]
pub struct ConfigCommand {
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Report every error in the file, with its line number and a suggested fix. Exits with 5 if there are errors
    Check,
    /// Print all effective settings, including defaults, as a valid configuration file
    Show,
}

impl ConfigCommand {
    pub fn perform(self, context: &Context) -> Done {
        match self.action {
            Action::Check => check(context),
            Action::Show => show(context),
        }
    }
}

fn check(context: &Context) -> Done {
    match (Config::load(context.config_file.as_deref()), context.format) {
        (Ok(config), Format::Text) => {
            say(match &config.file {
                Some(file) => format!("{} is valid.", file.display()),
                None => format!("{DEFAULT_FILE} does not exist; all settings have their defaults."),
            });
            Ok(())
        }
        (Ok(config), Format::Json) => {
            say(json(&json!({ "ok": true, "file": config.file, "mistakes": [] })));
            Ok(())
        }
        (Err(ConfigError::Mistakes { file, mistakes }), Format::Json) => {
            let list: Vec<_> = mistakes
                .iter()
                .map(|m| json!({ "line": m.line, "setting": m.setting, "problem": m.problem, "right": m.right }))
                .collect();
            say(json(&json!({ "ok": false, "file": file, "mistakes": list })));
            let message = format!("{} is invalid", file.display());
            Err(Failure::new(Exit::Configuration, message))
        }
        (Err(_), _) => load_config(context).map(drop),
    }
}

fn show(context: &Context) -> Done {
    let text = load_config(context)?.to_toml();
    match context.format {
        Format::Text => say(text.trim_end()),
        Format::Json => {
            let value: toml::Value = toml::from_str(&text).or_fail("cannot show the settings")?;
            say(json(&value));
        }
    }
    Ok(())
}
