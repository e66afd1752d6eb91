//! The parts of a form with files.

use axum::body::Body;
use futures_util::{StreamExt, stream};
use multer::{Constraints, Multipart, SizeLimit};

/// Reads at most `most_bytes` of the body.
pub(crate) fn parts(body: Body, boundary: String, most_bytes: usize) -> Multipart<'static> {
    // While multer 3.1 waits for the first boundary, it calls a body incomplete if the data and the end arrive together
    // (https://github.com/rwf2/multer/pull/70). A pause before the end makes it look at the data first.
    let pause = stream::once(tokio::task::yield_now()).flat_map(|()| stream::empty());
    let constraints = Constraints::new().size_limit(SizeLimit::new().whole_stream(most_bytes as u64));
    Multipart::with_constraints(body.into_data_stream().chain(pause), boundary, constraints)
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;
    use std::task::Poll;

    use super::*;

    const FORM: &str = "--edge\r\nContent-Disposition: form-data; name=\"bank\"\r\n\r\nLake & Hill\r\n--edge--\r\n";

    /// The only value of a form whose second piece arrives after `polls` attempts to read it.
    async fn read(first: &'static str, polls: usize, second: &'static str) -> multer::Result<String> {
        let waits = std::iter::repeat_n(Poll::Pending, polls);
        let mut events = std::iter::once(Poll::Ready(first))
            .chain(waits)
            .chain([Poll::Ready(second)]);
        let body = Body::from_stream(stream::poll_fn(move |context| {
            context.waker().wake_by_ref();
            match events.next() {
                Some(event) => event.map(|piece| Some(Ok::<_, Infallible>(piece))),
                None => Poll::Ready(None),
            }
        }));
        let mut parts = parts(body, "edge".into(), FORM.len());
        let value = parts.next_field().await?.unwrap().text().await?;
        assert!(parts.next_field().await?.is_none());
        Ok(value)
    }

    #[tokio::test]
    async fn a_form_is_read_however_its_pieces_arrive() {
        for (first, second) in (0..=FORM.len()).map(|cut| FORM.split_at(cut)) {
            for polls in 0..4 {
                let value = read(first, polls, second).await;
                assert_eq!(value.as_deref(), Ok("Lake & Hill"), "{polls} polls after {first:?}");
            }
        }
    }

    #[tokio::test]
    async fn a_form_that_was_cut_off_is_refused() {
        for cut in 0..FORM.trim_end().len() {
            for polls in 0..4 {
                assert!(read("", polls, &FORM[..cut]).await.is_err(), "{:?}", &FORM[..cut]);
            }
        }
    }
}
