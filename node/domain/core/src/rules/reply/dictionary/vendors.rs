//! Attributes of vendors: those that administrators give to users. All others can be named by their numbers.
//!
//! Source of the names, numbers and types: the dictionaries that the FreeRADIUS Server project and contributors collect
//! from the vendors' documentation (version 3.2, CC BY 4.0). Where a table names another one, both agree.

use super::{Table, int, ipv4, octets, text};

/// IOS, IOS XE and NX-OS.
pub(super) const CISCO: Table = Table {
    vendor: 9,
    name: "Cisco",
    attributes: &[
        text(1, "Cisco-AVPair"),
        text(37, "Cisco-Policy-Up"),
        text(38, "Cisco-Policy-Down"),
        int(194, "Cisco-Maximum-Time"),
        text(217, "Cisco-IP-Pool-Definition"),
        int(218, "Cisco-Assign-IP-Pool"),
        int(235, "Cisco-Maximum-Channels"),
        int(244, "Cisco-Idle-Limit"),
        text(249, "Cisco-Subscriber-Password").secret(),
        text(250, "Cisco-Account-Info"),
        text(251, "Cisco-Service-Info"),
        text(252, "Cisco-Command-Code"),
    ],
};

/// VPNs of ASA and Secure Firewall.
pub(super) const CISCO_ASA: Table = Table {
    vendor: 3076,
    name: "Cisco ASA",
    attributes: &[
        int(2, "ASA-Simultaneous-Logins"),
        ipv4(5, "ASA-Primary-DNS"),
        ipv4(6, "ASA-Secondary-DNS"),
        ipv4(7, "ASA-Primary-WINS"),
        ipv4(8, "ASA-Secondary-WINS"),
        int(11, "ASA-Tunneling-Protocols"),
        text(15, "ASA-Banner1"),
        text(25, "ASA-Group-Policy"),
        text(27, "ASA-IPsec-Split-Tunnel-List"),
        text(28, "ASA-IPsec-Default-Domain"),
        text(29, "ASA-IPsec-Split-DNS-Names"),
        text(36, "ASA-Banner2"),
        int(55, "ASA-IPsec-Split-Tunneling-Policy").of(&[
            ("No-Split-Tunneling", 0),
            ("Split-Tunneling", 1),
            ("Local-LAN-Permitted", 2),
        ]),
        ipv4(61, "ASA-DHCP-Network-Scope"),
        ipv4(63, "ASA-MS-Client-Subnet-Mask"),
        text(71, "ASA-WebVPN-URL-List"),
        text(73, "ASA-WebVPNACL"),
        text(76, "ASA-WebVPN-Default-Homepage"),
        text(80, "ASA-IE-Proxy-Server"),
        text(82, "ASA-IE-Proxy-Exception-List"),
        text(85, "ASA-Tunnel-Group-Lock"),
        text(86, "ASA-Access-List-Inbound"),
        text(87, "ASA-Access-List-Outbound"),
        text(113, "ASA-WebVPN-Customization"),
        text(116, "ASA-WebVPN-Deny-Message"),
        text(127, "ASA-SVC-Modules"),
        text(128, "ASA-SVC-Profiles"),
        text(133, "ASA-IE-Proxy-PAC-URL"),
        int(140, "ASA-VLAN"),
        text(145, "ASA-Member-Of"),
        text(162, "ASA-WebVPN-Storage-Key").secret(),
        text(217, "ASA-Address-Pools"),
        text(218, "ASA-IPv6-Address-Pools"),
        text(219, "ASA-IPv6-VPN-Filter"),
        int(220, "ASA-Privilege-Level"),
    ],
};

/// Wireless controllers, whose attributes still have the name of Airespace.
pub(super) const CISCO_WIRELESS: Table = Table {
    vendor: 14179,
    name: "Cisco wireless controllers",
    attributes: &[
        int(1, "Airespace-Wlan-Id"),
        int(2, "Airespace-QOS-Level").of(&[("Silver", 0), ("Gold", 1), ("Platinum", 2), ("Bronze", 3)]),
        int(3, "Airespace-DSCP"),
        int(4, "Airespace-8021p-Tag"),
        text(5, "Airespace-Interface-Name"),
        text(6, "Airespace-ACL-Name"),
        text(11, "Airespace-Guest-Role-Name"),
    ],
};

/// FortiGate and FortiPortal (docs.fortinet.com, FortiPortal 7.0, "Remote authentication: RADIUS").
pub(super) const FORTINET: Table = Table {
    vendor: 12356,
    name: "Fortinet",
    attributes: &[
        text(1, "Fortinet-Group-Name"),
        text(3, "Fortinet-Vdom-Name"),
        text(5, "Fortinet-Interface-Name"),
        text(6, "Fortinet-Access-Profile"),
        text(40, "Fortinet-Fpc-User-Role"),
        text(41, "Fortinet-Tenant-Identification"),
    ],
};

/// PAN-OS and Panorama (knowledgebase.paloaltonetworks.com, "RADIUS Vendor-Specific Attributes").
pub(super) const PALO_ALTO: Table = Table {
    vendor: 25461,
    name: "Palo Alto Networks",
    attributes: &[
        text(1, "PaloAlto-Admin-Role"),
        text(2, "PaloAlto-Admin-Access-Domain"),
        text(3, "PaloAlto-Panorama-Admin-Role"),
        text(4, "PaloAlto-Panorama-Admin-Access-Domain"),
        text(5, "PaloAlto-User-Group"),
    ],
};

/// Junos.
pub(super) const JUNIPER: Table = Table {
    vendor: 2636,
    name: "Juniper",
    attributes: &[
        text(1, "Juniper-Local-User-Name"),
        text(2, "Juniper-Allow-Commands"),
        text(3, "Juniper-Deny-Commands"),
        text(4, "Juniper-Allow-Configuration"),
        text(5, "Juniper-Deny-Configuration"),
        text(10, "Juniper-User-Permissions"),
        text(11, "Juniper-Junosspace-Profiles"),
        ipv4(31, "Juniper-Primary-Dns"),
        ipv4(33, "Juniper-Secondary-Dns"),
        text(36, "Juniper-Ip-Pool-Name"),
        text(44, "Juniper-Firewall-filter-name"),
        text(46, "Juniper-Local-Group-Name"),
        text(48, "Juniper-Switching-Filter"),
        text(49, "Juniper-VoIP-Vlan"),
        text(50, "Juniper-CWA-Redirect"),
        text(52, "Juniper-AV-Pair"),
    ],
};

/// Windows (RFC 2548).
pub(super) const MICROSOFT: Table = Table {
    vendor: 311,
    name: "Microsoft",
    attributes: &[
        text(2, "MS-CHAP-Error").own(),
        int(7, "MS-MPPE-Encryption-Policy").of(&[("Encryption-Allowed", 1), ("Encryption-Required", 2)]),
        // As in RFC 2548, section 2.4.5. The dictionary of FreeRADIUS has 1 and 2.
        int(8, "MS-MPPE-Encryption-Types").of(&[
            ("RC4-40bit-Allowed", 2),
            ("RC4-128bit-Allowed", 4),
            ("RC4-40or128-bit-Allowed", 6),
        ]),
        octets(12, "MS-CHAP-MPPE-Keys").secret(),
        int(13, "MS-BAP-Usage").of(&[("Not-Allowed", 0), ("Allowed", 1), ("Required", 2)]),
        int(14, "MS-Link-Utilization-Threshold"),
        int(15, "MS-Link-Drop-Time-Limit"),
        octets(16, "MS-MPPE-Send-Key").secret(),
        octets(17, "MS-MPPE-Recv-Key").secret(),
        octets(22, "MS-Filter"),
        octets(26, "MS-CHAP2-Success").own(),
        ipv4(28, "MS-Primary-DNS-Server"),
        ipv4(29, "MS-Secondary-DNS-Server"),
        ipv4(30, "MS-Primary-NBNS-Server"),
        ipv4(31, "MS-Secondary-NBNS-Server"),
    ],
};

/// ArubaOS, AOS-CX and Instant.
pub(super) const ARUBA: Table = Table {
    vendor: 14823,
    name: "Aruba",
    attributes: &[
        text(1, "Aruba-User-Role"),
        int(2, "Aruba-User-Vlan"),
        int(3, "Aruba-Priv-Admin-User"),
        text(4, "Aruba-Admin-Role"),
        text(9, "Aruba-Named-User-Vlan"),
        text(10, "Aruba-AP-Group"),
        text(30, "Aruba-AS-Credential-Hash").secret(),
        text(36, "Aruba-User-Group"),
        text(37, "Aruba-Network-SSO-Token").secret(),
        int(40, "Aruba-Port-Bounce-Host"),
        text(42, "Aruba-Admin-Path"),
        text(43, "Aruba-Captive-Portal-URL"),
        octets(44, "Aruba-MPSK-Passphrase").secret(),
        text(48, "Aruba-Admin-Device-Group"),
        int(49, "Aruba-PoE-Priority").of(&[("Critical", 0), ("High", 1), ("Low", 2)]),
        int(50, "Aruba-Port-Auth-Mode").of(&[("Infrastructure-Mode", 1), ("Client-Mode", 2)]),
        text(51, "Aruba-NAS-Filter-Rule"),
        int(52, "Aruba-QoS-Trust-Mode").of(&[("DSCP", 0), ("QoS", 1), ("None", 2)]),
        text(53, "Aruba-UBT-Gateway-Role"),
        text(54, "Aruba-Gateway-Zone"),
    ],
};

/// SmartZone, ZoneDirector and Unleashed.
pub(super) const RUCKUS: Table = Table {
    vendor: 25053,
    name: "Ruckus",
    attributes: &[
        text(1, "Ruckus-User-Groups"),
        int(6, "Ruckus-Grace-Period"),
        int(9, "Ruckus-VLAN-ID"),
        text(20, "Ruckus-FlexAuth-AVP"),
        text(132, "Ruckus-Wispr-Redirect-Policy"),
        text(141, "Ruckus-Vlan-Pool"),
        octets(142, "Ruckus-Dpsk").secret(),
        text(200, "Ruckus-SCI-Role"),
        text(201, "Ruckus-SCI-Resource-Group"),
    ],
};

/// BIG-IP.
pub(super) const F5: Table = Table {
    vendor: 3375,
    name: "F5",
    attributes: &[
        int(1, "F5-LTM-User-Role").of(&[
            ("Administrator", 0),
            ("Resource-Admin", 20),
            ("User-Manager", 40),
            ("Auditor", 80),
            ("Manager", 100),
            ("App-Editor", 300),
            ("Operator", 400),
            ("Firewall-Manager", 450),
            ("Certificate-Manager", 500),
            ("Guest", 700),
            ("No-Access", 900),
        ]),
        int(2, "F5-LTM-User-Role-Universal").of(&[("Disabled", 0), ("Enabled", 1)]),
        text(3, "F5-LTM-User-Partition"),
        int(4, "F5-LTM-User-Console").of(&[("Disabled", 0), ("Enabled", 1)]),
        text(5, "F5-LTM-User-Shell"),
        int(10, "F5-LTM-User-Context-1"),
        int(11, "F5-LTM-User-Context-2"),
        text(12, "F5-LTM-User-Info-1"),
        text(13, "F5-LTM-User-Info-2"),
    ],
};

/// NetScaler, formerly Citrix ADC and Gateway.
pub(super) const CITRIX: Table = Table {
    vendor: 66,
    name: "Citrix",
    attributes: &[
        int(10, "Citrix-UID"),
        int(11, "Citrix-GID"),
        text(12, "Citrix-Home"),
        text(13, "Citrix-Shell"),
        text(14, "Citrix-Group-Names"),
        text(15, "Citrix-Group-Ids"),
        text(16, "Citrix-User-Groups"),
    ],
};

/// Gaia (Quantum Spark administration guide, "Configuring Local and Remote System Administrators").
pub(super) const CHECK_POINT: Table = Table {
    vendor: 2620,
    name: "Check Point",
    attributes: &[text(229, "CP-Gaia-User-Role"), int(230, "CP-Gaia-SuperUser-Access")],
};

/// SonicOS.
pub(super) const SONICWALL: Table = Table {
    vendor: 8741,
    name: "SonicWall",
    attributes: &[
        int(1, "SonicWall-User-Privilege").of(&[
            ("Remote-Access", 1),
            ("Bypass-Filters", 2),
            ("VPN-Client-Access", 3),
            ("Access-To-VPN", 4),
            ("Limited-Management", 5),
            ("L2TP-Client-Access", 6),
            ("Wireless-Guest", 7),
            ("Internet-Access", 9),
        ]),
        text(3, "SonicWall-User-Group"),
    ],
};

/// RouterOS.
pub(super) const MIKROTIK: Table = Table {
    vendor: 14988,
    name: "MikroTik",
    attributes: &[
        int(1, "Mikrotik-Recv-Limit"),
        int(2, "Mikrotik-Xmit-Limit"),
        text(3, "Mikrotik-Group"),
        int(4, "Mikrotik-Wireless-Forward"),
        text(7, "Mikrotik-Wireless-Enc-Key").secret(),
        text(8, "Mikrotik-Rate-Limit"),
        text(9, "Mikrotik-Realm"),
        text(11, "Mikrotik-Mark-Id"),
        text(12, "Mikrotik-Advertise-URL"),
        int(13, "Mikrotik-Advertise-Interval"),
        int(14, "Mikrotik-Recv-Limit-Gigawords"),
        int(15, "Mikrotik-Xmit-Limit-Gigawords"),
        text(16, "Mikrotik-Wireless-PSK").secret(),
        int(17, "Mikrotik-Total-Limit"),
        int(18, "Mikrotik-Total-Limit-Gigawords"),
        text(19, "Mikrotik-Address-List"),
        text(20, "Mikrotik-Wireless-MPKey").secret(),
        text(21, "Mikrotik-Wireless-Comment"),
        text(22, "Mikrotik-Delegated-IPv6-Pool"),
        text(23, "Mikrotik-DHCP-Option-Set"),
        int(26, "Mikrotik-Wireless-VLANID"),
        int(27, "Mikrotik-Wireless-VLANID-Type"),
        text(30, "Mikrotik-Switching-Filter"),
    ],
};
