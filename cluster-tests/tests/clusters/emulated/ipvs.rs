//! The example for IPVS, whose balancer is a virtual machine.

use crate::root::quiet::balancers::site::{BALANCER, NODES, with_site};
use crate::root::quiet::balancers::{SHARED_ADDRESS, maintain_behind};

#[test]
#[ignore = "needs the virtual machine of ops/test-ipvs"]
fn ipvs_loses_no_login_over_radius() {
    with_site("ipvs", |site, cluster| {
        for at in 0..NODES {
            site.run(at, "sh accept-address")?;
        }
        site.run(
            BALANCER,
            "ip link add name hub up type bridge && ip tuntap add guest mode tap && \
             ip link set guest master hub up && ip link set lan master hub",
        )?;
        site.start(
            BALANCER,
            "qemu-system-x86_64 -accel tcg -m 256 -nodefaults -display none -serial stdio -no-reboot \
             -kernel \"$QUORATE_IPVS/vmlinuz\" -initrd \"$QUORATE_IPVS/initrd\" -append 'console=ttyS0 quiet panic=1' \
             -netdev tap,id=lan,ifname=guest,script=no,downscript=no -device virtio-net-pci,netdev=lan,romfile=",
        )?;
        maintain_behind(cluster, SHARED_ADDRESS, NODES)
    });
}
