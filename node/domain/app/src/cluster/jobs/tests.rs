//! The list is shared by all tests, so each uses a job that nothing else in this crate starts.

use std::future::pending;

use super::*;

const NOW_MS: u64 = 100_000_000;
const SECOND: Duration = Duration::from_secs(1);

/// Why the job fails, and the age of its last success in seconds.
fn seen(job: Job) -> Option<(String, Option<u64>)> {
    let report = reports(NOW_MS).into_iter().find(|it| it.job() == Some(job))?;
    let age_s = report.last_success_ms.map(|at_ms| (NOW_MS - at_ms) / 1_000);
    Some((report.state.failure().to_string(), age_s))
}

#[tokio::test(start_paused = true)]
async fn a_hung_loop_fails_its_job_at_the_deadline_and_an_idle_one_does_not() {
    let (mut background, job) = (Background::default(), Job::Syslog);
    background.spawn(job, idle(pending()));
    sleep(2 * job.deadline()).await;
    assert_eq!(seen(job), Some((String::new(), Some(0))));

    background.spawn(job, async {
        next_round().await;
        pending().await
    });
    sleep(job.deadline()).await;
    assert_eq!(seen(job), Some((String::new(), Some(600))));
    sleep(SECOND).await;
    assert_eq!(seen(job), Some((msg::job_overdue(10).to_string(), Some(601))));

    background.into_tasks().shutdown().await;
    assert_eq!(seen(job), None);
}

#[tokio::test(start_paused = true)]
async fn a_failure_is_shown_until_a_round_has_succeeded() {
    let (mut background, job) = (Background::default(), Job::Backups);
    background.spawn(job, async {
        fail(Message::verbatim("no space"));
        pause(2 * SECOND).await;
        sleep(2 * SECOND).await;
        idle(pending()).await
    });
    sleep(SECOND).await;
    for (why, age_s) in [("no space", None), ("no space", None), ("", Some(0))] {
        assert_eq!(seen(job), Some((why.to_owned(), age_s)));
        sleep(2 * SECOND).await;
    }
}

#[tokio::test]
async fn a_job_that_has_panicked_stays_in_the_list() {
    let job = Job::Statistics;
    assert!(
        tokio::spawn(job.watch(async { panic!("a planted bug") }))
            .await
            .is_err()
    );
    assert_eq!(seen(job), Some((msg::job_stopped().to_string(), None)));
}

#[tokio::test(start_paused = true)]
async fn a_planned_attempt_is_shown_until_a_round_does_not_repeat_it() {
    let kind = ServiceKind::Acme;
    let work = async {
        plan(kind, "a", Instant::now() + 3 * SECOND);
        pause(SECOND).await;
        assert_eq!(["a", "b"].map(|it| next_attempt(kind, it)), [Some(2 * SECOND), None]);
        next_round().await;
        assert_eq!(next_attempt(kind, "a"), None);
    };
    Job::HttpsCertificates.watch(work).await;
}
