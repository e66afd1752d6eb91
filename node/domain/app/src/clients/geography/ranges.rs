//! A table from ranges of addresses to values, searched by bisection.

use std::cmp::Reverse;
use std::net::IpAddr;

use quorate_core::Cidr;

/// Consecutive addresses, with both ends. IPv4 addresses are numbered as in `::ffff:0:0/96`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Range {
    first: u128,
    last: u128,
}

impl Range {
    const IPV4: Self = Self {
        first: 0xffff_0000_0000,
        last: 0xffff_ffff_ffff,
    };
    /// `2000::/3`.
    const PUBLIC_IPV6: Self = Self {
        first: 1 << 125,
        last: (2 << 125) - 1,
    };

    pub fn new(first: IpAddr, last: IpAddr) -> Option<Self> {
        (first.is_ipv4() == last.is_ipv4() && first <= last).then(|| Self {
            first: number(first),
            last: number(last),
        })
    }

    fn is_ipv4(self) -> bool {
        Self::IPV4.first <= self.first && self.last <= Self::IPV4.last
    }

    fn size(self) -> u128 {
        self.last - self.first + 1
    }
}

impl From<Cidr> for Range {
    fn from(network: Cidr) -> Self {
        let first = number(network.address());
        let prefix = u32::from(network.prefix()) + if network.address().is_ipv4() { 96 } else { 0 };
        let last = first | u128::MAX.checked_shr(prefix).unwrap_or(0);
        Self { first, last }
    }
}

fn number(address: IpAddr) -> u128 {
    match address {
        IpAddr::V4(address) => address.to_ipv6_mapped().to_bits(),
        IpAddr::V6(address) => address.to_bits(),
    }
}

/// Where ranges overlap, the one that starts later applies, so a network overrides a wider one that contains it.
///
/// The families are kept apart, because `::/8` in a list of reserved networks does not mean all of IPv4.
pub(super) struct RangeTable<T> {
    ipv4: Steps<T>,
    ipv6: Steps<T>,
}

/// Each value applies from its start up to the next start.
struct Steps<T> {
    starts: Vec<u128>,
    values: Vec<Option<T>>,
}

impl<T: Copy> RangeTable<T> {
    pub fn new(mut ranges: Vec<(Range, T)>) -> Self {
        ranges.sort_by_key(|(range, _)| (range.first, Reverse(range.last)));
        let family = |is_ipv4| Steps::new(ranges.iter().filter(|(range, _)| range.is_ipv4() == is_ipv4).copied());
        Self {
            ipv4: family(true),
            ipv6: family(false),
        }
    }

    pub fn find(&self, address: IpAddr) -> Option<T> {
        let steps = if address.is_ipv4() { &self.ipv4 } else { &self.ipv6 };
        let wanted = number(address);
        steps.values[steps.starts.partition_point(|start| *start <= wanted).checked_sub(1)?]
    }

    /// Whether it has half of IPv4 or all of public IPv6. A list of unassigned networks rightly has most of IPv6.
    pub fn covers_the_internet(&self) -> bool {
        self.ipv4.count_within(Range::IPV4) >= Range::IPV4.size() / 2
            || self.ipv6.count_within(Range::PUBLIC_IPV6) == Range::PUBLIC_IPV6.size()
    }
}

impl<T: Copy> Steps<T> {
    fn new(sorted: impl Iterator<Item = (Range, T)>) -> Self {
        let (starts, values) = (Vec::new(), Vec::new());
        let mut steps = Self { starts, values };
        // The ends and values of the ranges that cover the current address, the innermost last.
        let mut open = Vec::new();
        for (range, value) in sorted {
            steps.close_before(range.first, &mut open);
            while open.pop_if(|(last, _)| *last <= range.last).is_some() {}
            open.push((range.last, value));
            steps.push(range.first, Some(value));
        }
        steps.close_before(u128::MAX, &mut open);
        steps
    }

    /// How many addresses of a range have a value.
    fn count_within(&self, range: Range) -> u128 {
        let start = |step: usize| (*self.starts.get(step).unwrap_or(&u128::MAX)).clamp(range.first, range.last + 1);
        let covered = (0..self.values.len()).filter(|step| self.values[*step].is_some());
        covered.map(|step| start(step + 1) - start(step)).sum()
    }

    fn close_before(&mut self, address: u128, open: &mut Vec<(u128, T)>) {
        while let Some((last, _)) = open.pop_if(|(last, _)| *last < address) {
            self.push(last + 1, open.last().map(|(_, value)| *value));
        }
    }

    fn push(&mut self, start: u128, value: Option<T>) {
        if self.starts.pop_if(|previous| *previous == start).is_some() {
            self.values.pop();
        }
        self.starts.push(start);
        self.values.push(value);
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn the_table_agrees_with_a_linear_search(ends in prop::collection::vec((0..20u8, 0..20u8), 0..8)) {
            let address = |host| IpAddr::from([10, 0, 0, host]);
            let ranges = ends.iter().filter_map(|ends| Some((Range::new(address(ends.0), address(ends.1))?, *ends)));
            let table = RangeTable::new(ranges.collect());
            for host in 0..=20 {
                let covering = ends.iter().copied().filter(|(first, last)| (*first..=*last).contains(&host));
                let innermost = covering.max_by_key(|(first, last)| (*first, Reverse(*last)));
                prop_assert_eq!(table.find(address(host)), innermost);
            }
        }
    }
}
