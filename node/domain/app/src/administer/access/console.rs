//! The settings of the console, and sign-in links.

use quorate_address::url::origin;
use quorate_core::change::SetConsole;
use quorate_core::command::IssueSignInLink;
use quorate_core::{Actor, Change, Command, ConsoleSettings, Revision, UserId, limits as core_limits};
use quorate_message::msg;
use zeroize::Zeroizing;

use super::Access;
use crate::administer::AdminError;
use crate::clients::fields::FieldErrors;
use crate::clients::secret_text;
use crate::sessions::{LINK_PREFIX, link_digest};

/// A link that signs a user in, once. It is shown only this once.
pub struct SignInLink {
    /// For [`crate::Sessions::redeem_link`].
    pub code: Zeroizing<String>,
    /// At the console's first public address; without one, at this node.
    pub url: Zeroizing<String>,
    /// In ms since 1970.
    pub expires_ms: u64,
}

impl Access {
    /// Replaces the settings of the console.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn set_console(
        &self,
        actor: Actor,
        expected: Option<Revision>,
        mut settings: ConsoleSettings,
    ) -> Result<ConsoleSettings, AdminError> {
        settings.urls = settings.urls.iter().map(|url| origin(url).into()).collect();
        let mut errors = FieldErrors::default();
        errors.add_violations(settings.check(&self.submitter.state()));
        errors.finish()?;
        let change = Change::SetConsole(SetConsole { expected, settings });
        self.submitter.administer(actor, vec![change]).await?;
        Ok(self.submitter.state().console().clone())
    }

    /// Issues a link that signs a user in without factors. Only root on a node may.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn issue_sign_in_link(&self, actor: Actor, user: UserId) -> Result<SignInLink, AdminError> {
        if !self.submitter.read_user(user)?.may_use_console() {
            let hint = msg::choose_console_user();
            return Err(AdminError::field("user", msg::may_not_use_console(), hint));
        }
        let secret = Zeroizing::new(self.submitter.random());
        let code = secret_text::text(LINK_PREFIX, user.0, &secret);
        let command = Command::IssueSignInLink(IssueSignInLink {
            digest: link_digest(user.0, &*secret),
            actor,
            node: self.submitter.node,
            user,
        });
        self.submitter.execute(&command).await?;
        Ok(SignInLink {
            url: Zeroizing::new(format!("{}/sign-in/link?code={}", self.console_url(), *code)),
            code,
            expires_ms: self.submitter.state().stamp().ms + core_limits::SIGN_IN_LINK_MS,
        })
    }

    fn console_url(&self) -> Box<str> {
        if let Some(url) = self.submitter.state().console().urls.first() {
            return url.clone();
        }
        let members = self.submitter.replica.status().members;
        let own = members.iter().find(|member| member.id == self.submitter.node);
        origin(&format!("https://{}", own.map_or("localhost", |member| &member.https))).into()
    }
}
