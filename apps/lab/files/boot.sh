#!/bin/sh
# First process of a node: lays out the node's own file system over that of a machine, and becomes the node's init.
# The fabric starts it inside fresh namespaces with: NODE DISK (what the node writes) SHARE (the lab's corner on the host)
# DATA (data directory, hidden from the node) CHECKOUT NODE_BINARY SHARED_DISKS (name=device ..., may be empty) SYSTEM (root
# of the machine that is the model) CONTROL_GROUP (the lab's own; empty: systemd cannot run here, see files/systemctl).
# It says "ready", and goes on when the fabric has plugged in the cables and writes a line.
set -eu
fail() { echo "failed: $*"; exit 1; }
quiet() { "$@" 2>/dev/null || true; }

hostname "$NODE" || fail "the host name could not be set"
cd "$DISK"
mkdir -p root
mount --bind root root || fail "no root directory"

# Directories can be renamed in these overlays, as on any disk (redirect_dir); a user namespace may not have that and gets
# userxattr. One for each, not one of the whole: a part may be a file system of its own, and would be missing.
for directory in etc usr var opt bin sbin lib lib32 lib64 libx32; do
  if [ -L "$SYSTEM/$directory" ]; then
    ln -sfn "$(readlink "$SYSTEM/$directory")" "root/$directory"
  elif [ -d "$SYSTEM/$directory" ]; then
    mkdir -p "root/$directory" "$directory/upper" "$directory/work"
    options="lowerdir=$SYSTEM/$directory,upperdir=$directory/upper,workdir=$directory/work"
    mount -t overlay -o "$options,redirect_dir=on" overlay "root/$directory" 2>/dev/null ||
      mount -t overlay -o "$options,userxattr" overlay "root/$directory" 2>/dev/null ||
      fail "no overlay of /$directory"
  fi
done
# What this machine has enabled, mounts or configures is not the node's: a web host would look as if somebody had put a cluster
# engine on it. Another system is taken as it is. (In a user namespace only what the node's own init looks at can be removed.)
if [ -z "$SYSTEM" ]; then
  (cd /etc && find systemd/system/*.wants systemd/system/*.requires rc?.d netplan ! -type d 2>/dev/null) |
    while read -r file; do [ -e "etc/upper/$file" ] || [ -L "etc/upper/$file" ] || quiet rm -f "root/etc/$file"; done
  for file in fstab crypttab; do [ -e "etc/upper/$file" ] || quiet cp /dev/null "root/etc/$file"; done
  [ ! -d /etc/cloud ] || quiet touch root/etc/cloud/cloud-init.disabled
fi

cd root
mkdir -p boot dev home media mnt proc root run srv sys tmp
chmod 700 root
mount -t proc proc proc || fail "no /proc"
quiet mount -t sysfs sys sys
mount -t tmpfs -o mode=755 run run || fail "no private /run"
mount -t tmpfs -o mode=1777 tmp tmp

# A device directory of its own: the machine's devices stay the machine's.
mount -t tmpfs -o mode=755 dev dev || fail "no private /dev"
# A user namespace may not make device files, but may borrow them.
for device in null zero full random urandom tty; do
  [ -z "$CONTROL_GROUP" ] || continue
  : > "dev/$device"
  mount --bind "/dev/$device" "dev/$device" || fail "no /dev/$device"
done
[ -z "$CONTROL_GROUP" ] || (cd /dev && cp -a null zero full random urandom tty "$DISK/root/dev") || fail "no devices"
mkdir -p dev/shm dev/pts dev/disk/by-id
mount -t tmpfs -o mode=1777 shm dev/shm
quiet mount -t devpts -o newinstance,ptmxmode=0666,mode=620 devpts dev/pts
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd
ln -s fd/0 dev/stdin; ln -s fd/1 dev/stdout; ln -s fd/2 dev/stderr
for disk in $SHARED_DISKS; do
  # A device file of its own, not a bind mount: the Filesystem agent unmounts every bind mount of the disk it stops.
  mknod -m 660 "dev/disk/by-id/bulkhead-lab-${disk%%=*}" b $(stat -c '0x%t 0x%T' "${disk#*=}") ||
    fail "no shared disk ${disk%%=*}"
  mkdir -p "srv/${disk%%=*}"
done

# The lab's corner: its programs, and the runtime for them.
mkdir run/lab
mount --bind "$SHARE" run/lab || fail "no lab corner"
mkdir -p run/lab/src/apps/lab run/lab/src/node_modules
: >> run/lab/node
mount --bind "$NODE_BINARY" run/lab/node || fail "no runtime"
mount --bind "$CHECKOUT/apps/lab" run/lab/src/apps/lab || fail "no programs"
[ ! -d "$CHECKOUT/node_modules" ] || mount --bind "$CHECKOUT/node_modules" run/lab/src/node_modules || fail "no libraries"
[ ! -e /proc/net/if_inet6 ] || echo 'listen [::]:80 default_server ipv6only=on backlog=4096;' > run/lab/listen6.conf
# The controller's secrets are not the node's to read.
[ ! -d ".$DATA" ] || quiet mount -t tmpfs -o ro,mode=700 hidden ".$DATA"

if [ -n "$CONTROL_GROUP" ]; then
  # The kernel's settings are the machine's, but for those of the network.
  mount --bind proc/sys proc/sys && mount --bind proc/sys/net proc/sys/net && mount -o remount,bind,ro proc/sys
  [ ! -e proc/sysrq-trigger ] || mount --bind /dev/null proc/sysrq-trigger
  mount -o remount,bind,ro sys
  mount -t cgroup2 groups /sys/fs/cgroup || fail "no control groups"
  group="/sys/fs/cgroup/$CONTROL_GROUP/$NODE"
  mkdir -p "$group"
  find "$group" -mindepth 1 -depth -type d -delete
  echo 0 > "$group/cgroup.procs"
fi
# Each boot has an id; the kernel's would stay the same over all of them.
cat /proc/sys/kernel/random/uuid > run/lab/boot-id
mount --bind run/lab/boot-id proc/sys/kernel/random/boot_id || fail "no boot id"

pivot_root . . && umount -l . && cd / || fail "the root directory could not be changed"
ip link set lo up
echo ready
read -r _

# Its own control groups are all that it sees of them, and only the unified ones, whatever else the machine has. Who watches from
# outside knows it by NODE and DATA.
[ -z "$CONTROL_GROUP" ] || exec env -i "NODE=$NODE" "DATA=$DATA" container=bulkhead-lab PATH="$PATH" unshare --cgroup -- sh -ec '
  mount -t cgroup2 groups /sys/fs/cgroup
  # As systemd does on a machine, but not in a container: else a service with a sandbox keeps a disk mounted that the node has unmounted.
  mount --make-rshared /
  exec /usr/lib/systemd/systemd --show-status=no'

for unit in /etc/systemd/system/multi-user.target.wants/*.service; do
  env -i PATH="$PATH" LANG=C.UTF-8 HOME=/root systemctl start "${unit##*/}"
done
# A process that outlives its parent becomes ours; waiting reaps it, or a dead one would still look alive.
while :; do
  sleep 86400 &
  wait $!
done
