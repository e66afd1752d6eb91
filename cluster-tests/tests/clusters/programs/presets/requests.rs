//! What each device sends besides the user's credentials, in radclient's syntax, and what it needs in return.
//!
//! Each comment names the source of the attributes. The full references are on the pages in `docs/guide/connect/devices`.

pub struct PapDevice {
    pub preset: &'static str,
    pub attributes: &'static str,
    /// Whether it has Message-Authenticator. This is assumed unless a recorded request lacks it.
    pub is_signed: bool,
    pub has_challenges: bool,
    pub group_attribute: &'static str,
    /// Its values for a member of `admins` and `staff`. radclient prints Class in hexadecimal.
    pub groups: &'static [&'static str],
}

/// A request without a password, to which NPS has added its Proxy-State. NAS-Port-Type and Called-Station-Id are from
/// the NPS event in "Filtering Windows Event Logs and Exporting Into Excel". The other attributes have no source.
pub const RD_GATEWAY: &str = "User-Name = \"CORP\\\\alice\", Service-Type = 12, NAS-Port-Type = Virtual, \
    Called-Station-Id = 'UserAuthType:PW', MS-Network-Access-Server-Type = 1, Proxy-State = 0xc000020100000001";

pub const PAP_DEVICES: [PapDevice; 14] = [
    // No source: these attributes are only typical.
    PapDevice {
        preset: "check-point",
        attributes: "NAS-IP-Address = 192.0.2.1, Service-Type = Login-User",
        is_signed: true,
        has_challenges: true,
        group_attribute: "Class",
        groups: &["0x61646d696e73", "0x7374616666"], // admins, staff
    },
    // The capture in RADNAD's source code and the Cisco ISE log in Gravwell's tests, with fewer mdm-tlv values.
    PapDevice {
        preset: "cisco-asa",
        attributes: "NAS-Port = 4096, Called-Station-Id = 203.0.113.1, Calling-Station-Id = 198.51.100.7, \
            NAS-Port-Type = Virtual, Tunnel-Client-Endpoint = 198.51.100.7, \
            Cisco-AVPair = 'mdm-tlv=device-platform=win', Cisco-AVPair = 'mdm-tlv=device-mac=02-00-00-00-00-01', \
            Cisco-AVPair = 'mdm-tlv=ac-user-agent=AnyConnect Windows 4.10.04065', NAS-IP-Address = 192.0.2.1, \
            Cisco-AVPair = 'audit-session-id=c00002010000100065000000', Cisco-AVPair = 'ip:source-ip=198.51.100.7', \
            ASA-TunnelGroupName = staff, ASA-ClientType = AnyConnect-Client-SSL-VPN, Cisco-AVPair = 'coa-push=true'",
        is_signed: false,
        has_challenges: true,
        group_attribute: "Class",
        groups: &["0x4f553d73746166663b"], // OU=staff;
    },
    // A user's `debug radius` output of a Telnet login.
    PapDevice {
        preset: "cisco-ios",
        attributes: "NAS-Port = 2, NAS-Port-Id = tty2, NAS-Port-Type = Virtual, NAS-IP-Address = 192.0.2.1",
        is_signed: false,
        has_challenges: true,
        group_attribute: "Cisco-AVPair",
        groups: &["shell:priv-lvl=15"],
    },
    // The option `callingstationid` in Citrix's Terraform provider.
    PapDevice {
        preset: "citrix-netscaler",
        attributes: "Calling-Station-Id = 198.51.100.7",
        is_signed: true,
        has_challenges: true,
        group_attribute: "Citrix-User-Groups",
        groups: &["admins;staff"],
    },
    // NAS-IP-Address is from F5's API reference, and the others from PacketFence's lib/pf/Switch/F5.pm.
    PapDevice {
        preset: "f5-big-ip",
        attributes: "NAS-IP-Address = 192.0.2.1, Service-Type = Authenticate-Only, \
            Tunnel-Client-Endpoint = 198.51.100.7",
        is_signed: true,
        has_challenges: true,
        group_attribute: "Class",
        groups: &["0x61646d696e73", "0x7374616666"], // admins, staff
    },
    // The request of 2022 in PacketFence's issue 7402, without Wi-Fi. Connect-Info is from its pull request 6684.
    PapDevice {
        preset: "fortigate",
        attributes: "NAS-IP-Address = 192.0.2.1, Service-Type = Login-User, Framed-IP-Address = 198.51.100.7, \
            Calling-Station-Id = 198.51.100.7, NAS-Identifier = fortigate, NAS-Port-Type = Virtual, \
            Acct-Session-Id = 1a2b3c4d, Connect-Info = vpn-ssl, Fortinet-Vdom-Name = root",
        is_signed: false,
        has_challenges: true,
        group_attribute: "Fortinet-Group-Name",
        groups: &["admins", "staff"],
    },
    // No source: these attributes are only typical.
    PapDevice {
        preset: "juniper",
        attributes: "NAS-IP-Address = 192.0.2.1, NAS-Identifier = router, Calling-Station-Id = 198.51.100.7",
        is_signed: true,
        has_challenges: true,
        group_attribute: "Juniper-Local-User-Name",
        groups: &["quorate-admin"],
    },
    // `authenticate` in OPNsense's Radius.php.
    PapDevice {
        preset: "opnsense",
        attributes: "Service-Type = Login-User, Framed-Protocol = 15, NAS-Identifier = 5f3a9c1e7b2d4, NAS-Port = 0, \
            NAS-Port-Type = Ethernet",
        is_signed: true,
        has_challenges: false,
        group_attribute: "Class",
        groups: &["0x434e3d7374616666"], // CN=staff
    },
    // The PAN-OS guide, "RADIUS": the name of the authentication profile.
    PapDevice {
        preset: "palo-alto-admin",
        attributes: "NAS-Identifier = quorate-admin",
        is_signed: true,
        has_challenges: true,
        group_attribute: "PaloAlto-Admin-Role",
        groups: &["superuser"],
    },
    // The PAN-OS guide, "RADIUS": the name of the authentication profile.
    PapDevice {
        preset: "palo-alto-globalprotect",
        attributes: "NAS-Identifier = quorate-vpn",
        is_signed: true,
        has_challenges: true,
        group_attribute: "PaloAlto-User-Group",
        groups: &["admins", "staff"],
    },
    // `radius_backed` in pfSense's auth.inc.
    PapDevice {
        preset: "pfsense",
        attributes: "NAS-IP-Address = 192.0.2.1, NAS-Identifier = webConfigurator-pfsense, \
            Called-Station-Id = '02:00:00:00:00:01:pfsense'",
        is_signed: true,
        has_challenges: false,
        group_attribute: "Class",
        groups: &["0x7374616666"], // staff
    },
    // No source: these attributes are only typical.
    PapDevice {
        preset: "sonicwall",
        attributes: "NAS-IP-Address = 192.0.2.1, NAS-Port = 0",
        is_signed: true,
        has_challenges: true,
        group_attribute: "SonicWall-User-Group",
        groups: &["staff"],
    },
    // The optional attributes in Sophos's Ansible module sfos_authentication_radius.
    PapDevice {
        preset: "sophos",
        attributes: "NAS-Identifier = sophos, NAS-Port-Type = Virtual",
        is_signed: true,
        has_challenges: false,
        group_attribute: "Filter-Id",
        groups: &["staff"],
    },
    // No source: these attributes are only typical.
    PapDevice {
        preset: "watchguard",
        attributes: "NAS-IP-Address = 192.0.2.1, NAS-Port = 0",
        is_signed: true,
        has_challenges: true,
        group_attribute: "Filter-Id",
        groups: &["admins", "staff"],
    },
];
