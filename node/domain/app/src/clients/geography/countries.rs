//! The built-in countries of addresses. `data/README.md` has their source and the format.

use std::net::IpAddr;
use std::sync::LazyLock;

use crate::limits;

static FILE: &[u8] = include_bytes!("../../../data/countries.bin");

/// The file begins with 256 codes of two letters.
const CODES_BYTES: usize = 512;

/// Places from which a search can begin. Made when the first address is looked up.
static MARKS: LazyLock<Vec<Range>> = LazyLock::new(|| {
    let first = Range {
        start: 0,
        at: CODES_BYTES,
    };
    first.onward().step_by(limits::RANGES_PER_MARK).collect()
});

pub(super) fn of(address: IpAddr) -> Option<&'static str> {
    let number = match address {
        IpAddr::V4(address) => address.to_bits().into(),
        // The lowest numbers stand for IPv4.
        IpAddr::V6(address) => Some(address.to_bits()).filter(|number| *number > u32::MAX.into())?,
    };
    let mark = MARKS[..MARKS.partition_point(|mark| mark.start <= number)].last()?;
    code(FILE[mark.onward().take_while(|range| range.start <= number).last()?.at])
}

pub(super) fn exists(country: &str) -> bool {
    let codes = FILE[..CODES_BYTES].as_chunks::<2>().0;
    country != "--"
        && country
            .as_bytes()
            .try_into()
            .is_ok_and(|letters| codes.contains(letters))
}

fn code(number: u8) -> Option<&'static str> {
    let letters = &FILE[usize::from(number) * 2..][..2];
    str::from_utf8(letters).ok().filter(|code| *code != "--")
}

/// Addresses in one country: the first of them, and where the file describes them.
#[derive(Clone, Copy)]
struct Range {
    start: u128,
    at: usize,
}

impl Range {
    fn onward(self) -> impl Iterator<Item = Range> {
        std::iter::successors(Some(self), |range| {
            let groups = FILE.get(range.at + 1..)?;
            let last = groups.iter().position(|group| group & 0x80 == 0)?;
            let rest = groups[1..=last]
                .iter()
                .rfold(0, |rest: u128, group| (rest << 7) | u128::from(group & 0x7f));
            Some(Range {
                // The last range ends with the last address.
                start: range.start.checked_add((rest * 2 + 1) << (groups[0] & 0x7f))?,
                at: range.at + last + 2,
            })
        })
    }
}
