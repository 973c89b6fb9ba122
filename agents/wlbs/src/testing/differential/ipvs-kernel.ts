/** Runs a machine's programs on a User-Mode Linux kernel, which has IPVS, for systems whose own kernel does not. */
import { existsSync } from "node:fs";

export const hasIpvs = existsSync("/proc/net/ip_vs");

/** Returns a shell script. The kernel takes over the machine's eth0, and shares its files. */
export const onIpvsKernel = (commands: string, address: string): string => `
mac=$(sed s/^02/06/ /sys/class/net/eth0/address)
ip addr flush dev eth0; ip tuntap add tap0 mode tap; ip link add uplink up type bridge mcast_snooping 0
ip link set eth0 master uplink; ip link set tap0 up master uplink
mkdir /run/lib; ln -s /usr/lib/uml/modules /run/lib/modules
cat > /run/init <<'END'
#!/bin/sh -e
export PATH=/usr/sbin:/usr/bin:/sbin:/bin
mount -t proc none /proc
modprobe -d /run -a ip_vs_rr ip_vs_wrr ip_vs_wlc ip_vs_sh ip_vs_fo
ip link set lo up; ip link set eth0 up; ip addr add ${address}/24 dev eth0; ip route add default via 10.20.0.254
${commands}
sleep 3600
END
chmod +x /run/init
exec setsid -w linux.uml mem=256M root=/dev/root rootfstype=hostfs rw quiet init=/run/init uml_dir=/run \\
  eth0=tuntap,tap0,$mac con=null con0=null,fd:1`;
