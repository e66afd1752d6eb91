//! Lists of factors. Every node plans every login, so they are kept off the heap.

use smallvec::SmallVec;

use crate::{limits, stored::configured::Factor};

/// A list that usually has at most one item for each factor. It can grow beyond that.
pub type PerFactor<T> = SmallVec<[T; limits::FACTORS_PER_APPLICATION]>;

/// The password first, then the codes in their order.
pub(super) fn in_order_of_judging(factors: &[Factor]) -> PerFactor<Factor> {
    let mut factors = PerFactor::<Factor>::from_slice(factors);
    factors.sort_by_key(|factor| *factor != Factor::Password);
    factors
}

/// Removes the items that match, and returns them. Both lists keep their order.
pub(super) fn extract<T: Copy>(list: &mut PerFactor<T>, matches: impl Fn(T) -> bool) -> PerFactor<T> {
    let extracted = list.iter().copied().filter(|item| matches(*item)).collect();
    list.retain(|item| !matches(*item));
    extracted
}
