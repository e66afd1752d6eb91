//! The factors of a plan: who demands each, and which waiver is offered for it.
//!
//! Planning adds demands and offers, and narrows the kinds of codes. It never takes a waiver back: whether a factor is
//! asked for or waived always follows from [`covers`].

use smallvec::SmallVec;
use strum::IntoEnumIterator;

use crate::{
    limits,
    plan::{Source, Waiver, covers},
    stored::{configured::Factor, records::CodeKinds},
    values::level::Level,
};

/// A list that usually has at most one item for each factor. It can grow beyond that. Every node plans every login, so
/// these lists are kept off the heap.
pub type PerFactor<T> = SmallVec<T, { limits::FACTORS_PER_APPLICATION }>;

/// The demands of one login.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Demands {
    level: Level,
    /// The password first, then the codes in their order.
    all: PerFactor<Demand>,
    /// Derived from `all`, like the next field.
    asked: PerFactor<Factor>,
    waived: PerFactor<(Factor, Waiver)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Demand {
    factor: Factor,
    /// One bit for each [`Source`].
    sources: u8,
    offer: Option<Waiver>,
}

impl Demand {
    fn new(source: Source, factor: Factor) -> Self {
        Demand {
            factor,
            sources: 1 << source as u8,
            offer: None,
        }
    }

    fn raise(&mut self, source: Source) {
        self.sources |= 1 << source as u8;
    }

    fn is_covered_by(&self, waiver: Waiver, level: Level) -> bool {
        let mut sources = Source::iter().filter(|source| self.sources & (1 << *source as u8) != 0);
        sources.all(|source| covers(waiver, source, level).includes(self.factor))
    }

    fn waiver(&self, level: Level) -> Option<Waiver> {
        self.offer.filter(|waiver| self.is_covered_by(*waiver, level))
    }

    fn is_asked(&self, level: Level) -> bool {
        self.waiver(level).is_none()
    }

    fn is_password(&self) -> bool {
        self.factor == Factor::Password
    }
}

impl Demands {
    pub fn new(level: Level, source: Source, factors: impl IntoIterator<Item = Factor>) -> Self {
        let mut all: PerFactor<Demand> = factors.into_iter().map(|it| Demand::new(source, it)).collect();
        all.sort_by_key(|demand| !demand.is_password());
        Self::of(level, all)
    }

    /// The factors that must be proven.
    pub fn asked(&self) -> &[Factor] {
        &self.asked
    }

    /// The other factors, in the order of their waivers.
    pub fn waived(&self) -> &[(Factor, Waiver)] {
        &self.waived
    }

    /// Offers a waiver for these of the factors that are asked for.
    pub fn offer(&mut self, waiver: Waiver, mut applies: impl FnMut(Factor) -> bool) {
        for demand in self.asked_mut() {
            if applies(demand.factor) {
                demand.offer = Some(waiver);
            }
        }
        self.settle();
    }

    /// Offers a waiver for the factor at this index of [`Self::asked`].
    pub fn offer_at(&mut self, index: usize, waiver: Waiver) {
        let mut indexes = 0..;
        self.offer(waiver, |_| indexes.next() == Some(index));
    }

    /// Demands one more factor.
    pub fn add(&mut self, source: Source, factor: Factor) {
        match factor {
            Factor::Password => self.all.insert(0, Demand::new(source, factor)),
            Factor::Code(_) => self.all.push(Demand::new(source, factor)),
        }
        self.settle();
    }

    /// Has this source demand the password, too.
    pub fn raise_password(&mut self, source: Source) {
        match self.all.iter().position(Demand::is_password) {
            Some(place) => self.raise_at(place, source),
            None => self.add(source, Factor::Password),
        }
    }

    /// Has this source demand every code, too.
    pub fn raise_codes(&mut self, source: Source) {
        for demand in self.all.iter_mut().filter(|demand| !demand.is_password()) {
            demand.raise(source);
        }
        self.settle();
    }

    /// Has this source demand the factor at a place, too.
    pub fn raise_at(&mut self, place: usize, source: Source) {
        self.all[place].raise(source);
        self.settle();
    }

    /// Has this source demand the code at a place, with fewer kinds. A code that is waived stays so, and the narrower
    /// one follows it. Returns how many places that has inserted.
    pub fn narrow_at(&mut self, place: usize, source: Source, kinds: CodeKinds) -> usize {
        if self.all[place].is_asked(self.level) {
            self.all[place].factor = Factor::Code(kinds);
            self.raise_at(place, source);
            return 0;
        }
        self.all.insert(place + 1, Demand::new(source, Factor::Code(kinds)));
        self.settle();
        1
    }

    /// The place and the kinds of each code that is asked for, or else of each that is waived.
    pub fn codes(&self) -> PerFactor<(usize, CodeKinds)> {
        let asks_for_code = self.asked.iter().any(|factor| *factor != Factor::Password);
        let listed = (0..).zip(&self.all);
        listed
            .filter(|(_, demand)| demand.is_asked(self.level) == asks_for_code)
            .filter_map(|(place, demand)| Some((place, demand.factor.code_kinds()?)))
            .collect()
    }

    /// Changes the kinds of the codes that are asked for.
    pub fn edit_codes(&mut self, edit: impl FnOnce(&mut [CodeKinds])) {
        let mut codes: PerFactor<CodeKinds> = self.asked.iter().filter_map(|it| it.code_kinds()).collect();
        edit(&mut codes);
        for (demand, kinds) in self.asked_mut().filter(|it| !it.is_password()).zip(codes) {
            demand.factor = Factor::Code(kinds);
        }
        self.settle();
    }

    /// Demands these codes in place of those that are asked for, of a user who has no token for them yet.
    pub fn replace_codes(&mut self, source: Source, codes: impl IntoIterator<Item = CodeKinds>) {
        let level = self.level;
        self.all.retain(|it| it.is_password() || !it.is_asked(level));
        self.all
            .extend(codes.into_iter().map(|it| Demand::new(source, Factor::Code(it))));
        self.settle();
    }

    /// Asks for these codes after the others.
    pub fn put_last(&mut self, is_last: impl Fn(CodeKinds) -> bool) {
        let level = self.level;
        let key = |it: &Demand| {
            (
                !it.is_password(),
                it.is_asked(level) && it.factor.code_kinds().is_some_and(&is_last),
            )
        };
        self.all.sort_by_key(key);
        self.settle();
    }

    /// Lists the password only once, if an upstream asks for one that is also waived.
    pub fn merge_passwords(&mut self) {
        if self.asked.contains(&Factor::Password) {
            let level = self.level;
            self.all.retain(|it| !it.is_password() || it.is_asked(level));
            self.settle();
        }
    }

    /// The demands of the same login by a passkey alone.
    pub fn by_passkey(&self, has_password: bool) -> Self {
        let mut all = PerFactor::new();
        if has_password {
            let demanded = self.all.iter().copied().find(Demand::is_password);
            all.push(Demand {
                offer: Some(Waiver::Passkey),
                ..demanded.unwrap_or(Demand::new(Source::Application, Factor::Password))
            });
        }
        all.push(Demand::new(Source::Application, Factor::Code(CodeKinds::PASSKEY)));
        Self::of(self.level, all)
    }

    /// The demands that are waived or that this waiver could cover, and then the others.
    pub fn split(&self, waiver: Waiver) -> (Self, Self) {
        let is_open = |it: &Demand| !it.is_asked(self.level) || it.is_covered_by(waiver, self.level);
        let (open, others) = self.all.iter().copied().partition(is_open);
        (Self::of(self.level, open), Self::of(self.level, others))
    }

    /// Reverses [`Self::split`]. The other codes come last.
    pub fn join(&mut self, others: Self) {
        self.all.extend(others.all);
        self.all.sort_by_key(|demand| !demand.is_password());
        self.settle();
    }

    fn of(level: Level, all: PerFactor<Demand>) -> Self {
        let mut demands = Demands {
            level,
            all,
            asked: PerFactor::new(),
            waived: PerFactor::new(),
        };
        demands.settle();
        demands
    }

    fn asked_mut(&mut self) -> impl Iterator<Item = &mut Demand> {
        let level = self.level;
        self.all.iter_mut().filter(move |demand| demand.is_asked(level))
    }

    fn settle(&mut self) {
        self.asked.clear();
        self.waived.clear();
        for demand in &self.all {
            match demand.waiver(self.level) {
                Some(waiver) => self.waived.push((demand.factor, waiver)),
                None => self.asked.push(demand.factor),
            }
        }
        self.waived.sort_by_key(|(_, waiver)| *waiver);
    }
}
