//! The regular report to the cluster, which also withdraws offline credentials.

use quorate_agent_api::{CHECK_IN_PATH, CheckIn, CheckedIn, OfflineUser, limits::OFFLINE_USERS};

use crate::cluster::{Connection, VERSION};
use crate::limits::{CHECK_IN_REQUESTS, CLOCK_TOLERANCE_S};
use crate::offline::Profile;
use crate::{Agent, Error, Event};

impl Agent {
    /// Sends the version, the state of enforcement and the logons that the cluster has not seen.
    pub fn check_in(&self) -> Result<(), Error> {
        // Here and not in the installer, so that it also reaches machines that are enrolled later, or upgraded.
        if self.is_enrolled() {
            self.set_missing_timeouts();
        }
        let result = self.exchange_reports();
        match &result {
            Ok(Some(warning)) => self.platform.log(Event::WrongClock, warning),
            // Being offline is normal for a laptop.
            Err(error) if !error.is_offline() => self
                .platform
                .log(Event::CheckInFailed, &format!("The check-in failed: {error}")),
            _ => {}
        }
        result.map(drop)
    }

    /// Checks in, and returns a warning if the clock is wrong.
    pub(crate) fn exchange_reports(&self) -> Result<Option<String>, Error> {
        let users = self.offline_users();
        let mut batches = users.chunks(OFFLINE_USERS);
        let mut request = CheckIn {
            version: VERSION.to_owned(),
            enforced: Some(self.gaps().is_empty()),
            ..CheckIn::default()
        };
        let mut connection = Connection::default();
        let mut offset_s = 0;
        for _ in 0..CHECK_IN_REQUESTS.max(batches.len()) {
            request.offline_users = batches.next().unwrap_or_default().to_vec();
            let response: CheckedIn = connection.post(self, CHECK_IN_PATH, &request)?;
            offset_s = self.platform.now().abs_diff(response.time_ms / 1000);
            for user in request
                .offline_users
                .iter()
                .filter(|user| response.drop_offline.contains(&user.user))
            {
                self.or_log(self.drop_offline(user));
            }
            self.or_log(self.update_trust(&response));
            // The cluster limits how many logons it takes in a day.
            let is_full = request
                .logons
                .last()
                .is_some_and(|logon| logon.number > response.acknowledged);
            request.logons = self.journal(|journal| journal.acknowledge(response.acknowledged))?;
            if (is_full || request.logons.is_empty()) && batches.len() == 0 {
                break;
            }
        }
        Ok((offset_s > CLOCK_TOLERANCE_S)
            .then(|| format!("The clock differs from the cluster's by {offset_s} seconds.")))
    }

    /// The grants of all offline credentials. Each credential also notes the time, even if no node can be reached.
    fn offline_users(&self) -> Vec<OfflineUser> {
        let store = self.store();
        let mut users = Vec::new();
        for sid in store.list(Profile::PREFIX).unwrap_or_default() {
            let file = Profile::file(&sid);
            let Ok(Profile {
                credential: Some(credential),
                ..
            }) = store.read(&file)
            else {
                continue;
            };
            users.push(OfflineUser {
                user: sid,
                grant: credential.evidence().to_owned(),
            });
            self.or_log(store.update(&file, |profile: &mut Profile| {
                if let Some(credential) = &mut profile.credential {
                    credential.observe(self.platform.now());
                }
            }));
        }
        users
    }

    fn drop_offline(&self, OfflineUser { user: sid, grant }: &OfflineUser) -> Result<(), Error> {
        let dropped = self.store().update(&Profile::file(sid), |profile: &mut Profile| {
            // A logon screen may have stored a new credential during the request.
            let dropped = profile.credential.take_if(|credential| credential.evidence() == grant);
            profile.barred |= dropped.is_some();
            dropped
        })?;
        if dropped.is_some() {
            self.platform.log(
                Event::OfflineDropped,
                &format!("The cluster withdrew the offline credential of {sid}."),
            );
        }
        Ok(())
    }
}
