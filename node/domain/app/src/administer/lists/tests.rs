use proptest::prelude::*;
use quorate_core::change::SetView;
use quorate_core::{TokenKind, limits::VIEWS_PER_USER};

use super::*;
use crate::testing::{ROOT, TestStatistics, World};
use crate::{Clock, NewUser, TokenSpec};

const DAY_MS: u64 = 86_400_000;

fn by<Order>(order: Order) -> Window<Order> {
    Window {
        order,
        descending: false,
        page: 0,
        rows_per_page: 50,
    }
}

/// Four users with a token each, which is named after them, and one token in stock.
async fn office() -> World {
    let world = World::founded();
    let spec = |name: &str, kind, verified| TokenSpec {
        name: name.to_owned(),
        kind,
        verified: Some(verified),
        ..TokenSpec::default()
    };
    for token in [
        spec("dan", TokenKind::DEFAULT, true),
        spec("alice", TokenKind::DEFAULT, true),
        spec("carol", TokenKind::Registration, true),
        spec("bob", TokenKind::DEFAULT, false),
    ] {
        let (name, display_name) = (token.name.clone(), format!("Ölçer {}", token.name));
        let new = NewUser {
            name,
            display_name,
            token: Some(token),
            ..NewUser::default()
        };
        world.add_user(new).await;
    }
    let unassigned = spec("FOB-1", TokenKind::DEFAULT, true);
    world.admin.tokens.create_token(ROOT, None, unassigned).await.unwrap();
    world
}

#[tokio::test]
async fn people_are_filtered_sorted_and_counted() {
    let (admin, all) = (office().await.admin, UserFilter::default);
    let search = UserFilter {
        text: " öLÇER D".to_owned(),
        ..all()
    };
    for (filter, order, names) in [
        (all(), UserOrder::Factors, &["bob", "carol", "alice", "dan"][..]),
        (UserFilter::without_factor(), UserOrder::Name, &["bob", "carol"]),
        (UserFilter::locked(), UserOrder::Name, &[]),
        (search, UserOrder::Name, &["dan"]),
    ] {
        let count = admin.listings.count_people(ROOT, filter.clone()).await;
        assert_eq!(count.unwrap(), names.len());
        let listed = admin.listings.list_people(ROOT, filter, by(order)).await.unwrap();
        let found = Vec::from_iter(listed.rows.iter().map(|user| &*user.name.name));
        assert_eq!(found, names);
    }
}

#[tokio::test]
async fn last_logins_are_the_same_in_every_order() {
    let admin = office().await.admin;
    let id = |name| admin.users.find_user(name).unwrap().id;
    let statistics = Arc::new(TestStatistics {
        logins: [(id("alice"), 20), (id("dan"), 10)].into(),
        ..TestStatistics::default()
    });
    let (none, at) = (LastLogin::NoneSince(0), LastLogin::At);
    for (order, logins) in [
        (UserOrder::Name, [at(20), none, none, at(10)]),
        (UserOrder::LastLogin, [none, none, at(10), at(20)]),
    ] {
        let (listings, all) = (&admin.listings, UserFilter::default());
        let listed = listings.list_people_with_logins(ROOT, statistics.clone(), all, by(order));
        let rows = listed.await.unwrap().rows;
        assert_eq!(Vec::from_iter(rows.iter().map(|row| row.last_login)), logins);
    }
}

#[tokio::test]
async fn tokens_are_found_by_serial_owner_and_last_use() {
    let (World { admin, clock, .. }, all) = (office().await, TokenFilter::default);
    let token_of = |name| admin.users.find_user(name).unwrap().tokens[0];
    let used = |name, days| (token_of(name), clock.now_ms() - days * DAY_MS);
    let uses = Arc::new(TestStatistics {
        uses: [used("alice", 1), used("dan", 100)].into(),
        ..TestStatistics::default()
    });
    let search = |text: &str| TokenFilter {
        text: text.to_owned(),
        ..all()
    };
    let unused = TokenFilter {
        unused_ms: Some(90 * DAY_MS),
        ..all()
    };
    for (filter, names) in [
        (all(), &["alice", "bob", "carol", "dan", "FOB-1"][..]),
        (search("fob"), &["FOB-1"]),
        (search("ölçer a"), &["alice"]),
        // Carol has only an invitation.
        (unused, &["bob", "dan"]),
    ] {
        let window = by(TokenOrder::Owner);
        let listed = admin.listings.list_tokens(ROOT, uses.clone(), filter, window);
        let listed = listed.await.unwrap();
        let found = Vec::from_iter(listed.rows.iter().map(|row| &*row.token.name));
        assert_eq!(found, names);
    }
}

#[tokio::test]
async fn views_are_bounded_but_can_still_be_replaced() {
    let world = office().await;
    world.raise_level();
    let user = world.admin.users.find_user("alice").unwrap().id;
    for number in (0..=VIEWS_PER_USER).chain([0]) {
        let view = SetView {
            user,
            list: "people".into(),
            name: number.to_string().into(),
            query: Some("q=a".into()),
        };
        let set = world.admin.listings.set_view(ROOT, view).await;
        assert_eq!(set.is_ok(), number < VIEWS_PER_USER);
    }
}

proptest! {
    #[test]
    fn a_page_is_its_part_of_the_sorted_list(
        rows: Vec<u32>, descending: bool, page in 0..12_usize, rows_per_page in 1..20_usize,
    ) {
        let mut sorted = rows.clone();
        sorted.sort_by_key(|row| if descending { !*row } else { *row });
        let wanted = sorted.chunks(rows_per_page).enumerate().take(page + 1).next_back();
        let window = Window { order: (), descending, page, rows_per_page };
        let (page, wanted) = wanted.unwrap_or_default();
        prop_assert_eq!(window.cut(rows.into_iter(), Ord::cmp), (sorted.len(), page, wanted.to_vec()));
    }
}
