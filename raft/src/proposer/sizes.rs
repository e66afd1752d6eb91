//! How many commands the next batch should wait for.
//!
//! Clients that are answered together ask again together. If the first of them were sent at once, it would take a whole
//! entry for itself, and the others would wait for that entry.

use crate::limits;

/// The numbers of commands in the last batches.
#[derive(Default)]
pub struct RecentSizes([usize; limits::RECENT_BATCHES]);

impl RecentSizes {
    pub fn note(&mut self, commands: usize) {
        self.0.rotate_right(1);
        self.0[0] = commands;
    }

    /// Three quarters of their mean. Waiting for the whole mean would leave the processors idle for the last few.
    pub fn expected(&self) -> usize {
        let mean = self.0.iter().sum::<usize>().div_ceil(self.0.len());
        (3 * mean).div_ceil(4)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_expectation_follows_the_load_and_ends_with_it() {
        let mut sizes = RecentSizes::default();
        let mut after_batches_of = |commands| {
            (0..limits::RECENT_BATCHES).for_each(|_| sizes.note(commands));
            sizes.expected()
        };
        assert_eq!(after_batches_of(1), 1);
        assert_eq!(after_batches_of(400), 300);
        assert_eq!(after_batches_of(1), 1);
    }
}
