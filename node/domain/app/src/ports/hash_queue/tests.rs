use quorate_core::site_of;
use quorate_queue::{Lane, Source};

use super::*;

const ALICE: Lane = Lane {
    client: 1,
    source: Source::Shared(1),
    user: 1,
};

fn soon() -> Instant {
    Instant::now() + Duration::from_secs(30)
}

impl HashQueue {
    /// Has the bounds of a queue with one thread.
    pub(crate) fn without_threads() -> Self {
        Self {
            shared: Arc::new(Shared::new(1)),
            threads: 0,
            in_place: false,
        }
    }

    pub(crate) fn work_off(&self) {
        self.shared.work_off();
    }

    /// Fills the share of the lane's source with jobs of other users.
    pub(crate) fn flood(&self, lane: Lane) {
        for user in 0..limits::HASHES_WAITING_PER_THREAD as u64 {
            let _ = self.submit(Lane { user, ..lane }.into(), Some(Box::new(|_| ())));
        }
    }
}

fn bytes(text: &str) -> Zeroizing<Vec<u8>> {
    Zeroizing::new(text.as_bytes().to_vec())
}

#[tokio::test]
async fn a_password_is_computed_and_verified() {
    let queue = HashQueue::with_threads(1).unwrap();
    let verifier = queue.compute(ALICE, bytes("right"), [1; 16], soon()).await.unwrap();
    let verifier = Arc::new(verifier);
    let verify = |password| queue.verify(ALICE, verifier.clone(), bytes(password), soon());
    assert_eq!(verify("right").await, Ok(true));
    assert_eq!(verify("wrong").await, Ok(false));
    assert_eq!(queue.figures().computed_total, 3);
    assert_eq!((queue.figures().waiting, queue.figures().in_flight), (0, 0));
}

/// A queue without threads does not process anything, so waiting items can be counted.
#[tokio::test]
async fn a_user_a_client_and_the_whole_queue_each_have_a_bound() {
    let queue = HashQueue::without_threads();
    let submit = |client: u64, user: u64| queue.submit(Lane { client, user, ..ALICE }.into(), Some(Box::new(|_| ())));
    for _ in 0..limits::HASHES_WAITING_PER_USER {
        submit(1, 1).unwrap();
    }
    assert_eq!(submit(1, 1).err(), Some(HashRefused));
    let mut user = 2;
    while queue.figures().waiting < limits::HASHES_WAITING_PER_CLIENT_AND_THREAD {
        submit(1, user).unwrap();
        user += 1;
    }
    // The client's share is full. Its other users displace the first one, until each has one place.
    for _ in 1..limits::HASHES_WAITING_PER_USER {
        submit(1, user).unwrap();
        user += 1;
    }
    assert_eq!(submit(1, user).err(), Some(HashRefused));
    // The second client fills the queue, and then displaces the first until both have half of it.
    for _ in 0..limits::HASHES_WAITING_PER_THREAD / 2 {
        submit(2, user).unwrap();
        user += 1;
    }
    let displaced = queue.figures().refused_overload_total;
    assert_eq!(queue.figures().waiting, limits::HASHES_WAITING_PER_THREAD);
    assert_eq!(submit(2, user).err(), Some(HashRefused));
    let figures = queue.figures();
    assert_eq!(
        (figures.refused_lane_total, figures.refused_overload_total),
        (1 + limits::HASHES_WAITING_PER_USER as u64, displaced + 1)
    );
}

#[test]
fn a_displaced_job_is_refused_and_a_user_at_another_address_gets_its_place() {
    let queue = HashQueue::with_threads(0).unwrap();
    queue.shared.inner.lock().queue = FairQueue::new(Bounds {
        per_user: 2,
        per_address: 2,
        per_client: 2,
        total: 9,
        is_one_per_user: true,
    });
    let submit = |address: &str| {
        let source = Source::Address(site_of(address.parse().unwrap()));
        queue.submit(Lane { source, ..ALICE }.into(), Some(Box::new(|_| ())))
    };
    let _first = submit("2001:db8::1").unwrap();
    let mut second = submit("2001:db8::2").unwrap();
    assert_eq!(submit("2001:db8::3").err(), Some(HashRefused), "the same user and /64");
    submit("2001:db8:0:1::1").unwrap();
    assert_eq!(second.try_recv().unwrap().err(), Some(HashRefused));
}

#[tokio::test]
async fn abandoned_jobs_are_not_hashed() {
    let queue = HashQueue::without_threads();
    let shared = Arc::clone(&queue.shared);
    let verifier = Arc::new(PasswordVerifier::dummy());
    let late = queue.verify(ALICE, verifier.clone(), bytes("x"), Instant::now()).await;
    assert_eq!(late, Err(HashRefused));
    // A thread only starts now: the first job is abandoned, the second is not.
    std::thread::spawn(move || shared.work());
    assert_eq!(queue.verify(ALICE, verifier, bytes("x"), soon()).await, Ok(false));
    assert_eq!(queue.figures().computed_total, 1);
}

#[tokio::test]
async fn many_at_once_are_all_answered() {
    let queue = Arc::new(HashQueue::with_threads(2).unwrap());
    let verifier = Arc::new(queue.compute(ALICE, bytes("right"), [1; 16], soon()).await.unwrap());
    let mut under_way = tokio::task::JoinSet::new();
    for user in 0..24 {
        let (queue, verifier) = (Arc::clone(&queue), Arc::clone(&verifier));
        let lane = Lane {
            client: user % 3,
            user: user % 8,
            ..ALICE
        };
        let password = bytes(if user % 2 == 0 { "right" } else { "wrong" });
        under_way.spawn(async move { (user, queue.verify(lane, verifier, password, soon()).await) });
    }
    for (user, matched) in under_way.join_all().await {
        assert_eq!(matched, Ok(user % 2 == 0));
    }
}
