//! `quorate config`: checks or shows the configuration file of the local node, and exports or applies the cluster's
//! configuration.

use clap::{Args, Subcommand};
use quorate_cli::{
    Context, block_on,
    configuration::{Apply, Export},
    exit::{Done, OrFail},
    mistake,
    output::{Format, json, say},
};
use serde_json::json;

use crate::{
    cli::load_config,
    config::{Config, ConfigError, DEFAULT_FILE},
};

/// Check a node's file, or export and apply the cluster's configuration
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate config check                       # before every restart
  quorate config check --config ./new.toml &&
      mv new.toml /etc/quorate/quorate.toml
  quorate config show                        # all effective settings
  quorate config export > cluster.toml       # clients, rules, policy, …
  quorate config apply cluster.toml")]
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
    Export(Export),
    Apply(Apply),
}

impl ConfigCommand {
    pub fn perform(self, context: &Context) -> Done {
        match self.action {
            Action::Check => check(context),
            Action::Show => show(context),
            Action::Export(it) => block_on(it.perform(context)),
            Action::Apply(it) => block_on(it.perform(context)),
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
        (Err(ConfigError::Mistakes { file, mistakes }), format) => Err(mistake::failure(&file, &mistakes, format)),
        (Err(_), _) => load_config(context).map(drop),
    }
}

fn show(context: &Context) -> Done {
    let mut config = load_config(context)?;
    // Scripts read the default directory from this section.
    let follows_cluster = !std::mem::replace(&mut config.overrides.backup, true);
    let mut text = config.to_toml();
    if follows_cluster {
        let note = "# Defaults. This node uses the cluster's schedule: see `quorate settings backup`.";
        text = text.replace("\n[backup]\n", &format!("\n{note}\n[backup]\n"));
    }
    match context.format {
        Format::Text => say(text.trim_end()),
        Format::Json => {
            let value: toml::Value = toml::from_str(&text).or_fail("cannot show the settings")?;
            say(json(&value));
        }
    }
    Ok(())
}
