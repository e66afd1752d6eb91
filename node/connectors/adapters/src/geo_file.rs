//! Loads the operator's geolocation database, and reloads it when the file changes. An invalid file never stops the
//! node.

use std::error::Error;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use quorate_app::Administrator;
use quorate_app::jobs;
use quorate_message::Message;
use tokio::task::{JoinError, spawn_blocking};

/// How often the file is looked at: whoever has replaced it is waiting to see the result.
const CHECK: Duration = Duration::from_secs(1);

/// The file has been tried when this returns; the future follows it.
pub fn follow(file: PathBuf, administrator: Arc<Administrator>) -> impl Future<Output = ()> {
    administrator.geo.geography().expect_file();
    let (mut seen, mut told) = (None, None);
    let mut look = move || {
        let problem = read(&file, &mut seen, &administrator)
            .err()
            .map(|error| error.to_string());
        if let Some(why) = problem.as_ref().filter(|_| problem != told) {
            tracing::error!(
                file = %file.display(), why,
                "cannot read portals.geo_file; the previously loaded data stays in use, and if there is none, \
                 all locations are unknown"
            );
        }
        if problem != told {
            administrator.geo.geography().set_file_problem(problem.clone());
        }
        told.clone_from(&problem);
        problem
    };
    let mut problem = look();
    async move {
        loop {
            if let Some(why) = problem {
                jobs::fail(Message::verbatim(why));
            }
            jobs::pause(CHECK).await;
            let looking = spawn_blocking(move || (look(), look));
            (problem, look) = match looking.await.map_err(JoinError::try_into_panic) {
                Ok(looked) => looked,
                Err(Ok(panic)) => std::panic::resume_unwind(panic),
                // The node is stopping.
                Err(Err(_)) => return,
            };
        }
    }
}

/// The time and size of the file when it was last read, and whether its content was valid.
type Seen = ((SystemTime, u64), Result<(), String>);

fn read(file: &Path, seen: &mut Option<Seen>, into: &Administrator) -> Result<(), Box<dyn Error>> {
    let about = file.metadata()?;
    let version = (about.modified()?, about.len());
    if let Some((_, result)) = seen.as_ref().filter(|seen| seen.0 == version) {
        return Ok(result.clone()?);
    }
    let result = into.geo.geography().use_file(std::fs::read(file)?);
    let result = result.map_err(|problem| problem.to_string());
    *seen = Some((version, result.clone()));
    result?;
    tracing::info!(file = %file.display(), "loaded the geolocation database");
    Ok(())
}
