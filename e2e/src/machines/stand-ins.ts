/** Debian machines with the parts that Ubuntu and the RHEL family have. */

interface StandIn {
  packages: string[];
  /** A script that hands eth0 to the network manager, and turns the firewall on. `$address` is empty for DHCP. */
  setUp: string;
  /** A script for the nodes of the pair, before they have PostgreSQL. */
  setUpDatabase?: string;
  /** The commands that admins run on a machine that is serving. */
  chores: string[];
}

/** The lab assigns addresses before a node boots. */
const clearAtBoot = `
cat >/etc/systemd/system/clear-eth0.service <<END
[Unit]
DefaultDependencies=no
Before=sysinit.target systemd-networkd.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=ip address flush dev eth0 scope global
[Install]
WantedBy=sysinit.target
END
systemctl enable --now clear-eth0`;

const ubuntu: StandIn = {
  packages: [
    "dnsmasq-base",
    "netplan.io",
    "udev",
    "ufw",
    "rust-coreutils",
    "sudo",
    "sudo-rs",
    "unattended-upgrades",
  ],
  setUp: `${clearAtBoot}
[ -n "$address" ] && settings="addresses: [$address]" || settings="dhcp4: true"
(umask 077; echo "network: { version: 2, ethernets: { eth0: { $settings } } }" >/etc/netplan/50-eth0.yaml)
# A lab node runs no udev.
echo '#!/bin/sh' | install /dev/stdin /usr/local/bin/udevadm
systemctl enable systemd-networkd
netplan apply
ufw --force enable
ln -s /usr/bin/sudo-rs /usr/local/bin/sudo
# Like Ubuntu 26.04, which keeps GNU's cp, mv and rm, and has its other programs under a prefix.
# The lab boots systemd through env, which forks in Debian's uutils.
for name in $(ls /usr/lib/cargo/bin/coreutils | grep -vxE 'cp|mv|rm|env'); do
  grep -qxF "/usr/bin/$name" /var/lib/dpkg/info/coreutils.list || continue
  cp "/usr/bin/$name" "/usr/bin/gnu$name"
  cp -s --remove-destination "/usr/lib/cargo/bin/coreutils/$name" /usr/bin
done`,
  chores: [
    "netplan apply",
    "systemctl restart systemd-networkd",
    "networkctl renew eth0",
    "ufw reload",
    "unattended-upgrade",
  ],
};

const redHat: StandIn = {
  packages: ["dnsmasq-base", "network-manager", "firewalld", "sudo"],
  setUp: `
printf '[keyfile]\\nunmanaged-devices=*,except:interface-name:eth0\\n' >/etc/NetworkManager/conf.d/lab.conf
systemctl reload NetworkManager
${clearAtBoot}
nmcli connection add type ethernet con-name service ifname eth0 ipv6.method link-local \${address:+ipv4.method manual ipv4.addresses $address}
nmcli connection up service
firewall-cmd --state`,
  setUpDatabase: `
DEBIAN_FRONTEND=noninteractive apt-get install -q --no-install-recommends postgresql
pg_dropcluster --stop $(ls /etc/postgresql) main
# The programs find their libraries relative to their real place.
for programs in /usr/lib/postgresql/*/bin; do mv $programs $programs.real; ln -sf $programs.real/* /usr/bin; done
rm -rf /etc/postgresql
install -d -m 700 -o postgres -g postgres /var/lib/pgsql /var/lib/pgsql/data
# The package's su has started a user manager, which would block usermod.
systemctl stop user@$(id -u postgres)
usermod -d /var/lib/pgsql postgres`,
  chores: [
    "nmcli connection up service",
    "nmcli device reapply eth0",
    "systemctl restart NetworkManager",
    "firewall-cmd --reload",
    "systemctl restart firewalld",
  ],
};

export const standIns = new Map([
  ["like-ubuntu", ubuntu],
  ["like-rhel", redHat],
]);
