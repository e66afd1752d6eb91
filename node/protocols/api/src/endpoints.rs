//! The whole API: the kinds of [`ConfiguredObject`], which have seven endpoints each, and one constant for every other
//! endpoint.
//!
//! To add an endpoint: write its constant here with the types of request and response, add a handler and a permission
//! in `quorate-web` (a test there fails until both exist), and refresh `docs/openapi.json` (the failing test says how).

use serde::de::DeserializeOwned;

use crate::configuration::{
    AppliedConfiguration, ApplyConfiguration, Configuration, ConfigurationPlan, PlanConfiguration,
};
use crate::described::Shape;
use crate::endpoint::{AnyEndpoint, Endpoint, Method, Nothing};
use crate::*;

/// Passes every endpoint to `visitor`.
pub(crate) fn visit_all(visitor: &mut impl Visitor) {
    visit_kinds(visitor);
    visit_constants(visitor);
}

/// Every endpoint.
pub fn all() -> Vec<AnyEndpoint> {
    let mut all = Vec::new();
    visit_all(&mut all);
    all
}

macro_rules! endpoints {
    ($(
        $name:ident: $req:ty => $res:ty = $method:ident $path:literal
            $id:literal $tag:literal $summary:literal
            $(.$option:ident $(::<$query:ty>)? ($($argument:expr)?))*;
    )*) => {
        $(
            #[doc = concat!($summary, ". `", stringify!($method), " ", $path, "`")]
            pub const $name: Endpoint<$req, $res> =
                Endpoint::new(Method::$method, $path, $id, $tag, $summary)$(.$option$(::<$query>)?($($argument)?))*;
        )*

        fn visit_constants(visitor: &mut impl Visitor) {
            $(visitor.visit(&$name);)*
        }
    };
}

/// Visits endpoints of all types.
pub(crate) trait Visitor {
    fn visit<Req: Shape, Res: Shape + DeserializeOwned>(&mut self, endpoint: &Endpoint<Req, Res>);
}

impl Visitor for Vec<AnyEndpoint> {
    fn visit<Req: Shape, Res: Shape>(&mut self, endpoint: &Endpoint<Req, Res>) {
        self.push(endpoint.cast());
    }
}

endpoints! {
    LIST_USERS: Nothing => Page<User> = Get "/users"
        "listUsers" "Users" "List users by name".query::<UserQuery>();
    CREATE_USER: CreateUser => User = Post "/users"
        "createUser" "Users" "Create a user".success(201);
    SHOW_USER: Nothing => User = Get "/users/{user}"
        "showUser" "Users" "Show a user";
    CHANGE_USER: ChangeUser => Previewed<User> = Patch "/users/{user}"
        "changeUser" "Users" "Change a user".conditional().query::<LockoutQuery>();
    DELETE_USER: Nothing => Nothing = Delete "/users/{user}"
        "deleteUser" "Users" "Delete a user and the user's tokens".success(204).conditional();
    LIST_GROUPS: Nothing => Page<Group> = Get "/groups"
        "listGroups" "Users" "List groups by name".query::<PageQuery>();
    LIST_KEPT_RESTRICTIONS: Nothing => Page<KeptRestrictions> = Get "/kept-restrictions"
        "listKeptRestrictions" "Users" "List the restrictions of deleted directory users".query::<PageQuery>();
    LIFT_RESTRICTIONS: Nothing => Nothing = Delete "/kept-restrictions/{user}"
        "liftRestrictions" "Users" "Lift the restrictions of a deleted directory user, by ID".success(204);
    SET_PASSWORD: SetPassword => Previewed<User> = Put "/users/{user}/password"
        "setPassword" "Users" "Set or remove a user's password".conditional().query::<LockoutQuery>();
    SET_PIN: SetPin => Previewed<User> = Put "/users/{user}/pin"
        "setPin" "Users" "Set or remove the PIN in front of a user's codes".conditional().query::<LockoutQuery>();
    CHANGE_OWN_PASSWORD: ChangeOwnPassword => User = Post "/users/{user}/own-password"
        "changeOwnPassword" "Users" "Change a user's own password, given the current one";
    DISABLE_USER: Nothing => User = Post "/users/{user}/disable"
        "disableUser" "Users" "Disable a user; all logins are rejected".conditional();
    ENABLE_USER: Nothing => User = Post "/users/{user}/enable"
        "enableUser" "Users" "Enable a disabled user".conditional();
    UNLOCK_USER: Nothing => User = Post "/users/{user}/unlock"
        "unlockUser" "Users" "Unlock a user before the lockout ends".conditional();
    ALLOW_ENROLMENT: Nothing => User = Post "/users/{user}/allow-enrolment"
        "allowEnrolment" "Users" "Let a user whose factor a directory has removed enrol again".conditional();
    LIST_LOGINS: Nothing => Page<AuditRecord> = Get "/users/{user}/logins"
        "listLogins" "Users" "List a user's logins, the newest first".query::<PageQuery>();
    SHOW_RISK_PROFILE: Nothing => RiskProfile = Get "/users/{user}/risk"
        "showRiskProfile" "Users" "Show a user's known networks and browsers, recent incidents and trip";
    CLEAR_RISK: Nothing => RiskProfile = Post "/users/{user}/clear-risk"
        "clearRisk" "Users" "Clear a false alarm; for a day, the user's logins are not rated High";
    SET_TRIP: SetTrip => RiskProfile = Put "/users/{user}/trip"
        "setTrip" "Users" "Announce a user's trip, in place of any earlier one";
    CANCEL_TRIP: Nothing => Nothing = Delete "/users/{user}/trip"
        "cancelTrip" "Users" "Cancel a user's trip".success(204);
    IDENTIFY_CALLER: IdentifyCaller => Identification = Post "/users/{user}/identify"
        "identifyCaller" "Users" "Check that a caller is this user";
    CHANGE_ACCESS: ChangeAccess => Previewed<User> = Patch "/users/{user}/access"
        "changeAccess" "Users" "Change a user's role and scopes, and the rules for factors and trusted devices"
        .conditional().query::<LockoutQuery>();
    CONFIRM_CREDENTIALS: Nothing => User = Post "/users/{user}/confirm-credentials"
        "confirmCredentials" "Users" "Let a user's present credentials open the user's role".conditional();
    LIST_DEVICES: Nothing => Page<Device> = Get "/users/{user}/devices"
        "listDevices" "Users" "List a user's trusted devices, the oldest first".query::<PageQuery>();
    REVOKE_DEVICES: Nothing => Nothing = Delete "/users/{user}/devices"
        "revokeDevices" "Users" "Revoke all trusted devices of a user".success(204).conditional();
    REVOKE_DEVICE: Nothing => Nothing = Delete "/devices/{device}"
        "revokeDevice" "Users" "Revoke a trusted device".success(204);
    LIST_MACHINES: Nothing => Page<Machine> = Get "/machines"
        "listMachines" "Machines" "List machines by name".query::<MachineQuery>();
    SHOW_MACHINE: Nothing => Machine = Get "/machines/{machine}"
        "showMachine" "Machines" "Show a machine";
    REVOKE_MACHINE: Nothing => Nothing = Post "/machines/{machine}/revoke"
        "revokeMachine" "Machines" "Permanently revoke a machine's credential".success(204);
    DELETE_MACHINE: Nothing => Nothing = Delete "/machines/{machine}"
        "deleteMachine" "Machines" "Delete a machine and its credential".success(204);
    LIST_MACHINE_TOKENS: Nothing => Page<MachineToken> = Get "/machine-tokens"
        "listMachineTokens" "Machines" "List machine tokens".query::<PageQuery>();
    CREATE_MACHINE_TOKEN: CreateMachineToken => CreatedMachineToken = Post "/machine-tokens"
        "createMachineToken" "Machines"
        "Create a machine token; it is shown only in the response, with the installation command".success(201);
    REVOKE_MACHINE_TOKEN: Nothing => Nothing = Delete "/machine-tokens/{machine_token}"
        "revokeMachineToken" "Machines" "Revoke a machine token; enrolled machines keep working".success(204);
    LIST_RADIUS_SESSIONS: Nothing => Page<RadiusSession> = Get "/radius-sessions"
        "listRadiusSessions" "Users" "List sessions at RADIUS devices, the newest first".query::<RadiusSessionQuery>();
    DISCONNECT_RADIUS_SESSION: Nothing => Nothing = Post "/radius-sessions/{session}/disconnect"
        "disconnectRadiusSession" "Users" "Ask a RADIUS device to end a session".success(204);
    LIST_SESSIONS: Nothing => Page<UserSession> = Get "/users/{user}/sessions"
        "listSessions" "Users" "List a user's sessions, the newest first".query::<PageQuery>();
    END_SESSIONS: Nothing => Nothing = Delete "/users/{user}/sessions"
        "endSessions" "Users" "End all sessions of a user".success(204);
    END_SESSION: Nothing => Nothing = Delete "/users/{user}/sessions/{session}"
        "endSession" "Users" "End a session of a user".success(204);
    EXPORT_USERS: ExportUsers => ExportedUsers = Post "/export/users"
        "exportUsers" "Users" "Export users; each one is audited";
    BEGIN_IMPORT: Nothing => Import = Post "/imports"
        "beginImport" "Imports" "Start an import on this node".success(201);
    SHOW_IMPORT: Nothing => Import = Get "/imports/{import}"
        "showImport" "Imports" "Show the progress of an import";
    GATHER_ROWS: GatherRows => GatheredRows = Post "/imports/{import}/rows"
        "gatherRows" "Imports" "Add rows to an import; only valid ones are kept";
    COMMIT_IMPORT: CommitImport => Import = Post "/imports/{import}/commit"
        "commitImport" "Imports" "Create the users and tokens of an import; repeat until no rows are waiting";
    DROP_IMPORT: Nothing => Nothing = Delete "/imports/{import}"
        "dropImport" "Imports" "Discard an import".success(204);

    LIST_TOKENS: Nothing => Page<Token> = Get "/users/{user}/tokens"
        "listTokens" "Tokens" "List the tokens of a user".query::<PageQuery>();
    CREATE_TOKEN: CreateToken => CreatedToken = Post "/users/{user}/tokens"
        "createToken" "Tokens" "Create a token for a user; its secret is shown only in the response".success(201);
    LIST_STOCK: Nothing => Page<Token> = Get "/tokens"
        "listStock" "Tokens" "List the tokens in stock, which have no owner".query::<PageQuery>();
    CREATE_STOCK: CreateToken => CreatedToken = Post "/tokens"
        "createStock" "Tokens" "Create a token in stock, without an owner; its secret is shown only in the response"
        .success(201);
    LIST_SHORT_KEYS: Nothing => Page<ShortKey> = Get "/short-keys"
        "listShortKeys" "Tokens" "List the tokens whose keys are shorter than RFC 4226 requires".query::<PageQuery>();
    SHOW_TOKEN: Nothing => Token = Get "/tokens/{token}"
        "showToken" "Tokens" "Show a token";
    CHANGE_TOKEN: ChangeToken => Token = Patch "/tokens/{token}"
        "changeToken" "Tokens" "Change a token".conditional();
    DELETE_TOKEN: Nothing => Nothing = Delete "/tokens/{token}"
        "deleteToken" "Tokens" "Delete a token".success(204).conditional();
    DISABLE_TOKEN: Nothing => Token = Post "/tokens/{token}/disable"
        "disableToken" "Tokens" "Disable a token; its codes are rejected".conditional();
    ENABLE_TOKEN: Nothing => Token = Post "/tokens/{token}/enable"
        "enableToken" "Tokens" "Enable a disabled token".conditional();

    LOSE_TOKEN: Nothing => Token = Post "/tokens/{token}/lose"
        "loseToken" "Tokens" "Mark a token as lost; its codes are rejected".conditional();
    REPLACE_TOKENS: ReplaceTokens => CreatedToken = Post "/users/{user}/replace"
        "replaceTokens" "Tokens" "Block a user's lost phone or token, and create an app in its place"
        .success(201).conditional();
    ASK_CALLER: Nothing => AskedCaller = Post "/tokens/{token}/ask"
        "askCaller" "Tokens" "Send a code to a caller, or ask the caller's phone";
    VERIFY_TOKEN: VerifyToken => Token = Post "/tokens/{token}/verify"
        "verifyToken" "Tokens" "Activate a token with its first code".conditional();
    RESYNC_TOKEN: ResyncToken => Token = Post "/tokens/{token}/resync"
        "resyncToken" "Tokens" "Resynchronise a TOTP or HOTP token with two consecutive codes".conditional();
    SEND_CODE: Nothing => Token = Post "/tokens/{token}/send"
        "sendCode" "Tokens" "Send a code to a token's address";
    ASSIGN_TOKEN: AssignToken => Token = Post "/tokens/{token}/assign"
        "assignToken" "Tokens" "Assign a token to a user, or return it to stock".conditional();
    EXPORT_TOKENS: ExportTokens => ExportedTokens = Post "/export/tokens"
        "exportTokens" "Tokens" "Export tokens with their secrets; each one is audited";

    ENROL_PHONE: EnrolPhone => Nothing = Post "/phones/{phone}/enrol"
        "enrolPhone" "Phones" "Enrol a phone with the link that its user received".success(204).open();
    LISTEN_PHONE: ListenPhone => HeardPhone = Post "/phones/{phone}/listen"
        "listenPhone" "Phones" "Wait for a login that the phone should approve".open();
    ANSWER_PHONE: AnswerPhone => AnsweredPhone = Post "/phones/{phone}/answer"
        "answerPhone" "Phones" "Approve or deny a login".open();
    SCAN_LOGIN: ScanLogin => HeardPhone = Post "/phones/{phone}/scan"
        "scanLogin" "Phones" "Be asked about the login whose QR code the phone has scanned".open();
    SUBSCRIBE_PHONE: SubscribePhone => Nothing = Post "/phones/{phone}/subscribe"
        "subscribePhone" "Phones" "Have the phone woken by Web Push, or no longer".success(204).open();

    ROTATE_SECRET: RotateSecret => ShownClient = Put "/clients/{client}/secret"
        "rotateSecret" "RADIUS clients" "Replace the secret of a RADIUS, OpenID Connect or Duo client"
        .conditional().query::<ConfirmQuery>();

    LIST_DEVICE_PRESETS: Nothing => Page<DevicePreset> = Get "/device-presets"
        "listDevicePresets" "RADIUS clients" "List the presets for network devices".query::<PageQuery>();
    PREVIEW_ATTRIBUTES: Nothing => AttributePreview = Get "/clients/{client}/attributes/{user}"
        "previewAttributes" "RADIUS clients" "Show the claims or SAML attributes that a user would send to a client";
    ROTATE_OAUTH_SECRET: RotateOauthSecret => ShownOauthClient = Put "/oauth-clients/{client}/secret"
        "rotateOauthSecret" "OAuth clients" "Generate a new secret for an OAuth client".conditional();

    LIST_OWN_TOKENS: Nothing => Page<Token> = Get "/me/tokens"
        "listOwnTokens" "Own factors" "List the tokens of the user whose access token is sent".query::<PageQuery>();
    CREATE_OWN_TOKEN: CreateToken => CreatedToken = Post "/me/tokens"
        "createOwnToken" "Own factors" "Add a token of a kind that the portal offers".success(201);
    SEND_OWN_CODE: Nothing => Nothing = Post "/me/tokens/{token}/send"
        "sendOwnCode" "Own factors" "Send the first code to a new address".success(204);
    VERIFY_OWN_TOKEN: VerifyToken => Nothing = Post "/me/tokens/{token}/verify"
        "verifyOwnToken" "Own factors" "Activate a new token with its first code".success(204);
    RESYNC_OWN_TOKEN: ResyncToken => Nothing = Post "/me/tokens/{token}/resync"
        "resyncOwnToken" "Own factors" "Resynchronise a token with two consecutive codes".success(204);
    DELETE_OWN_TOKEN: Nothing => Nothing = Delete "/me/tokens/{token}"
        "deleteOwnToken" "Own factors" "Remove a token, unless the user depends on it".success(204);

    EXPLAIN: Explain => Explanation = Post "/explain"
        "explain" "Rules" "Explain which factors a login would need, and why";
    WHAT_IF: WhatIf => WhatIfAnswer = Post "/what-if"
        "whatIf" "Rules" "Test a draft of the rules against past logins";
    RISK_WHAT_IF: RiskWhatIf => RiskWhatIfAnswer = Post "/risk-policies/{risk_policy}/what-if"
        "riskWhatIf" "Risk policies" "Test draft settings of a risk policy against past logins";

    REFRESH_ADDRESS_SOURCE: Nothing => AddressSource = Post "/address-sources/{address_source}/refresh"
        "refreshAddressSource" "Address data" "Refresh a source on all nodes; poll it while its state is `updating`";
    SHOW_ADDRESS_DATA: Nothing => AddressData = Get "/address-data"
        "showAddressData" "Address data" "Compare the address data of all nodes with what the configuration needs";
    LOOK_UP_ADDRESS: LookUpAddress => AddressFacts = Post "/address-data/lookup"
        "lookUpAddress" "Address data" "Show the location, AS number and lists of an IP address";

    TEST_GEO_PROFILE: TestGeoProfile => Admission = Post "/geo-profiles/{geo_profile}/test"
        "testGeoProfile" "Portals" "Say whether an address may enter, and why";

    LIST_INVITATIONS: Nothing => Page<Invitation> = Get "/invitations"
        "listInvitations" "Users" "List invited users with no factor or only passkeys".query::<PageQuery>();
    SHOW_ROLLOUT: Nothing => RolloutProgress = Get "/rollout"
        "showRollout" "Users" "Show how many users of each group with an enrolment deadline have enrolled";
    LIST_ROLLOUT_USERS: Nothing => Page<RolloutUser> = Get "/rollout/users"
        "listRolloutUsers" "Users" "List the users who still have to enrol, by ID".query::<RolloutQuery>();
    SEND_ENROLMENT_LINK: SendEnrolmentLink => EnrolmentLink = Post "/users/{user}/enrolment-link"
        "sendEnrolmentLink" "Users" "Send a link with which a user enrols a first token, or replaces a lost one"
        .conditional();
    INVITE: Invite => Page<Invited> = Post "/invitations"
        "invite" "Users" "Invite or remind users with no factor or only passkeys";

    LIST_REPLY_ATTRIBUTES: Nothing => Page<KnownAttribute> = Get "/reply-attributes"
        "listReplyAttributes" "Reply rules" "List the RADIUS attributes that reply rules can set".query::<PageQuery>();

    FORGET_PASSWORDS: Nothing => Directory = Post "/directories/{directory}/forget-passwords"
        "forgetPasswords" "Directories" "Delete the cached passwords of a directory's users".conditional();
    EXAMINE_DIRECTORY: ExamineDirectory => Examination = Post "/directories/{directory}/test"
        "testDirectory" "Directories" "Test every step of a login through a directory";
    TEST_NEW_DIRECTORY: DirectorySettings => Examination = Post "/directory-tests"
        "testNewDirectory" "Directories" "Test the settings of a new directory without saving them";
    TEST_DIRECTORY_CHANGE: DirectorySettings => Examination = Post "/directories/{directory}/test-change"
        "testDirectoryChange" "Directories" "Test a change to a directory without saving it";
    SYNC_DIRECTORY: SyncDirectory => DirectorySync = Post "/directories/{directory}/sync"
        "syncDirectory" "Directories" "Synchronise the users of a directory";
    SHOW_DIRECTORY_REFERENCES: Nothing => DirectoryReferences = Get "/directory-references"
        "showReferences" "Directories" "Show the configured names whose directory entries have changed";
    CONFIRM_REFERENCE: ConfirmReference => DirectoryReferences = Post "/directory-references/confirm"
        "confirmReference" "Directories" "Accept what a configured name matches now";
    RELINK_USERS: RelinkUsers => RelinkedUsers = Post "/directories/{directory}/relink"
        "relinkUsers" "Directories" "Preview or confirm linking users to their recreated directory entries";

    TEST_NEW_GATEWAY: GatewaySettings => Examination = Post "/gateway-tests"
        "testNewGateway" "Gateways" "Test the settings of a new SMTP gateway without saving them or sending a message";
    TEST_GATEWAY_CHANGE: GatewaySettings => Examination = Post "/gateways/{gateway}/test-change"
        "testGatewayChange" "Gateways" "Test a change to an SMTP gateway without saving it or sending a message";
    TEST_GATEWAY: TestGateway => Examination = Post "/gateways/{gateway}/test"
        "testGateway" "Gateways" "Send a test message, without a code, through every server of a gateway";

    TEST_ALERT_RECEIVER: Nothing => Examination = Post "/alert-receivers/{receiver}/test"
        "testAlertReceiver" "Alerts" "Send a test alert from this node to a receiver";
    TEST_SYSLOG_SERVER: Nothing => Examination = Post "/syslog-servers/{server}/test"
        "testSyslogServer" "Syslog servers" "Send a test message from this node to a syslog server";

    LIST_TEXTS: Nothing => Page<MessageText> = Get "/texts"
        "listTexts" "Texts" "List the texts of login codes by channel and language".query::<PageQuery>();
    LIST_ALL_TEXTS: Nothing => Page<MessageText> = Get "/texts/all"
        "listAllTexts" "Texts" "List the texts of all messages, including invitations and notifications".query::<PageQuery>();
    SHOW_TEXT: Nothing => MessageText = Get "/texts/{channel}/{language}"
        "showText" "Texts" "Show the message text for a channel and language";
    SET_TEXT: SetText => MessageText = Put "/texts/{channel}/{language}"
        "setText" "Texts" "Set the message text for a channel and language".conditional();
    REMOVE_TEXT: Nothing => Nothing = Delete "/texts/{channel}/{language}"
        "removeText" "Texts" "Restore the built-in message text".success(204).conditional();
    PREVIEW_TEXT: PreviewText => TextPreview = Post "/texts/preview"
        "previewText" "Texts" "Preview a message with sample values, with the current text or a draft";
    SHOW_DEFAULT_LANGUAGE: Nothing => DefaultLanguage = Get "/texts/default-language"
        "showDefaultLanguage" "Texts" "Show the language of messages to users whose own language has no text";
    SET_DEFAULT_LANGUAGE: SetDefaultLanguage => DefaultLanguage = Put "/texts/default-language"
        "setDefaultLanguage" "Texts" "Set the language of messages to users whose own language has no text"
        .conditional();

    EXPORT_CONFIGURATION: Nothing => Configuration = Get "/configuration"
        "exportConfiguration" "Configuration" "Export the whole configuration, without its secrets";
    PLAN_CONFIGURATION: PlanConfiguration => ConfigurationPlan = Post "/configuration/plan"
        "planConfiguration" "Configuration" "Check a configuration, and show what applying it would change";
    APPLY_CONFIGURATION: ApplyConfiguration => AppliedConfiguration = Post "/configuration/apply"
        "applyConfiguration" "Configuration" "Apply a configuration, all or nothing".query::<ConfirmQuery>();
    PLAN_CLIENT_BATCH: ClientBatch => ConfigurationPlan = Post "/client-batches/plan"
        "planClientBatch" "Configuration" "Show what creating or changing many clients would do";
    APPLY_CLIENT_BATCH: ApplyClientBatch => AppliedConfiguration = Post "/client-batches/apply"
        "applyClientBatch" "Configuration" "Create or change many clients, all or nothing".query::<ConfirmQuery>();

    SHOW_POLICY: Nothing => Policy = Get "/policy"
        "showPolicy" "Policy" "Show the policy";
    CHANGE_POLICY: ChangePolicy => Previewed<Policy> = Patch "/policy"
        "changePolicy" "Policy" "Change the policy".conditional().query::<LockoutQuery>();
    LIST_WEAKEST_WAYS: Nothing => WaysIn = Get "/policy/weakest"
        "listWeakestWays" "Policy" "List the weakest ways into each client, and the settings that close them"
        .query::<WaysInQuery>();
    LIST_EXCEPTIONS: Nothing => Exceptions = Get "/policy/exceptions"
        "listExceptions" "Policy" "List every way in which a code can be skipped, and how to end it"
        .query::<crate::ExceptionsQuery>();

    SHOW_OWN_ACCESS: Nothing => crate::OwnAccess = Get "/access"
        "showOwnAccess" "Scopes" "Show the caller's role, scopes and permissions";
    LIST_ROLES: Nothing => Page<RoleRule> = Get "/roles"
        "listRoles" "Policy" "List the roles with their permissions and policy settings";
    CHANGE_ROLE: ChangeRole => Previewed<RoleRule> = Patch "/roles/{role}"
        "changeRole" "Policy" "Change the policy settings for users with a role".conditional().query::<LockoutQuery>();

    LIST_PENDING_CHANGES: Nothing => Page<PendingChange> = Get "/pending-changes"
        "listPendingChanges" "Pending changes" "List pending changes, which are undone unless they are confirmed";
    CONFIRM_CHANGE: Nothing => PendingChange = Post "/pending-changes/{change}/confirm"
        "confirmChange" "Pending changes" "Confirm a pending change";
    TAKE_BACK_CHANGE: Nothing => PendingChange = Post "/pending-changes/{change}/undo"
        "takeBackChange" "Pending changes" "Undo a pending change";

    SHOW_CONSOLE: Nothing => ConsoleSettings = Get "/console"
        "showConsole" "Console" "Show the settings of the console";
    CHANGE_CONSOLE: ChangeConsole => ConsoleSettings = Patch "/console"
        "changeConsole" "Console" "Change the settings of the console".conditional();
    CREATE_SIGN_IN_LINK: Nothing => SignInLink = Post "/users/{user}/sign-in-link"
        "createSignInLink" "Console" "Create a one-time sign-in link; only over a node's socket".success(201);

    LIST_API_TOKENS: Nothing => Page<ApiToken> = Get "/api-tokens"
        "listApiTokens" "API tokens" "List API tokens by name".query::<PageQuery>();
    CREATE_API_TOKEN: CreateApiToken => CreatedApiToken = Post "/api-tokens"
        "createApiToken" "API tokens" "Create an API token; it is shown only in the response".success(201);
    SHOW_API_TOKEN: Nothing => ApiToken = Get "/api-tokens/{api_token}"
        "showApiToken" "API tokens" "Show an API token";
    DELETE_API_TOKEN: Nothing => Nothing = Delete "/api-tokens/{api_token}"
        "deleteApiToken" "API tokens" "Delete an API token; it stops working at once".success(204).conditional();

    JUDGE_LOGIN: JudgeLogin => JudgedLogin = Post "/logins"
        "judgeLogin" "Logins" "Verify a login for the client that the API token belongs to";
    ASK_FOR_PASSKEY: AskForPasskey => PasskeyOptions = Post "/logins/passkey-options"
        "askForPasskey" "Logins" "Start a login with a passkey, or its answer to a challenge";

    SHOW_VITALS: Nothing => Vitals = Get "/cluster/vitals"
        "showVitals" "Cluster" "Show what every node reports, logins a second, and recent failures";
    SHOW_CLUSTER: Nothing => ClusterStatus = Get "/cluster"
        "showCluster" "Cluster" "Show the cluster as seen from this node";
    SHOW_UPGRADE: Nothing => UpgradeStatus = Get "/upgrade"
        "showUpgrade" "Cluster" "Show the release of every node and the cluster level";
    SHOW_RESTART_TURN: Nothing => RestartTurn = Get "/cluster/restart-turn"
        "showRestartTurn" "Cluster" "Show which node has the turn to restart";
    TAKE_RESTART_TURN: Nothing => RestartTurn = Post "/cluster/restart-turn"
        "takeRestartTurn" "Cluster" "Take the turn to restart for this node, if all others are healthy";
    END_RESTART_TURN: EndRestartTurn => RestartTurn = Post "/cluster/restart-turn/end"
        "endRestartTurn" "Cluster" "End the turn to restart";
    FINALIZE_UPGRADE: Nothing => UpgradeStatus = Post "/upgrade/finalize"
        "finalizeUpgrade" "Cluster" "Raise the cluster level; no node can go back to an earlier release after this"
        .query::<crate::FinalizeQuery>();
    DELETE_JOIN_TOKEN: Nothing => Nothing = Delete "/join-tokens/{join_token}"
        "deleteJoinToken" "Cluster" "Delete a join token; refused if a node has joined with it".success(204);
    SHOW_AUTHORITY: Nothing => AuthorityStatus = Get "/authority"
        "showAuthority" "Cluster" "Show the trusted CAs and the certificate of every node";
    ROTATE_AUTHORITY: Nothing => AuthorityStatus = Post "/authority/rotate"
        "rotateAuthority" "Cluster" "Create a new CA; the nodes trust it, but the old one still signs";
    FINISH_AUTHORITY: FinishAuthority => AuthorityStatus = Post "/authority/finish"
        "finishAuthority" "Cluster" "Give every node a certificate of the new CA, and retire the old one";
    CERTIFY_NODE: CertifyNode => CertifiedNode = Post "/authority/certify"
        "certifyNode" "Cluster" "Issue a certificate for a member that cannot renew its own";
    LIST_JOIN_TOKENS: Nothing => Page<JoinToken> = Get "/join-tokens"
        "listJoinTokens" "Cluster" "List join tokens".query::<PageQuery>();
    CREATE_JOIN_TOKEN: CreateJoinToken => CreatedJoinToken = Post "/join-tokens"
        "createJoinToken" "Cluster"
        "Create a join token; it is shown only in the response, with the command for the new node".success(201);
    REMOVE_NODE: Nothing => Nothing = Delete "/cluster/nodes/{node}"
        "removeNode" "Cluster" "Permanently remove a node from the cluster".success(204);
    PROMOTE_NODE: Nothing => Nothing = Post "/cluster/nodes/{node}/promote"
        "promoteNode" "Cluster" "Make a replica a voter".success(204);
    DEMOTE_NODE: Nothing => Nothing = Post "/cluster/nodes/{node}/demote"
        "demoteNode" "Cluster" "Make a voter a replica, which answers logins but never votes".success(204);
    HAND_OVER_TO_NODE: Nothing => Nothing = Post "/cluster/nodes/{node}/lead"
        "handOverToNode" "Cluster" "Make a voter the leader, unless the cluster would undo that".success(204);
    SHOW_DRAIN: Nothing => DrainStatus = Get "/cluster/drain"
        "showDrain" "Cluster" "Show how far the drain of this node is";
    BEGIN_DRAIN: Nothing => DrainStatus = Post "/cluster/drain"
        "beginDrain" "Cluster" "Start taking this node out of service";
    UNDO_DRAIN: Nothing => DrainStatus = Delete "/cluster/drain"
        "undoDrain" "Cluster" "Return this node to service";
    SHOW_ISOLATION: Nothing => IsolationStatus = Get "/cluster/isolation"
        "showIsolation" "Cluster" "Show whether this node is isolated, and which nodes may serve without a quorum";
    LIST_ISOLATION_REPORTS: Nothing => Page<IsolationReport> = Get "/cluster/isolation/reports"
        "listIsolationReports" "Cluster" "List the last ten isolations of each node, the newest first";
    BAR_USER: Nothing => IsolationStatus = Put "/cluster/isolation/barred/{user}"
        "barUser" "Cluster" "Reject a user at this isolated node; only for root on the node's socket";
    UNBAR_USER: Nothing => IsolationStatus = Delete "/cluster/isolation/barred/{user}"
        "unbarUser" "Cluster" "Serve a barred user again at this isolated node; only for root on the node's socket";
    END_ISOLATION: Nothing => IsolationStatus = Post "/cluster/isolation/end"
        "endIsolation" "Cluster" "Stop serving until this node has a quorum again; only for root on the node's socket";
    HAND_OVER: Nothing => ClusterStatus = Post "/cluster/hand-over"
        "handOver" "Cluster" "Hand over leadership to another voter, if this node leads";
    SHOW_KEY: Nothing => KeyStatus = Get "/key"
        "showKey" "Cluster" "Show which application key is in use, and which nodes are sealed";
    ROTATE_KEY: RotateKey => KeyStatus = Post "/key/rotate"
        "rotateKey" "Cluster" "Switch to a new application key; everything is sealed anew in the background";
    UNSEAL: Unseal => KeyStatus = Post "/key/unseal"
        "unseal" "Cluster" "Give a sealed node its passphrase";
    SHOW_BACKUP_SCHEDULE: Nothing => BackupSchedule = Get "/backup-schedule"
        "showBackupSchedule" "Cluster" "Show the backup schedule";
    CHANGE_BACKUP_SCHEDULE: ChangeBackupSchedule => BackupSchedule = Patch "/backup-schedule"
        "changeBackupSchedule" "Cluster" "Change the backup schedule".conditional();
    SHOW_HTTPS: Nothing => HttpsSettings = Get "/https"
        "showHttps" "Cluster" "Show the HTTPS names and certificate";
    CHANGE_HTTPS: ChangeHttps => HttpsSettings = Patch "/https"
        "changeHttps" "Cluster" "Change the HTTPS names and certificate".conditional();
    SHOW_WEB_PUSH: Nothing => WebPushSettings = Get "/web-push"
        "showWebPush" "Cluster" "Show the Web Push settings";
    CHANGE_WEB_PUSH: ChangeWebPush => WebPushSettings = Patch "/web-push"
        "changeWebPush" "Cluster" "Change the Web Push settings".conditional();
    SHOW_SITES: Nothing => SiteSettings = Get "/sites"
        "showSites" "Cluster" "Show the settings for sites";
    CHANGE_SITES: ChangeSites => SiteSettings = Patch "/sites"
        "changeSites" "Cluster" "Change the settings for sites".conditional();
    COMPARE_NODE_SETTINGS: Nothing => NodeSettings = Get "/node-settings"
        "compareNodeSettings" "Cluster" "Show where nodes differ from each other and from the cluster's settings";
    LIST_BACKUPS: Nothing => StoredBackups = Get "/backups"
        "listBackups" "Cluster" "List the scheduled backups in this node's directory or bucket";
    DOWNLOAD_BACKUP: Nothing => Binary = Post "/backups/{backup}/download"
        "downloadBackup" "Cluster" "Download a scheduled backup by its file name".binary();
    TAKE_BACKUP: Nothing => Binary = Post "/backups"
        "takeBackup" "Cluster" "Back up the whole cluster in one file, which only the application key can decrypt"
        .binary();

    LIST_AUDIT: Nothing => AuditPage = Get "/audit"
        "listAudit" "Audit" "List audit records, or wait for new ones".query::<AuditQuery>();
    LIST_JOURNAL: Nothing => JournalPage = Get "/audit/journal"
        "listJournal" "Audit" "List the records in the journal of this node, while it is isolated"
        .query::<AuditQuery>();
    AUDIT_STATUS: Nothing => AuditStatus = Get "/audit/status"
        "auditStatus" "Audit" "Show the state of the audit on this node: extent, index, signatures, retention";
    SET_RETENTION: SetRetention => Retention = Put "/audit/retention"
        "setRetention" "Audit" "Set how much of the audit is retained".conditional();
    AUDIT_HEADS: Nothing => AuditHeads = Get "/audit/heads"
        "auditHeads" "Audit" "Get the current head and all signed ones, to store them elsewhere";
    AUDIT_SEGMENT: Nothing => AuditSegment = Get "/audit/segments/{segment}"
        "auditSegment" "Audit" "Export one audit segment, which is identical on every node";
    EXPORT_EVIDENCE: Nothing => Binary = Get "/audit/evidence"
        "exportEvidence" "Audit" "Export the evidence for a period, as a tar file with a printable page and CSV files"
        .query::<EvidenceQuery>().binary();
    VERIFY_AUDIT: Nothing => AuditVerification = Get "/audit/verify"
        "verifyAudit" "Audit" "Verify the whole audit chain and its signatures".query::<VerifyQuery>();

    COUNT_LOGINS: Nothing => Statistics = Get "/statistics"
        "countLogins" "Statistics" "Count logins by time, client, method, result and reason".query::<StatisticsQuery>();
    LIST_CLIENT_USE: Nothing => Page<ClientUse> = Get "/statistics/clients"
        "listClientUse" "Statistics" "List when clients were last used, by name".query::<PageQuery>();
    LIST_TOKEN_USE: Nothing => Page<TokenUse> = Get "/statistics/tokens"
        "listTokenUse" "Statistics" "List when tokens were last used".query::<TokenUseQuery>();
}
