//! One import, from the dry run to its result. It runs by itself, with the rights of the session that sent the file.

use std::sync::Arc;

use quorate_api::{CodedMessage, Endpoint, Problem, ReplyRule};
use quorate_app::limits::IMPORT_LIFETIME;
use quorate_import::formats::{Outcome as RowOutcome, RowReport};
use quorate_import::{Destination, ErrorImpact, ImportResult, Phase, Plan, Warning};
use quorate_message::Message;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use tokio::sync::{OwnedSemaphorePermit, watch};
use tokio::time::timeout;

use super::jobs::Snapshot;
use crate::limits;
use crate::prelude::*;

pub(super) struct Job {
    /// Tells it from the user's other imports, so that an old tab cannot apply a newer file.
    pub(super) number: u64,
    /// With all lines of the dry run.
    state: watch::Sender<Snapshot>,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) enum Stage {
    Working {
        phase: Phase,
        done: usize,
        of: usize,
    },
    /// The dry run is there.
    Waiting,
    Discarded,
    Done(ImportResult),
    Stopped(Box<Problem>),
}

impl Stage {
    pub(super) fn begins(phase: Phase) -> Self {
        Self::Working { phase, done: 0, of: 0 }
    }
}

/// The dry run in numbers.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Summary {
    pub(super) format: String,
    pub(super) valid: usize,
    pub(super) invalid: usize,
    pub(super) skipped: usize,
    pub(super) addresses_omitted: u64,
    pub(super) notes: Vec<String>,
    /// The codes of these texts. Earlier releases send only the texts.
    #[serde(default)]
    pub(super) coded: Vec<CodedMessage>,
    #[serde(default)]
    pub(super) warnings: Vec<Warning>,
}

/// A row of the dry run.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Line {
    pub(super) number: u64,
    pub(super) subject: String,
    pub(super) verdict: Verdict,
    /// The column that is wrong, if one is.
    pub(super) field: String,
    pub(super) sentence: String,
    pub(super) notes: Vec<String>,
    /// The codes of these texts. Earlier releases send only the texts.
    #[serde(default)]
    pub(super) coded: Vec<CodedMessage>,
}

/// What needs attention comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum Verdict {
    Invalid,
    Skipped,
    Valid,
}

impl Job {
    pub(super) fn new(number: u64, file: String) -> Arc<Self> {
        let state = watch::Sender::new(Snapshot {
            file,
            stage: Stage::begins(Phase::Checking),
            summary: Summary::default(),
            lines: Vec::new(),
        });
        Arc::new(Self { number, state })
    }

    /// Waits a moment for work to end, so that a small file needs no page of progress.
    pub(super) async fn show(&self, from: usize) -> Snapshot {
        let mut state = self.state.subscribe();
        let rests = state.wait_for(|state| !matches!(state.stage, Stage::Working { .. }));
        let _ = timeout(limits::IMPORT_WAIT, rests).await;
        excerpt(&self.state.borrow(), from)
    }

    /// Moves to `next` if it waits for a decision, and returns the previous state. The first decision counts.
    pub(super) fn decide(&self, next: Stage) -> Snapshot {
        let mut before = excerpt(&self.state.borrow(), 0);
        self.state.send_modify(|state| {
            before.stage = state.stage.clone();
            if let Stage::Waiting = state.stage {
                (state.stage, state.lines) = (next, Vec::new());
            }
        });
        before
    }

    /// Shows the dry run, and returns whether it is to be applied.
    async fn offer(&self, plan: &Plan) -> bool {
        let (report, totals) = (&plan.report, plan.report.totals());
        let mut lines: Vec<Line> = report.rows.iter().map(line).collect();
        lines.sort_by_key(|line| line.verdict);
        let summary = Summary {
            format: report.format.to_string(),
            valid: totals.ok,
            invalid: totals.wrong,
            skipped: totals.skipped,
            addresses_omitted: plan.omitted.addresses,
            notes: report.notes.iter().map(Message::to_string).collect(),
            coded: report.notes.iter().filter_map(CodedMessage::of).collect(),
            warnings: plan.warnings(),
        };
        self.state
            .send_modify(|state| (state.stage, state.summary, state.lines) = (Stage::Waiting, summary, lines));
        let mut state = self.state.subscribe();
        let decided = state.wait_for(|state| !matches!(state.stage, Stage::Waiting));
        let _ = timeout(IMPORT_LIFETIME, decided).await;
        matches!(self.decide(Stage::Discarded).stage, Stage::Working { .. })
    }
}

fn excerpt(whole: &Snapshot, from: usize) -> Snapshot {
    let lines = whole.lines.iter().skip(from).take(limits::IMPORT_LINES);
    Snapshot {
        file: whole.file.clone(),
        stage: whole.stage.clone(),
        summary: whole.summary.clone(),
        lines: lines.cloned().collect(),
    }
}

fn line(row: &RowReport) -> Line {
    let (verdict, field, sentence) = match row.outcome.clone() {
        RowOutcome::Ok { summary } => (Verdict::Valid, String::new(), summary),
        RowOutcome::Wrong { field, sentence } => (Verdict::Invalid, field.into_owned(), sentence),
        RowOutcome::Skipped { reason } => (Verdict::Skipped, String::new(), reason),
    };
    let messages = row.notes.iter().chain([&sentence]);
    Line {
        number: row.line,
        subject: row.subject.clone(),
        verdict,
        field,
        sentence: sentence.to_string(),
        notes: row.notes.iter().map(Message::to_string).collect(),
        coded: messages.filter_map(CodedMessage::of).collect(),
    }
}

/// Does the work of a job.
pub(super) struct Runner {
    pub(super) visit: Visit,
    pub(super) job: Arc<Job>,
}

impl Runner {
    pub(super) async fn run(self, plan: Plan, _place: OwnedSemaphorePermit) {
        let end = self.carry_out(plan).await;
        let end = end.unwrap_or_else(|refused| Stage::Stopped(refused.0));
        self.job.state.send_modify(|state| state.stage = end);
    }

    async fn carry_out(&self, mut plan: Plan) -> Result<Stage, Refused> {
        plan.look(self).await?;
        if !self.job.offer(&plan).await {
            return Ok(Stage::Discarded);
        }
        // Only someone who was shown invalid rows has agreed to leave rows out.
        let skip_wrong = plan.report.totals().wrong > 0;
        Ok(Stage::Done(plan.apply(self, skip_wrong).await?))
    }
}

impl Destination for Runner {
    type Error = Refused;

    async fn call<Req: Serialize, Res: DeserializeOwned>(
        &self,
        endpoint: Endpoint<Req, Res>,
        names: &[&str],
        body: Option<&Req>,
    ) -> Result<Res, Refused> {
        // A call in this process may never wait, and logins need the thread too.
        tokio::task::yield_now().await;
        let call = names.iter().fold(self.visit.api(endpoint), |call, name| call.at(name));
        match body {
            Some(body) => call.send(body).await,
            None => call.call().await,
        }
    }

    async fn reply_rules(&self) -> Result<Vec<ReplyRule>, Refused> {
        self.visit.api(ReplyRule::LIST).all().await
    }

    fn setback(refused: &Refused) -> ErrorImpact {
        use ProblemKind::*;
        match refused.kind {
            NoQuorum | Overloaded | NoVerdict | TooManyRequests | OutcomeUnknown => ErrorImpact::Passing,
            Invalid => ErrorImpact::Invalid(match refused.errors.first() {
                Some(error) => format!("{} {}", error.field, error.problem),
                None => refused.detail.as_ref().unwrap_or(&refused.title).clone(),
            }),
            _ => ErrorImpact::Final,
        }
    }

    fn progress(&self, phase: Phase, done: usize, of: usize) {
        let stage = Stage::Working { phase, done, of };
        self.job.state.send_modify(|state| state.stage = stage);
    }
}
