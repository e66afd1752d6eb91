//! The ordinary work of a directory's administrator.

use cluster_tests::dice::Dice;

use super::reference::Reference;
use super::tree::{Id, Kind, Tree};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    Rename(Kind),
    /// Into a new unit.
    Move(Kind),
    Swap(Kind),
    /// A new group gets another member. A new unit gets the contents of the previous one.
    Recreate(Kind),
    /// Renames a group, and gives its name to a new one.
    ReuseGroupName,
    DeleteGroup,
    NestGroup,
    RenameBase,
    RenameGroupBase,
    /// Changes no entry of the model; see [`super::Server::without_permission`].
    WithdrawPermission,
}

impl Action {
    /// Every action once.
    pub fn shuffled(dice: &mut Dice) -> Vec<Self> {
        let kinds = [Kind::Group, Kind::User, Kind::Unit];
        let verbs: [fn(Kind) -> Self; 4] = [Self::Rename, Self::Move, Self::Swap, Self::Recreate];
        let mut rest = verbs.map(|verb| kinds.map(verb)).concat();
        rest.extend([Self::ReuseGroupName, Self::DeleteGroup, Self::NestGroup]);
        rest.extend([Self::RenameBase, Self::RenameGroupBase, Self::WithdrawPermission]);
        let counts = (1..=rest.len() as u64).rev();
        Vec::from_iter(counts.map(|count| rest.remove(dice.of(0..count) as usize)))
    }

    pub fn apply(self, tree: &mut Tree, references: &[Reference], dice: &mut Dice) {
        let kind = match self {
            Self::Rename(kind) | Self::Move(kind) | Self::Swap(kind) | Self::Recreate(kind) => kind,
            Self::ReuseGroupName | Self::DeleteGroup | Self::NestGroup => Kind::Group,
            Self::RenameBase | Self::RenameGroupBase | Self::WithdrawPermission => Kind::Unit,
        };
        let (id, other) = choose(kind, tree, references, dice);
        let place = tree.place(id);
        match self {
            Self::Rename(_) => tree.rename(id),
            Self::Move(_) => {
                let unused = tree.unused_place(Some(Tree::GROUP_BASE));
                let unit = tree.add(Kind::Unit, unused);
                tree.move_below(id, unit);
            }
            Self::Swap(_) => {
                let other_place = tree.place(other);
                tree.rename(id);
                tree.put(other, place);
                tree.put(id, other_place);
            }
            Self::Recreate(Kind::Group) => replace_group(tree, id, Tree::delete, dice),
            Self::Recreate(Kind::User) => tree.recreate_user(id),
            Self::Recreate(Kind::Unit) => recreate_unit(tree, id),
            Self::ReuseGroupName => replace_group(tree, id, Tree::rename, dice),
            Self::DeleteGroup => tree.delete(id),
            Self::NestGroup => tree.add_member(id, other),
            Self::RenameBase => tree.rename(Tree::BASE),
            Self::RenameGroupBase => tree.rename(Tree::GROUP_BASE),
            Self::WithdrawPermission => {}
        }
    }
}

/// An entry that the configuration concerns, if one is left, and another of its kind. Units are those of groups.
fn choose(kind: Kind, tree: &Tree, references: &[Reference], dice: &mut Dice) -> (Id, Id) {
    let all = tree.all(if kind == Kind::User { Kind::User } else { Kind::Group });
    let mut concerned = all.clone();
    concerned.retain(|id| references.iter().any(|it| it.singles_out(tree, *id)));
    let of_kind = |id: Id| tree.place(id).parent.filter(|_| kind == Kind::Unit).unwrap_or(id);
    let candidates = if concerned.is_empty() { &all } else { &concerned };
    let chosen = of_kind(*dice.pick(candidates));
    let mut others = Vec::from_iter(all.into_iter().map(of_kind).filter(|id| *id != chosen));
    // No login could tell two groups with the same members apart.
    others.retain(|id| kind != Kind::Group || outsiders(tree, *id) != outsiders(tree, chosen));
    (chosen, *dice.pick(&others))
}

fn replace_group(tree: &mut Tree, group: Id, free_name: fn(&mut Tree, Id), dice: &mut Dice) {
    let (place, member) = (tree.place(group), *dice.pick(&outsiders(tree, group)));
    free_name(tree, group);
    tree.add_group(place, member);
}

fn outsiders(tree: &Tree, group: Id) -> Vec<Id> {
    let mut users = tree.all(Kind::User);
    users.retain(|user| !tree.includes(group, *user));
    users
}

fn recreate_unit(tree: &mut Tree, unit: Id) {
    let place = tree.place(unit);
    tree.rename(unit);
    let successor = tree.add(Kind::Unit, place);
    for id in [tree.all(Kind::User), tree.all(Kind::Group)].concat() {
        if tree.place(id).parent == Some(unit) {
            tree.move_below(id, successor);
        }
    }
    tree.delete(unit);
}
