//! The form for the cluster's backup schedule.

use quorate_core::cluster_settings::BackupSchedule;

use super::{PATH, page};
use crate::objects::connections::outbound_fields;
use crate::prelude::*;

pub(super) async fn show(visit: Visit) -> Outcome {
    let settings = visit.api(SHOW_BACKUP_SCHEDULE).call().await?;
    page(&visit, form(&visit).showing(&settings)).await
}

pub(super) async fn save(visit: Visit) -> Outcome {
    let form = form(&visit);
    let Err(refused) = visit.api(CHANGE_BACKUP_SCHEDULE).on_form_terms().form(&form).await else {
        return visit.done(PATH, t("The settings were saved."));
    };
    let current = visit.api(SHOW_BACKUP_SCHEDULE).call().await?;
    page(&visit, form.refused_beside(&refused, &current)).await
}

fn form(visit: &Visit) -> Form {
    let fields = vec![Field::group(t("Schedule"), fields())];
    Form::new(visit, PATH, t("Save"), fields).editable(visit.may(Permission::ManageCluster))
}

pub(crate) fn fields() -> Vec<Field> {
    let default = BackupSchedule::default();
    let path = Field::line("path", t("Path")).example("/var/backups/quorate").hint(t(
        "The service must be allowed to write there. Leave this empty for each node’s default.",
    ));
    let places = vec![
        ("directory", t("A folder on each node"), vec![path]),
        ("s3", t("S3-compatible storage"), s3_fields()),
    ];
    vec![
        Field::switch("enabled", t("Take scheduled backups")).by_default(default.enabled),
        Field::number("every_hours", t("Hours between backups"))
            .required()
            .by_default(default.every_hours),
        Field::number("keep", t("Backups to keep per node"))
            .required()
            .hint(t("Older backups are deleted after the next backup."))
            .by_default(default.keep),
        Field::variants("storage", t("Store backups in"), places).default_text(t("A folder on each node")),
    ]
}

fn s3_fields() -> Vec<Field> {
    vec![
        Field::line("endpoint", t("S3 endpoint"))
            .required()
            .example("https://s3.example.org"),
        Field::line("bucket", t("Bucket and folder"))
            .required()
            .example("s3://backups/quorate"),
        Field::line("key_id", t("Access key ID")).required(),
        Field::secret("secret", t("Secret access key")).hint(t(
            "Leave this empty to keep the stored key, unless you change the connection or the key ID.",
        )),
        Field::line("region", t("Region")).by_default("us-east-1"),
        Field::folded(t("Proxy and trusted CAs"), outbound_fields()),
    ]
}
