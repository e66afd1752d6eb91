//! `quorate code`: the current code of a token, without a phone.

use clap::Args;

use crate::{
    Context,
    exit::{Done, Failure},
    otpauth::Totp,
    output::{Format, now_ms, say_aside},
    terminal,
};

/// Print the current one-time code of a seed
///
/// Prints only the code to standard output, for use in scripts. Its remaining lifetime is printed to standard error.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate code GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ
  quorate code 'otpauth://totp/Quorate:alice?secret=…&digits=8'
  echo \"$SEED\" | quorate code -
  radtest alice \"password$(quorate code \"$SEED\")\" 127.0.0.1 0 testing123

For testing only: anyone who has the seed can generate valid codes.")]
pub struct Code {
    /// Base32 seed or otpauth:// URI; - reads it from standard input
    #[arg(value_name = "SEED|URI", env = "QUORATE_SEED", hide_env_values = true)]
    token: String,
    /// Print the code for this time, in seconds since 1970, instead of the current one
    #[arg(long, value_name = "SECONDS")]
    at: Option<u64>,
}

impl Code {
    pub fn perform(self, context: &Context) -> Done {
        let text = match self.token.as_str() {
            "-" => terminal::secret_from_stdin("seed")?.to_string(),
            _ => self.token,
        };
        let totp = Totp::parse(&text).map_err(Failure::refused)?;
        let code = totp.code_at(self.at.map_or_else(now_ms, |s| s.saturating_mul(1000)));
        context.format.show(&code, |code| code.code.clone());
        if context.format == Format::Text && self.at.is_none() {
            let remaining_s = code.remaining_ms.div_ceil(1000);
            say_aside(format!("(valid for another {remaining_s} s; can be used once)"));
        }
        Ok(())
    }
}
