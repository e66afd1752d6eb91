//! The notice on an object that has no effect until another one refers to it.

use quorate_core::Configured;

use crate::prelude::*;

/// Nothing if the object is in use. `places` are the pages on which it can be selected.
pub(crate) fn notice<Id: Configured>(visit: &Visit, id: &str, places: &[(Text, &str)]) -> Result<Html, Refused> {
    let deletion = visit.services.administrator.configured.find::<Id>(id)?.id.delete(None);
    let is_unused = deletion.referrers(&visit.state()).next().is_none();
    let links = Html::all(places.iter().map(|(label, address)| Link::new(label, *address)));
    let notice = Notice::new(
        Tone::Neutral,
        t("This has no effect until you select it in one of these places:"),
    );
    Ok(notice.part(links.within("row")).only_if(is_unused))
}
