//! A persistent ordered map for the large tables that every login looks into: a trie over the hexadecimal digits of
//! its keys.
//!
//! With many users, a lookup mostly waits for memory. A B-tree compares keys in several cache lines on each of its six
//! levels. Here the key itself says where to go, so a level costs one line, and a million random keys need four.
//!
//! A clone costs one reference count, and a change copies only the nodes on its path that are shared.
//!
//! Caveat: keys with a long common beginning, unlike IDs and digests, make the trie as deep as that is long.

use std::{fmt, hint::black_box, mem::discriminant, ops::RangeInclusive, slice, sync::Arc, vec};

use crate::{
    limits::TABLE_LEAF_ROWS,
    stored::{
        configured::{ClientId, GatewayId},
        state::{SendCount, SourceDigest, prefetch::Batch},
    },
    values::ids::{ConversationId, Fingerprint, LoginDigest, NameDigest, ResetId, SessionId, TokenId, UserId},
};

/// A key whose digits sort as it does.
pub(crate) trait Digits: Ord + Copy {
    const COUNT: usize;

    /// From 0 to 15; the most significant one is at place 0.
    fn digit(&self, place: usize) -> usize;
}

#[derive(Clone)]
pub(crate) struct Table<K, V> {
    root: Node<K, V>,
    len: usize,
}

#[derive(Clone)]
enum Node<K, V> {
    /// In the order of their keys.
    Leaf(Arc<[(K, V)]>),
    /// By the next digit.
    Branch(Arc<[Node<K, V>; 16]>),
}

impl<K: Digits, V: Clone> Table<K, V> {
    pub fn len(&self) -> usize {
        self.len
    }

    pub fn get(&self, key: &K) -> Option<&V> {
        let (mut node, mut place) = (&self.root, 0);
        loop {
            match node {
                Node::Branch(children) => (node, place) = (&children[key.digit(place)], place + 1),
                Node::Leaf(rows) => return search(rows, key).ok().map(|at| &rows[at].1),
            }
        }
    }

    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        let (mut node, mut place) = (&mut self.root, 0);
        loop {
            match node {
                Node::Branch(children) => (node, place) = (&mut Arc::make_mut(children)[key.digit(place)], place + 1),
                Node::Leaf(rows) => return search(rows, key).ok().map(|at| &mut Arc::make_mut(rows)[at].1),
            }
        }
    }

    /// Reads the paths to these keys, all of them level by level; see [`super::prefetch`].
    pub fn prefetch(&self, keys: impl Iterator<Item = K>) {
        let mut paths = Batch::from_iter(keys.map(|key| (key, &self.root)));
        let mut place = 0;
        while !paths.is_empty() {
            paths.retain_mut(|(key, node)| match node {
                Node::Branch(children) => {
                    *node = &children[key.digit(place)];
                    black_box(discriminant(*node));
                    true
                }
                Node::Leaf(rows) => {
                    black_box([0, rows.len() / 2].map(|at| rows.get(at).map(|(key, _)| *key)));
                    false
                }
            });
            place += 1;
        }
    }

    /// Returns the previous value.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let former = self.root.insert(key, value, 0);
        self.len += usize::from(former.is_none());
        former
    }

    pub fn remove(&mut self, key: &K) -> Option<V> {
        // Nothing is copied for a key that is not there.
        let former = self.get(key)?.clone();
        self.root.remove(key, 0);
        self.len -= 1;
        Some(former)
    }

    /// All rows, in the order of their keys.
    pub fn iter(&self) -> Rows<'_, K, V> {
        Rows {
            leaf: [].iter(),
            later: vec![slice::from_ref(&self.root).iter()],
        }
    }

    pub fn values(&self) -> impl Iterator<Item = &V> {
        self.iter().map(|(_, value)| value)
    }

    pub fn range(&self, keys: RangeInclusive<K>) -> impl Iterator<Item = (&K, &V)> {
        let (first, last) = keys.into_inner();
        let (mut node, mut later) = (&self.root, Vec::new());
        let leaf = loop {
            match node {
                Node::Leaf(rows) => break rows[rows.partition_point(|(key, _)| *key < first)..].iter(),
                Node::Branch(children) => {
                    let digit = first.digit(later.len());
                    later.push(children[digit + 1..].iter());
                    node = &children[digit];
                }
            }
        };
        Rows { leaf, later }.take_while(move |(key, _)| **key <= last)
    }
}

impl<K: Digits, V: Clone> From<Vec<(K, V)>> for Table<K, V> {
    /// Allocates each node once. Of rows with the same key, only one is kept.
    fn from(mut rows: Vec<(K, V)>) -> Self {
        rows.sort_unstable_by_key(|(key, _)| *key);
        rows.dedup_by_key(|(key, _)| *key);
        let len = rows.len();
        let root = Node::of_next(&mut rows.into_iter(), len, 0);
        Table { root, len }
    }
}

impl<K: Digits, V: Clone> Node<K, V> {
    /// Takes the next `count` of these sorted rows, whose keys have the same digits before `place`.
    fn of_next(rows: &mut vec::IntoIter<(K, V)>, mut count: usize, place: usize) -> Self {
        if count <= TABLE_LEAF_ROWS {
            return Node::Leaf(rows.take(count).collect());
        }
        Node::Branch(Arc::new(std::array::from_fn(|digit| {
            let of_digit = rows.as_slice()[..count].partition_point(|(key, _)| key.digit(place) == digit);
            count -= of_digit;
            Node::of_next(rows, of_digit, place + 1)
        })))
    }

    fn insert(&mut self, key: K, value: V, place: usize) -> Option<V> {
        let rows = match self {
            Node::Branch(children) => return Arc::make_mut(children)[key.digit(place)].insert(key, value, place + 1),
            Node::Leaf(rows) => rows,
        };
        match search(rows, &key) {
            Ok(at) => Some(std::mem::replace(&mut Arc::make_mut(rows)[at].1, value)),
            Err(at) if rows.len() < TABLE_LEAF_ROWS => {
                let (before, after) = (rows[..at].iter().cloned(), rows[at..].iter().cloned());
                *rows = before.chain([(key, value)]).chain(after).collect();
                None
            }
            Err(_) => {
                *self = Node::split(rows, place);
                self.insert(key, value, place)
            }
        }
    }

    fn split(rows: &[(K, V)], place: usize) -> Self {
        let below = |digit| rows.partition_point(|(key, _)| key.digit(place) < digit);
        let child = |digit| Node::Leaf(rows[below(digit)..below(digit + 1)].into());
        Node::Branch(Arc::new(std::array::from_fn(child)))
    }

    fn remove(&mut self, key: &K, place: usize) {
        match self {
            Node::Leaf(rows) => {
                if let Ok(at) = search(rows, key) {
                    // Unlike a filter, this has a known length, so it allocates once.
                    *rows = rows[..at].iter().chain(&rows[at + 1..]).cloned().collect();
                }
            }
            Node::Branch(children) => {
                Arc::make_mut(children)[key.digit(place)].remove(key, place + 1);
                let is_empty = |child: &Self| matches!(child, Node::Leaf(rows) if rows.is_empty());
                if children.iter().all(is_empty) {
                    *self = Node::Leaf(Arc::new([]));
                }
            }
        }
    }
}

/// From the front, so that the processor can fetch all rows at once: a binary search waits for each in turn.
fn search<K: Ord, V>(rows: &[(K, V)], key: &K) -> Result<usize, usize> {
    match rows.iter().position(|(other, _)| other >= key) {
        Some(at) if rows[at].0 == *key => Ok(at),
        at => Err(at.unwrap_or(rows.len())),
    }
}

pub(crate) struct Rows<'a, K, V> {
    leaf: slice::Iter<'a, (K, V)>,
    /// What is still to come on each level.
    later: Vec<slice::Iter<'a, Node<K, V>>>,
}

impl<'a, K, V> Iterator for Rows<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Some((key, value)) = self.leaf.next() {
                return Some((key, value));
            }
            match self.later.last_mut()?.next() {
                Some(Node::Leaf(rows)) => self.leaf = rows.iter(),
                Some(Node::Branch(children)) => self.later.push(children.iter()),
                None => drop(self.later.pop()),
            }
        }
    }
}

impl<'a, K: Digits, V: Clone> IntoIterator for &'a Table<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Rows<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<K, V> Default for Table<K, V> {
    fn default() -> Self {
        Table {
            root: Node::Leaf(Arc::new([])),
            len: 0,
        }
    }
}

impl<K, V> fmt::Debug for Table<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Table({} rows)", self.len)
    }
}

impl Digits for u64 {
    const COUNT: usize = 16;

    fn digit(&self, place: usize) -> usize {
        (self >> (60 - 4 * place)) as usize & 15
    }
}

impl Digits for [u8; 16] {
    const COUNT: usize = 32;

    fn digit(&self, place: usize) -> usize {
        usize::from(self[place / 2] >> (4 - place % 2 * 4)) & 15
    }
}

impl<A: Digits, B: Digits> Digits for (A, B) {
    const COUNT: usize = A::COUNT + B::COUNT;

    fn digit(&self, place: usize) -> usize {
        match place.checked_sub(A::COUNT) {
            None => self.0.digit(place),
            Some(place) => self.1.digit(place),
        }
    }
}

impl<A: Digits, B: Digits, C: Digits> Digits for (A, B, C) {
    const COUNT: usize = A::COUNT + B::COUNT + C::COUNT;

    fn digit(&self, place: usize) -> usize {
        (self.0, (self.1, self.2)).digit(place)
    }
}

macro_rules! digits_of {
    ($inner:ty: $($name:ty),*) => {$(
        impl Digits for $name {
            const COUNT: usize = <$inner>::COUNT;

            fn digit(&self, place: usize) -> usize {
                self.0.digit(place)
            }
        }
    )*};
}

digits_of!(u64: UserId, TokenId, ClientId, GatewayId, ResetId, SessionId);
digits_of!([u8; 16]: Fingerprint, ConversationId, LoginDigest, NameDigest, SourceDigest, SendCount);

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    type Key = (u64, [u8; 16]);

    /// Few enough to meet again, and many with a long common beginning.
    fn key() -> impl Strategy<Value = Key> {
        let first = prop_oneof![
            Just(7),
            (0..40_u64).prop_map(|it| it.wrapping_mul(0x9e37_79b9_7f4a_7c15))
        ];
        (first, 0..60_u128).prop_map(|(first, second)| (first, second.to_be_bytes()))
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(48))]

        #[test]
        fn a_table_is_an_ordered_map_and_its_clones_never_change(
            steps in prop::collection::vec((0..7_u8, key(), key(), any::<u8>()), 0..600),
        ) {
            let (mut table, mut model, mut clones) = (Table::default(), BTreeMap::new(), Vec::new());
            for (step, key, other, value) in steps {
                match step {
                    0 => prop_assert_eq!(table.remove(&key), model.remove(&key)),
                    1 => {
                        let replace = |former| std::mem::replace(former, value);
                        prop_assert_eq!(table.get_mut(&key).map(replace), model.get_mut(&key).map(replace));
                    }
                    2 => clones.push((table.clone(), model.clone())),
                    3 if value < 16 => table = Vec::from_iter(model.clone().into_iter().chain(model.clone())).into(),
                    _ => prop_assert_eq!(table.insert(key, value), model.insert(key, value)),
                }
                table.prefetch([key, other].into_iter());
                let keys = key.min(other)..=key.max(other);
                prop_assert!(table.range(keys.clone()).eq(model.range(keys)));
                prop_assert_eq!((table.get(&other), table.len()), (model.get(&other), model.len()));
            }
            model.keys().for_each(|key| _ = table.remove(key));
            prop_assert!(matches!(table.root, Node::Leaf(rows) if rows.is_empty()), "branches are left");
            for (table, model) in clones {
                prop_assert!(table.iter().eq(model.iter()));
            }
        }
    }
}
