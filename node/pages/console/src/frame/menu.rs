//! The navigation: sections in the menu, and the pages of the current section as tabs. Visitors see only the pages that
//! they may open. The entries are listed in `pages/mod.rs`.

use crate::objects::AnyKind;
use crate::prelude::*;

pub(crate) type Menu = [Section];

/// The label, icon and pages of one subject.
pub(crate) struct Section(pub(crate) Text, pub(crate) &'static str, pub(crate) &'static [Entry]);

pub(crate) enum Entry {
    /// Label, path, and who sees it.
    Page(Text, &'static str, Permission),
    /// A page with settings of the cluster: label, path, their prefix in the audit, and the fields that name them there.
    Settings(Text, &'static str, &'static str, fn() -> Vec<Field>),
    /// A kind of configured object. The entry also gives the kind its routes and its words in the audit.
    Objects(&'static dyn AnyKind),
}

/// The menu as one visitor sees it on one page.
#[derive(Default)]
pub(super) struct Navigation {
    /// Each with its icon.
    pub(super) sections: Vec<(&'static str, Item)>,
    pub(super) tabs: Vec<Item>,
    /// The tabs of features that this site does not use, behind one more click.
    pub(super) more: Vec<Item>,
}

pub(super) struct Item {
    pub(super) label: Text,
    pub(super) path: &'static str,
    pub(super) is_current: bool,
}

impl Navigation {
    pub(super) fn of(visit: &Visit) -> Self {
        let mut navigation = Self::default();
        let here = format!("{}/", visit.path());
        let contains_page = |path: &&str| here.strip_prefix(path).is_some_and(|rest| rest.starts_with('/'));
        let paths = entries(visit.menu).map(|entry| entry.parts().1);
        let current = paths.filter(contains_page).max_by_key(|path| path.len());
        for Section(label, icon, entries) in visit.menu {
            let pages = Vec::from_iter(entries.iter().filter_map(|entry| entry.item(visit, current)));
            let Some(first) = pages.first() else { continue };
            let section = Item {
                // The section's own name could promise a page that this role cannot open.
                label: if pages.len() == 1 { &first.label } else { label }.clone(),
                path: first.path,
                is_current: pages.iter().any(|page| page.is_current),
            };
            if section.is_current && pages.len() > 1 {
                let unused = unused_paths(visit);
                let is_shown = |page: &Item| page.is_current || !unused.contains(&page.path);
                (navigation.tabs, navigation.more) = pages.into_iter().partition(is_shown);
            }
            navigation.sections.push((icon, section));
        }
        navigation
    }
}

/// The pages of features that few sites need, and that this one has not set up.
fn unused_paths(visit: &Visit) -> Vec<&'static str> {
    use quorate_core::ConfiguredKind::*;
    let state = visit.state();
    let mut rare = vec![
        AddressSource,
        AttestationSource,
        Captcha,
        GeoProfile,
        OauthClient,
        RiskPolicy,
        SigningKey,
        SyslogProfile,
        TlsProfile,
        Upstream,
    ];
    for (object, _) in state.configured_objects() {
        rare.retain(|kind| Some(*kind) != object.configured());
    }
    let mut paths = Vec::from_iter(
        kinds(visit.menu)
            .filter(|it| rare.contains(&it.stored()))
            .map(AnyKind::path),
    );
    paths.extend(state.clients().all(|it| it.machines.is_none()).then_some("/machines"));
    paths.extend(state.clients().all(|it| it.isolation.is_none()).then_some("/isolation"));
    paths
}

impl Entry {
    /// The label, the path, and who sees it.
    pub(crate) fn parts(&self) -> (&Text, &'static str, Permission) {
        match self {
            Self::Page(label, path, permission) => (label, path, *permission),
            Self::Settings(label, path, ..) => (label, path, Permission::ReadConfiguration),
            Self::Objects(kind) => (&kind.titles().list, kind.path(), Permission::ReadConfiguration),
        }
    }

    fn item(&self, visit: &Visit, current: Option<&str>) -> Option<Item> {
        let (label, path, permission) = self.parts();
        visit.may(permission).then(|| Item {
            label: label.clone(),
            path,
            is_current: current == Some(path),
        })
    }
}

pub(crate) fn kinds(menu: &'static Menu) -> impl Iterator<Item = &'static dyn AnyKind> {
    entries(menu).filter_map(|entry| match entry {
        Entry::Objects(kind) => Some(*kind),
        Entry::Page(..) | Entry::Settings(..) => None,
    })
}

/// The label of one of the cluster's settings, such as `backup.keep`.
pub(crate) fn setting_label(menu: &'static Menu, setting: &str) -> Option<Text> {
    let (wanted, path) = setting.split_once('.')?;
    entries(menu).find_map(|entry| match entry {
        Entry::Settings(_, _, prefix, fields) if *prefix == wanted => Field::label_at(&fields(), path),
        _ => None,
    })
}

fn entries(menu: &'static Menu) -> impl Iterator<Item = &'static Entry> {
    menu.iter().flat_map(|section| section.2)
}
