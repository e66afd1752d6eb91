//! Verifies an export: its segments must lead to the heads that nodes signed, and the signatures must be valid.
//!
//! Everything in an export is public: segments, heads, certificates. What an attacker who wrote the export cannot forge
//! is what the auditor adds: the CA certificate, an earlier `heads.json`, or a head that was stored elsewhere.

use std::{collections::BTreeMap, fs, ops::Range, path::Path};

use data_encoding::{BASE64, HEXLOWER};
use quorate_api::{AuditHeads, AuditVerification, HeadSignature, SignedHead};
use quorate_cli::{
    audit_files::{self, HEADS, read_segment, unreadable},
    exit::{Done, Exit, Failure, OrFail},
    output::remark,
};
use quorate_core::{
    State,
    audit::{AuditRecord, Chain, ChainFault, Checkpoint, Head, Segment, Verifier, head_statement},
    limits::RECORDS_PER_SEGMENT,
    restore::LaterAudit,
};
use quorate_raft::{pki, signing::signer_of};

/// Verifies the export in `dir`.
///
/// # Errors
/// The files are not an export. If it is not valid, the result says why.
pub fn verify(
    dir: &Path,
    ca: Option<&Path>,
    earlier: Option<&Path>,
    expected_head: Option<String>,
) -> Done<AuditVerification> {
    let heads = read_heads(&dir.join(HEADS))?;
    let trusted = match ca {
        Some(file) => read_certificates(file)?,
        None => {
            let der = decode(&heads.ca_certificate)?;
            remark(format!(
                "note: the signatures are checked with the CA certificate in the export itself.\n\
                 Use --ca, or compare its SHA-256 with that of your cluster's certificate:\n{}",
                HEXLOWER.encode(&pki::fingerprint(&der))
            ));
            vec![der]
        }
    };
    let mut waypoints = Waypoints::default();
    waypoints.add(&heads, "")?;
    if let Some(file) = earlier {
        waypoints.add(&read_heads(file)?, "the earlier export: ")?;
    }
    if let Some(head) = expected_head {
        waypoints.must(heads.now.records, parse_array(&head)?, "the expected head".to_owned());
    }
    let cluster = parse_array(&heads.cluster_id)?;
    let all = with_other_authorities(&heads, &trusted)?;
    let earlier_heads = heads.signed.iter().map(|head| checked(head, &cluster, &all));
    let mut signed = earlier_heads.collect::<Done<Vec<SignedHead>>>()?;
    signed.push(checked(&heads.now, &cluster, &trusted)?);
    let bad = signed.iter().find(|head| !head.good);
    let bad = bad.map(|SignedHead { node, records, .. }| {
        format!("the signature of node {node} over {records} records is not from this cluster")
    });
    let (problem, unreadable_seq) = match (follow(dir, &heads, &waypoints)?, bad) {
        (Followed::Broken(problem), _) | (_, Some(problem)) => (Some(problem), None),
        (Followed::Newer(seq), None) => (Some(ChainFault::NewerRecord { seq }.to_string()), Some(seq)),
        (Followed::Intact, None) => (None, None),
    };
    Ok(AuditVerification {
        ok: problem.is_none(),
        unreadable_seq,
        first_seq: heads.first_seq,
        records: heads.now.records,
        head: heads.now.head,
        signed,
        problem,
    })
}

/// Where the state comes from that a new cluster is founded on.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Source {
    Backup,
    /// Its last records may never have been committed, and then the other nodes have different ones in their place.
    Survivor,
    /// The same applies to the backup of a stopped node.
    UnconfirmedBackup,
}

/// What the export in `dir` says about the time after `state`, if it is valid and has the same history.
///
/// # Errors
/// The files are not an export, or it is not valid, or it does not continue from the state.
pub fn since(dir: &Path, state: &State, source: Source) -> Done<LaterAudit> {
    let heads = read_heads(&dir.join(HEADS))?;
    let refused = |why: String| {
        let message = format!("the audit export in {} cannot be used: {why}", dir.display());
        Failure::new(Exit::AuditBroken, message)
    };
    let (chain, cluster_id) = (state.audit(), parse_array::<16>(&heads.cluster_id)?);
    let (name, shared) = match source {
        Source::Backup => ("the backup", chain.next_seq()),
        Source::UnconfirmedBackup => ("the backup", first_difference(dir, &heads, chain)?),
        Source::Survivor => ("this node", first_difference(dir, &heads, chain)?),
    };
    let Some(cluster) = state.cluster().filter(|cluster| cluster.id == cluster_id) else {
        return Err(refused(format!("it is from a different cluster than {name}")));
    };
    if heads.first_seq > shared || heads.now.records < shared {
        let (first, last) = (heads.first_seq, heads.now.records);
        let why = format!("it has records {first} to {last}, but {name} ends with {shared}");
        return Err(refused(why));
    }
    let mut waypoints = Waypoints::default();
    waypoints.add(&heads, "")?;
    if shared == chain.next_seq() {
        waypoints.must(shared, chain.head(), format!("the head of {name}"));
    }
    let authorities = Vec::from_iter(cluster.authorities_of_head(heads.now.records).map(<[u8]>::to_vec));
    if !checked(&heads.now, &cluster.id, &authorities)?.good {
        return Err(refused(format!(
            "its head was not signed by a node of {name}'s cluster, or the CA has been rotated since then"
        )));
    }
    match follow(dir, &heads, &waypoints)? {
        Followed::Broken(problem) => Err(refused(problem)),
        Followed::Newer(seq) => Err(Failure::refused(ChainFault::NewerRecord { seq }.to_string())),
        Followed::Intact => read_since(dir, shared..heads.now.records),
    }
}

/// The first record that differs between the export and a survivor's chain, or else the end of that chain. Only the
/// records in memory are compared: all others are older than the survivor's snapshot, and so were committed.
fn first_difference(dir: &Path, heads: &AuditHeads, chain: &Chain) -> Done<u64> {
    let open = chain.open_as_segment();
    for own in chain.closed_segments().iter().map(|closed| &**closed).chain([&open]) {
        let Some(exported) = read_segment(dir, own.number())? else {
            continue;
        };
        let mut pairs =
            (own.number() * RECORDS_PER_SEGMENT..heads.now.records).zip(own.records().iter().zip(exported.records()));
        if let Some((seq, _)) = pairs.find(|(_, (own, exported))| own != exported) {
            return Ok(seq);
        }
    }
    Ok(chain.next_seq())
}

/// Reads the wanted records of a valid chain.
fn read_since(dir: &Path, wanted: Range<u64>) -> Done<LaterAudit> {
    let mut since = LaterAudit::default();
    for number in wanted.start / RECORDS_PER_SEGMENT..wanted.end.div_ceil(RECORDS_PER_SEGMENT) {
        let segment = read_segment(dir, number)?.ok_or_else(|| unreadable("a segment is missing"))?;
        for record in segment.records() {
            let record = AuditRecord::from_bytes(record).map_err(unreadable)?;
            if wanted.contains(&record.seq) {
                since.take(&record);
            }
        }
    }
    Ok(since)
}

/// Heads that the chain must have, by the number of records that they cover.
#[derive(Default)]
struct Waypoints(BTreeMap<u64, Vec<(Head, String)>>);

impl Waypoints {
    fn add(&mut self, heads: &AuditHeads, of: &str) -> Done {
        self.must(
            heads.first_seq,
            parse_array(&heads.base)?,
            format!("{of}the checkpoint"),
        );
        for head in heads.signed.iter().chain([&heads.now]) {
            let who = format!("{of}the head that node {} signed", head.node);
            self.must(head.records, parse_array(&head.head)?, who);
        }
        Ok(())
    }

    fn must(&mut self, records: u64, head: Head, who: String) {
        self.0.entry(records).or_default().push((head, who));
    }

    /// Who expects a different head here, if anyone.
    fn contradiction(&self, records: u64, head: Head) -> Option<String> {
        let others = self.0.get(&records)?;
        let (_, who) = others.iter().find(|(other, _)| *other != head)?;
        Some(format!(
            "the first {records} records do not match {who}: they were changed, or are from another cluster"
        ))
    }
}

enum Followed {
    Intact,
    /// With the first problem.
    Broken(String),
    /// It leads to its heads, but the record with this number is from a later release.
    Newer(u64),
}

fn follow(dir: &Path, heads: &AuditHeads, waypoints: &Waypoints) -> Done<Followed> {
    let checkpoint = Checkpoint {
        segment: heads.first_seq / RECORDS_PER_SEGMENT,
        head: parse_array(&heads.base)?,
    };
    let mut verifier = Verifier::from(checkpoint);
    if let Some(problem) = waypoints.contradiction(heads.first_seq, checkpoint.head) {
        return Ok(Followed::Broken(problem));
    }
    while verifier.so_far().next_seq() < heads.now.records {
        let number = verifier.so_far().next_seq() / RECORDS_PER_SEGMENT;
        let Some(segment) = read_segment(dir, number)? else {
            return Ok(Followed::Broken(format!("segment {number} is missing or damaged")));
        };
        if let Err(problem) = follow_segment(&mut verifier, &segment, heads.now.records, waypoints) {
            return Ok(Followed::Broken(problem));
        }
    }
    // The waypoints have checked the head.
    let head = verifier.so_far().head;
    Ok(match verifier.finish(head) {
        Err(ChainFault::NewerRecord { seq }) => Followed::Newer(seq),
        Err(fault) => Followed::Broken(fault.to_string()),
        Ok(_) => Followed::Intact,
    })
}

/// Verifies a closed segment as a whole, and as many records of the open one as the export's head covers.
fn follow_segment(verifier: &mut Verifier, segment: &Segment, upto: u64, waypoints: &Waypoints) -> Result<(), String> {
    let fault = |fault: ChainFault| fault.to_string();
    let begins = verifier.so_far();
    let ends = begins.next_seq() + RECORDS_PER_SEGMENT;
    let mut by_record = verifier.clone();
    if ends <= upto {
        verifier.segment(segment).map_err(fault)?;
    } else if segment.base() != begins.head {
        let segment = segment.number();
        return Err(fault(ChainFault::BrokenLink { segment }));
    }
    let wanted = (upto - begins.next_seq()).min(RECORDS_PER_SEGMENT);
    for place in 0..wanted as usize {
        let seq = by_record.so_far().next_seq();
        let record = segment
            .records()
            .get(place)
            .ok_or_else(|| format!("the records end at number {seq}; the rest, up to {upto}, is missing"))?;
        by_record.record(record).map_err(fault)?;
        let now = by_record.so_far();
        if let Some(problem) = waypoints.contradiction(now.next_seq(), now.head) {
            return Err(problem);
        }
    }
    *verifier = by_record;
    Ok(())
}

/// The newest head covers all records, and needs a CA that the auditor trusts. Earlier heads may be from before a
/// rotation.
fn with_other_authorities(heads: &AuditHeads, trusted: &[Vec<u8>]) -> Done<Vec<Vec<u8>>> {
    let mut all = trusted.to_vec();
    for other in &heads.other_ca_certificates {
        let other = decode(other)?;
        if !heads.signed.is_empty() && !all.contains(&other) {
            remark(format!(
                "note: earlier heads are also checked with this CA from the export itself:\n{}",
                HEXLOWER.encode(&pki::fingerprint(&other))
            ));
            all.push(other);
        }
    }
    Ok(all)
}

fn checked(head: &HeadSignature, cluster: &[u8; 16], authorities: &[Vec<u8>]) -> Done<SignedHead> {
    let statement = head_statement(cluster, head.records, &parse_array(&head.head)?);
    let (certificate, signature) = (decode(&head.certificate)?, decode(&head.signature)?);
    Ok(SignedHead {
        node: head.node,
        records: head.records,
        head: head.head.clone(),
        good: authorities
            .iter()
            .any(|ca| signer_of(cluster, ca, &certificate, &statement, &signature) == Some(head.node)),
    })
}

fn read_heads(file: &Path) -> Done<AuditHeads> {
    let heads = audit_files::read_heads(file)?;
    if heads.unconfirmed {
        let file = file.display();
        remark(format!(
            "warning: {file} was exported without a quorum, so it is possibly behind"
        ));
    }
    Ok(heads)
}

fn read_certificates(file: &Path) -> Done<Vec<Vec<u8>>> {
    let bytes = fs::read(file).or_fail(file.display())?;
    quorate_pem::certificates(&bytes).map_err(|why| Failure::refused(format!("{} {}", file.display(), why.message())))
}

fn decode(text: &str) -> Done<Vec<u8>> {
    BASE64.decode(text.as_bytes()).map_err(unreadable)
}

fn parse_array<const N: usize>(text: &str) -> Done<[u8; N]> {
    let bytes = HEXLOWER.decode(text.to_ascii_lowercase().as_bytes());
    let wrong_length = |_| unreadable(format_args!("\"{text}\" does not have {N} bytes"));
    bytes.map_err(unreadable)?.try_into().map_err(wrong_length)
}
