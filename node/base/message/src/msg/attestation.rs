//! Passkey policies and attestation sources.

use crate::declare::messages;

messages! {
    use_aaguid() = "use an AAGUID such as 01020304-0506-0708-0102-030405060708";
    has_invalid_aaguid(value) = "contains {value}, which is not an AAGUID";
    list_models_of_cas() = "enter the AAGUID and the name of each model that these CAs sign";
    provide_attestation_cas() = "provide the vendor's attestation CAs";
    models_cannot_be_proven(names) = "no key can prove these models, because they have no supported CA: {names}";
    has_too_many_models() = "has too many models or CAs";
    remove_unused_models() = "remove the entries that you do not need";
    is_not_fido_metadata() = "is not a FIDO metadata file, or is incomplete";
    has_no_passkey_model() = "contains no model with an AAGUID";
    download_fido_metadata() = "download the current file from the FIDO Metadata Service";
    is_older_metadata(number, stored) = "is edition {number}, which is older than the stored edition {stored}";
    has_invalid_attestation() = "has sent a damaged or invalid proof of its model";
    is_synced_passkey() = "can be synced between devices, which is not accepted here";
    is_not_accepted_model() = "has not proven that it is one of the models that are accepted here";
    use_another_key() = "use an approved security key, and allow the browser to share its make and model";
}
