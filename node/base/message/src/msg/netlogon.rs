//! Checks of MS-CHAPv2 in a directory: by Netlogon, or against an NT hash.

use crate::declare::messages;

messages! {
    is_not_a_netbios_name() = "must be a NetBIOS name of 1 to 15 characters, such as CORP or QUORATE1";
    needs_active_directory() = "requires Active Directory";
    is_read_as_user_attribute() = "is also read as a user attribute, which would expose the hashes";
    directory_lacks_mschap() = "this node is not set up to check MS-CHAPv2 in this directory";
    netlogon_account_missing(node) = "node {node} has no computer account, so it does not answer MS-CHAPv2 logins";
    netlogon_failed(cause) = "Netlogon failed: {cause}";
    check_computer_account() = "check the name and password of this node's computer account";
    check_netbios_domain() = "check the NetBIOS name of the domain";
    netlogon_refuses_mschap() =
        "the password is correct, but the controller does not allow MS-CHAPv2; on Samba, set \
         `ntlm auth = mschapv2-and-ntlmv2-only`, and on Windows, check the NTLM restrictions";
    nt_hash_is_outdated(attribute) =
        "the password is correct, but {attribute} holds the hash of another one; set the password again";
}
