//! A request of someone who is signed in to the console.

use std::{io, ops::Deref, sync::Arc};

use quorate_api::Endpoint;
use quorate_app::LoginStatistics;
use quorate_app::nodes::Survey;
use quorate_ui::Refused;
use tokio::sync::OnceCell;

use crate::Console;
use crate::api::Call;
use crate::frame::menu::Menu;

/// The toolkit's visit, with what only the console has.
#[derive(Clone)]
pub(crate) struct Visit {
    pub(crate) base: quorate_ui::Visit,
    pub(crate) console: Arc<Console>,
    pub(crate) menu: &'static Menu,
    survey: Arc<OnceCell<Survey>>,
}

impl Visit {
    pub(crate) fn new(base: quorate_ui::Visit, console: Arc<Console>, menu: &'static Menu) -> Self {
        Self {
            base,
            console,
            menu,
            survey: Arc::default(),
        }
    }

    /// Starts a call of the API as this visitor.
    pub(crate) fn api<Req, Res>(&self, endpoint: Endpoint<Req, Res>) -> Call<'_, Req, Res> {
        Call::new(self, endpoint)
    }

    /// The same for the object that the first placeholder in the page's address names.
    pub(crate) fn api_here<Req, Res>(&self, endpoint: Endpoint<Req, Res>) -> Call<'_, Req, Res> {
        self.api(endpoint).at(self.segment(0))
    }

    /// Reads the statistics on a thread that may block.
    pub(crate) async fn statistics<T: Send + 'static>(
        &self,
        read: impl FnOnce(&dyn LoginStatistics) -> io::Result<T> + Send + 'static,
    ) -> Result<T, Refused> {
        let statistics = self.services.statistics.clone();
        let result = tokio::task::spawn_blocking(move || read(&*statistics)).await;
        result.map_err(Refused::internal)?.map_err(Refused::internal)
    }

    /// What all nodes report. They are asked once for each request, so all parts of a page agree.
    pub(crate) async fn survey(&self) -> Result<Survey, Refused> {
        let ask = || self.console.nodes.survey(self.actor());
        Ok(self.survey.get_or_try_init(ask).await?.clone())
    }
}

impl Deref for Visit {
    type Target = quorate_ui::Visit;

    fn deref(&self) -> &Self::Target {
        &self.base
    }
}
