//! Finding a person by unique ID, whatever the entry is called now.

use tokio::time::Instant;

use super::{Directory, FindError, find::GroupSource};
use crate::{filter, person::Person};

impl Directory {
    /// Finds the person with this [`Person::unique_id`], with groups. The base and the filters apply.
    ///
    /// # Errors
    /// [`FindError`].
    pub async fn find_by_id(&self, id: &str, deadline: Instant) -> Result<Person, FindError> {
        let attribute = self.settings.attributes.unique_id.as_deref().filter(|_| !id.is_empty());
        let has_id = attribute.and_then(|it| id_filter(it, id)).ok_or(FindError::NotFound)?;
        let filter = filter::all([has_id, self.settings.filter_for_all()]);
        let read = self.endpoints.run(deadline, |attempt| {
            Box::pin(self.read_person_at(attempt, &filter, GroupSource::Cache))
        });
        let person = read.await??;
        // A directory may compare more loosely than we do.
        match person.unique_id.as_deref() == Some(id) {
            true => Ok(person),
            false => Err(FindError::NotFound),
        }
    }
}

/// Matches the values that are read as this ID; `None` if the attribute can have no such value.
fn id_filter(attribute: &str, id: &str) -> Option<String> {
    if attribute.eq_ignore_ascii_case("objectGUID") {
        let mut bytes: [u8; 16] = hexadecimal(&id.replace('-', ""))?.try_into().ok()?;
        for little_endian in [0..4, 4..6, 6..8] {
            bytes[little_endian].reverse();
        }
        return Some(filter::equals(attribute, &bytes));
    }
    let values = [Some(id.as_bytes().to_vec()), hexadecimal(id)];
    Some(filter::any(
        values.iter().flatten().map(|it| filter::equals(attribute, it)),
    ))
}

fn hexadecimal(text: &str) -> Option<Vec<u8>> {
    let byte = |at: usize| u8::from_str_radix(text.get(at..at + 2)?, 16).ok();
    (0..text.len()).step_by(2).map(byte).collect()
}
