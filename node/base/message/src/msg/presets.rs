//! What the fields of the presets for message gateways mean.

use crate::declare::messages;

messages! {
    preset_api_key() = "API key";
    preset_integration_api_key() = "API key of the integration";
    preset_bird_api_key() = "API key (bk_…)";
    preset_api_secret() = "API secret";
    preset_access_key() = "access key";
    preset_account_sid() = "account SID (AC…)";
    preset_auth_token() = "auth token";
    preset_channel_id() = "ID of the SMS channel";
    preset_workspace_id() = "workspace ID";
    preset_region() = "region of the API key: us1 or eu1";
    preset_infobip_host() = "host name of your account, such as xxxxx.api.infobip.com";
    preset_smsbox_address() = "address of smsbox, such as http://kannel:13013";
    preset_kannel_user() = "user of the sendsms-user group";
    preset_kannel_password() = "password of that user";
    preset_sender() = "number or name of the sender";
    preset_number_or_alphanumeric() = "one of your numbers (+1…) or an alphanumeric sender";
    preset_international_number() = "one of your numbers (+1…)";
    preset_number() = "one of your numbers";
    preset_originator() = "originator";
    preset_originator_number() = "originator (a phone number)";
    preset_voice_language() = "language in which the text is read aloud";
    preset_tenant_id() = "tenant ID";
    preset_client_id() = "ID of the registered application, which needs the Mail.Send permission";
    preset_client_secret() = "secret of that application";
    preset_mailbox() = "mailbox to send from";
}
