//! HTTP gateways: a template produces the request, rules evaluate the response.
//!
//! Every request uses its own connection. With a reused one, which may have died, it would be unclear whether the
//! request reached the other side. This way it is certain: as long as no byte of the request was written, nothing was
//! sent.

mod answer;
mod blame;
mod body;
mod exchange;
mod request;
mod token;
mod url;

use quorate_message::msg;
use zeroize::Zeroizing;

pub(crate) use answer::ResponseRules;
pub(crate) use request::RequestTemplate;
pub(crate) use token::TokenSource;
pub(crate) use url::Url;

use crate::{
    attempt::{Accepted, AttemptError, StepName, Trace},
    connect::Connector,
    mask::{basic, encodings},
    message::Message,
    secret::Secret,
};

/// A configured HTTP gateway.
pub(crate) struct HttpEngine {
    pub(crate) request: RequestTemplate,
    pub(crate) authorization: Option<Authorization>,
    pub(crate) rules: ResponseRules,
    pub(crate) connector: Connector,
}

/// Credentials for the Authorization header.
pub(crate) enum Authorization {
    Basic(String, Secret),
    Bearer(TokenSource),
}

impl Authorization {
    async fn header(&self, trace: &mut Trace) -> Result<Zeroizing<String>, AttemptError> {
        let value = match self {
            Self::Basic(user, password) => format!("Basic {}", basic(user, password.expose()).as_str()),
            Self::Bearer(source) => format!("Bearer {}", source.token(trace).await?.expose()),
        };
        Ok(Zeroizing::new(value))
    }

    /// Drops a cached token. Returns whether there was one, so that another attempt is worthwhile.
    async fn forget(&self) -> bool {
        match self {
            Self::Basic(..) => false,
            Self::Bearer(source) => source.forget().await,
        }
    }

    fn secrets(&self) -> Vec<Zeroizing<String>> {
        match self {
            Self::Basic(user, password) => {
                let mut all = encodings(password.expose());
                all.push(basic(user, password.expose()));
                all
            }
            Self::Bearer(source) => source.secrets(),
        }
    }
}

impl HttpEngine {
    /// All secrets, in every encoding in which they are sent.
    pub(crate) fn secrets(&self) -> Vec<Zeroizing<String>> {
        let mut all = self.request.secrets();
        all.extend(self.authorization.iter().flat_map(Authorization::secrets));
        all.extend(self.connector.secrets());
        all
    }

    /// Sends the request and evaluates the response.
    pub(crate) async fn attempt(&self, message: &Message, trace: &mut Trace) -> Result<Accepted, AttemptError> {
        let mut answer = self.ask(message, trace).await?;
        if answer.status == 401
            && let Some(authorization) = &self.authorization
            && authorization.forget().await
        {
            // The cached token was rejected, so the message was not accepted: retry with a new token.
            trace.retract();
            answer = self.ask(message, trace).await?;
        }
        let accepted = self.rules.judge(&answer, trace.mask())?;
        trace.done(&accepted.answer);
        Ok(accepted)
    }

    /// Gets an access token if one is needed, and connects.
    pub(crate) async fn probe(&self, trace: &mut Trace) -> Result<(), AttemptError> {
        if let Some(authorization) = &self.authorization {
            authorization.header(trace).await?;
        }
        self.connector.open(trace).await.map(drop)
    }

    async fn ask(&self, message: &Message, trace: &mut Trace) -> Result<exchange::Answer, AttemptError> {
        let authorization = match &self.authorization {
            None => None,
            Some(authorization) => Some(authorization.header(trace).await?),
        };
        let request = self
            .request
            .render(message, authorization, self.connector.forward_proxy())?;
        let stream = self.connector.open(trace).await?;
        trace.begin(StepName::Send, msg::timed_out_sending(self.connector.server()));
        exchange::exchange(stream, request, Some(trace.commitment())).await
    }
}
