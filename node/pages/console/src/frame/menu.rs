//! The navigation: sections in the menu, and the pages of the current section as tabs. Visitors see only the pages that
//! they may open. The entries are listed in `pages/mod.rs`.

use quorate_core::{ConfiguredKind, State};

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
                let state = visit.state();
                let unused = entries.iter().filter(|entry| entry.is_unused(&state));
                let unused = Vec::from_iter(unused.map(|entry| entry.parts().1));
                let is_shown = |page: &Item| page.is_current || !unused.contains(&page.path);
                (navigation.tabs, navigation.more) = pages.into_iter().partition(is_shown);
            }
            navigation.sections.push((icon, section));
        }
        navigation
    }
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

    /// Whether it is a feature that few sites need, and that this one has not set up.
    fn is_unused(&self, state: &State) -> bool {
        match self {
            Self::Page(_, "/machines", _) => state.clients().all(|it| it.machines.is_none()),
            Self::Page(_, "/isolation", _) => state.clients().all(|it| it.isolation.is_none()),
            Self::Page(..) | Self::Settings(..) => false,
            Self::Objects(kind) => match kind.stored() {
                ConfiguredKind::AddressSource => state.address_sources().next().is_none(),
                ConfiguredKind::AttestationSource => state.attestation_sources().next().is_none(),
                ConfiguredKind::Captcha => state.captchas().next().is_none(),
                ConfiguredKind::GeoProfile => state.geo_profiles().next().is_none(),
                ConfiguredKind::OauthClient => state.oauth_clients().next().is_none(),
                ConfiguredKind::RiskPolicy => state.risk_policies().next().is_none(),
                ConfiguredKind::SigningKey => state.signing_keys().next().is_none(),
                ConfiguredKind::SyslogProfile => state.syslog_profiles().next().is_none(),
                ConfiguredKind::TlsProfile => state.tls_profiles().next().is_none(),
                ConfiguredKind::Upstream => state.upstreams().next().is_none(),
                _ => false,
            },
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
