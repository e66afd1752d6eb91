//! `quorate directory references`: configured names whose entries have changed.

use clap::Args;
use quorate_api::{ConfirmReference, DirectoryReference, endpoints};

use crate::{
    api::Api,
    exit::Done,
    output::{Format, facts},
};

#[derive(Debug, Args)]
pub struct References {
    /// Bind a listed name to the entries that have it now, and forget the previous ones
    #[arg(long, value_name = "DIGEST")]
    confirm: Option<String>,
}

impl References {
    pub(super) async fn perform(self, api: &Api, format: Format) -> Done {
        let all = match self.confirm {
            None => api.ask(endpoints::SHOW_DIRECTORY_REFERENCES, &[]).await?,
            Some(digest) => {
                let rest = api
                    .tell(endpoints::CONFIRM_REFERENCE, &[], &ConfirmReference { digest })
                    .await?;
                api.warn_of_permanent_change();
                rest
            }
        };
        format.show(&all, |all| match all.references.is_empty() {
            true => "No configured name needs attention.".to_owned(),
            false => facts(&lines(&all.references)),
        });
        Ok(())
    }
}

pub(super) fn lines(references: &[DirectoryReference]) -> Vec<(&str, String)> {
    let mut lines = Vec::new();
    for it in references {
        lines.push((it.status.as_str(), it.said.clone()));
        if let Some(digest) = &it.digest {
            lines.push(("to confirm", format!("quorate directory references --confirm {digest}")));
        }
    }
    lines
}
