//! Keeps the application's answers to other nodes off the only thread of consensus: they judge logins and write files.

use std::sync::Arc;

use bytes::Bytes;
use tokio::runtime::Handle;

use crate::PeerService;

/// The same service, which answers on the caller's runtime if there is one.
pub fn on_this_runtime(service: Arc<dyn PeerService>) -> Arc<dyn PeerService> {
    match Handle::try_current() {
        Ok(runtime) => Arc::new(OnRuntime { service, runtime }),
        Err(_) => service,
    }
}

struct OnRuntime {
    service: Arc<dyn PeerService>,
    runtime: Handle,
}

#[async_trait::async_trait]
impl PeerService for OnRuntime {
    async fn answer(&self, from: u64, request: Bytes) -> Bytes {
        let service = self.service.clone();
        let answering = self.runtime.spawn(async move { service.answer(from, request).await });
        answering.await.unwrap_or_default()
    }
}
