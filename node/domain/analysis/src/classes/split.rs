//! Splits classes of users by the names and groups that a client and its rules ask about.

use std::{
    cell::{OnceCell, RefCell},
    collections::{BTreeMap, BTreeSet, HashMap},
    rc::Rc,
};

use quorate_core::{
    ClientId, ClientKind, DirectoryId, Group, Rule, RuleAction, State, User, Wave,
    plan::{is_named_like, possible_memberships},
    references::EntryName,
};

use crate::classes::Class;

/// Where the logins of a report come from.
#[derive(Clone, Copy)]
pub(crate) enum Places {
    /// An unknown place, or one from which every rule that admits users applies.
    UnknownOrBest,
    /// Any that a rule can tell apart.
    Any,
}

/// Lists of conditions. Two users stay in one class if they meet the same conditions in each, up to a final one.
#[derive(Default)]
pub(crate) struct Splitter(BTreeSet<Vec<Condition>>);

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Condition {
    users: Bits,
    /// Whether the later conditions do not matter for a user who meets this one.
    is_final: bool,
}

/// One bit for each position in the census.
type Bits = Rc<[u64]>;

impl Splitter {
    pub fn split(&self, class: &Class) -> Vec<Class> {
        let mut classes = vec![class.clone()];
        for conditions in &self.0 {
            let mut decided = Vec::new();
            for Condition { users, is_final } in conditions {
                let holds = |position: &mut u32| users[*position as usize / 64] >> (*position % 64) & 1 == 1;
                let matching = classes
                    .iter_mut()
                    .map(|class| Vec::from_iter(class.extract_if(.., holds)));
                let matching = Vec::from_iter(matching.filter(|class| !class.is_empty()));
                classes.retain(|class| !class.is_empty());
                match is_final {
                    true => decided.extend(matching),
                    false => classes.extend(matching),
                }
            }
            classes.extend(decided);
        }
        classes
    }

    pub(super) fn add(&mut self, members: &Members<'_>, id: ClientId, places: Places) {
        let state = members.state;
        let Some(client) = state.client(id) else { return };
        let isolated = client.isolation.iter().map(|it| &it.groups);
        for groups in isolated
            .chain([&client.entrance.required_groups])
            .filter(|it| !it.is_empty())
        {
            self.0.insert(vec![members.condition((&groups[..], None, false), true)]);
        }
        for id in BTreeSet::from_iter(state.applications_at(client).map(|it| it.id)) {
            self.add_waves(members, state.application(id).map_or(&[][..], |it| it.waves()));
        }
        let (kind, mut rules) = (state.kind_of(client), Vec::from_iter(state.rules_at(client)));
        self.add_rules(members, &rules, places);
        // There, a rule without a client only adds to the first of the client's own.
        if kind.controls_accounts() {
            rules.retain(|rule| rule.when.client.is_some());
            self.add_rules(members, &rules, places);
        }
        // Staff prove at a portal what they would prove at the console.
        if kind == ClientKind::Portal {
            self.add(members, ClientId::CONSOLE, places);
        }
    }

    /// Only the earliest wave that a user is in matters, and the earliest that the user may be in.
    fn add_waves<'a>(&mut self, members: &Members<'a>, waves: &'a [Wave]) {
        if waves.is_empty() {
            return;
        }
        let mut waves = Vec::from_iter(waves);
        waves.sort_by_key(|wave| wave.until_ms);
        for is_possible in [false, true] {
            let groups = waves.iter().copied().map(|wave| std::slice::from_ref(&wave.group));
            self.0.insert(
                groups
                    .map(|group| members.condition((group, None, is_possible), true))
                    .collect(),
            );
        }
    }

    fn add_rules<'a>(&mut self, members: &Members<'a>, rules: &[&'a Rule], places: Places) {
        let is_everywhere = |rule: &Rule| {
            rule.when.networks.is_empty() && rule.when.places.is_empty() && rule.when.attributes.is_empty()
        };
        let mut add = |applies: &dyn Fn(&Rule) -> bool, is_final: &dyn Fn(&Rule) -> bool| {
            let rules = rules.iter().copied().filter(|rule| applies(rule));
            let conditions = rules.flat_map(|rule| {
                let (groups, pattern) = (&rule.when.groups[..], rule.when.user.as_ref());
                let own = members.condition((groups, pattern, rule.then == RuleAction::Refuse), is_final(rule));
                // The unconfirmed successor of a group adds to what later rules ask for.
                let bound = groups.iter().filter(|it| it.is_bound());
                let successors = bound.map(|it| members.condition((std::slice::from_ref(it), None, true), false));
                let name = pattern.filter(|_| groups.iter().any(Group::is_bound));
                let named = name.map(|_| members.condition((&groups[..0], pattern, false), false));
                Vec::from_iter([own].into_iter().chain(successors).chain(named))
            });
            self.0.insert(conditions.collect());
        };
        match places {
            Places::UnknownOrBest => {
                add(&is_everywhere, &|_| true);
                add(&|rule| is_everywhere(rule) || rule.then != RuleAction::Refuse, &|_| {
                    true
                });
            }
            Places::Any => add(&|_| true, &is_everywhere),
        }
    }
}

/// The users of a census in one state, and which of them meet each condition that was asked about.
pub(super) struct Members<'a> {
    pub state: &'a State,
    pub users: Vec<Option<&'a User>>,
    by_group: OnceCell<ByGroup<'a>>,
    known: RefCell<BTreeMap<GroupsAndPattern<'a>, Bits>>,
}

type ByGroup<'a> = HashMap<(&'a Group, Option<DirectoryId>), Vec<usize>>;
/// With whether they are matched as a refusal's are.
type GroupsAndPattern<'a> = (&'a [Group], Option<&'a EntryName>, bool);

impl<'a> Members<'a> {
    pub fn new(state: &'a State, users: Vec<Option<&'a User>>) -> Self {
        Members {
            state,
            users,
            by_group: OnceCell::new(),
            known: RefCell::default(),
        }
    }

    fn condition(&self, asked: GroupsAndPattern<'a>, is_final: bool) -> Condition {
        let mut known = self.known.borrow_mut();
        let users = known.entry(asked).or_insert_with(|| self.matching(asked));
        Condition {
            users: users.clone(),
            is_final,
        }
    }

    fn matching(&self, (groups, pattern, is_refusal): GroupsAndPattern<'_>) -> Bits {
        let mut bits = vec![0; self.users.len().div_ceil(64)];
        for position in self.in_any(groups, is_refusal) {
            let is_named = |pattern: &EntryName| {
                self.users[position]
                    .is_some_and(|user| has_name_like(user, pattern) || (is_refusal && pattern.has_matched(user)))
            };
            bits[position / 64] |= u64::from(pattern.is_none_or(is_named)) << (position % 64);
        }
        bits.into()
    }

    /// Everyone, if there are no groups.
    fn in_any(&self, groups: &[Group], is_refusal: bool) -> Vec<usize> {
        if groups.is_empty() {
            return (0..self.users.len()).collect();
        }
        let all = self.by_group.get_or_init(|| self.index()).iter();
        let means = if is_refusal { Group::may_mean } else { Group::means };
        let meant = all.filter(|((group, directory), _)| groups.iter().any(|it| means(it, group, *directory)));
        meant.flat_map(|(_, members)| members).copied().collect()
    }

    fn index(&self) -> ByGroup<'a> {
        let mut by_group = ByGroup::new();
        for (position, user) in self.users.iter().enumerate() {
            for membership in user.iter().flat_map(|user| possible_memberships(user)) {
                by_group.entry(membership).or_default().push(position);
            }
        }
        by_group
    }
}

/// Most patterns name one user. Their first letters rule out the others much faster than a full match.
fn has_name_like(user: &User, pattern: &str) -> bool {
    let start = pattern.bytes().take_while(|byte| !b"*?@".contains(byte));
    start
        .zip(user.name.name.bytes())
        .all(|(a, b)| a.eq_ignore_ascii_case(&b))
        && is_named_like(&user.name, pattern)
}
