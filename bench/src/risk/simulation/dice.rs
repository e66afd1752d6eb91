//! The simulation's only source of randomness: SplitMix64.

pub struct Dice(u64);

impl Dice {
    /// The same keys give the same numbers, so a fact about an address can be derived instead of stored.
    pub fn keyed(keys: &[u64]) -> Self {
        Self(keys.iter().fold(0, |state, key| Self(state ^ key).draw()))
    }

    pub fn draw(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let z = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    pub fn below(&mut self, end: u64) -> u64 {
        self.draw() % end
    }

    pub fn between(&mut self, low: f64, high: f64) -> f64 {
        low + (high - low) * (self.draw() >> 11) as f64 / (1u64 << 53) as f64
    }

    pub fn chance(&mut self, probability: f64) -> bool {
        self.between(0.0, 1.0) < probability
    }

    /// One of the choices, in proportion to its weight.
    pub fn pick<T>(&mut self, choices: impl IntoIterator<Item = (T, u64)> + Clone) -> T {
        let mut left = self.below(choices.clone().into_iter().map(|(_, weight)| weight).sum());
        for (choice, weight) in choices {
            if left < weight {
                return choice;
            }
            left -= weight;
        }
        unreachable!("the number is below the sum of the weights")
    }

    /// A number from the Poisson distribution with this mean.
    pub fn poisson(&mut self, mean: f64) -> usize {
        let products = std::iter::successors(Some(1.0), |product| Some(product * self.between(0.0, 1.0)));
        products.skip(1).take_while(|product| *product > (-mean).exp()).count()
    }
}
