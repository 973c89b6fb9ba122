#!/bin/sh
# A node's first process: mounts the node's file system as an overlay on a base system, then becomes the node's init.
# Prints "ready", and continues once the fabric has connected the network and written a line to standard input.
# The fabric starts it in new namespaces with these variables:
#   NODE           the node's name
#   DISK           directory for everything that the node writes
#   SHARE          directory on the host that becomes /run/lab
#   DATA           the data directory, which is hidden from the node
#   CHECKOUT       root of the checkout or installed package
#   NODE_BINARY    the Node.js runtime
#   SHARED_DISKS   "name=device ...", or empty
#   OWN_DISKS      "name=directory ..." for those of them that the node mounts at boot
#   SYSTEM         root of the base system; empty for this machine
#   CONTROL_GROUP  the lab's cgroup; empty if systemd cannot run here (see files/systemctl)
set -eu
fail() { echo "failed: $*"; exit 1; }
quiet() { "$@" 2>/dev/null || true; }

hostname "$NODE" || fail "cannot set the host name"
cd "$DISK"
mkdir -p root
mount --bind root root || fail "cannot mount the root directory"

# redirect_dir allows renaming directories. A user namespace cannot use it and needs userxattr instead.
# Each directory gets a separate overlay, because an overlay of / would omit those that are separate file systems.
for directory in etc usr var opt bin sbin lib lib32 lib64 libx32; do
  if [ -L "$SYSTEM/$directory" ]; then
    ln -sfn "$(readlink "$SYSTEM/$directory")" "root/$directory"
  elif [ -d "$SYSTEM/$directory" ]; then
    mkdir -p "root/$directory" "$directory/upper" "$directory/work"
    options="lowerdir=$SYSTEM/$directory,upperdir=$directory/upper,workdir=$directory/work"
    mount -t overlay -o "$options,redirect_dir=on" overlay "root/$directory" 2>/dev/null ||
      mount -t overlay -o "$options,userxattr" overlay "root/$directory" 2>/dev/null ||
      fail "cannot mount an overlay of /$directory"
  fi
done
# Drop the host's enabled units, mounts and network configuration, or a web host could appear to have Pacemaker enabled.
# A separately built system is used unchanged. (In a user namespace, only the directories that the node's init reads are writable.)
if [ -z "$SYSTEM" ]; then
  (cd /etc && find systemd/system/*.wants systemd/system/*.requires rc?.d netplan ! -type d 2>/dev/null) |
    while read -r file; do [ -e "etc/upper/$file" ] || [ -L "etc/upper/$file" ] || quiet rm -f "root/etc/$file"; done
  for file in fstab crypttab; do [ -e "etc/upper/$file" ] || quiet cp /dev/null "root/etc/$file"; done
  [ ! -d /etc/cloud ] || quiet touch root/etc/cloud/cloud-init.disabled
fi

cd root
mkdir -p boot dev home media mnt proc root run srv sys tmp
chmod 700 root
mount -t proc proc proc || fail "cannot mount /proc"
quiet mount -t sysfs sys sys
mount -t tmpfs -o mode=755 run run || fail "cannot mount /run"
mount -t tmpfs -o mode=1777 tmp tmp

# A private /dev keeps the host's devices out of reach.
mount -t tmpfs -o mode=755 dev dev || fail "cannot mount /dev"
# A user namespace cannot create device files, but it can bind-mount them.
for device in null zero full random urandom tty; do
  [ -z "$CONTROL_GROUP" ] || continue
  : > "dev/$device"
  mount --bind "/dev/$device" "dev/$device" || fail "cannot mount /dev/$device"
done
[ -z "$CONTROL_GROUP" ] || (cd /dev && cp -a null zero full random urandom tty "$DISK/root/dev") || fail "cannot create the device files"
[ -z "$CONTROL_GROUP" ] || [ ! -c /dev/fuse ] || cp -a /dev/fuse dev || fail "cannot create /dev/fuse"
mkdir -p dev/shm dev/pts dev/disk/by-id
mount -t tmpfs -o mode=1777 shm dev/shm
quiet mount -t devpts -o newinstance,ptmxmode=0666,mode=620 devpts dev/pts
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd
ln -s fd/0 dev/stdin; ln -s fd/1 dev/stdout; ln -s fd/2 dev/stderr
for disk in $SHARED_DISKS; do
  # A real device file, not a bind mount: the Filesystem agent unmounts every bind mount of a disk that it stops.
  mknod -m 660 "dev/disk/by-id/bulkhead-lab-${disk%%=*}" b $(stat -c '0x%t 0x%T' "${disk#*=}") ||
    fail "cannot create the device of shared disk ${disk%%=*}"
  mkdir -p "srv/${disk%%=*}"
done

# /run/lab holds the lab's programs and their runtime.
mkdir run/lab
mount --bind "$SHARE" run/lab || fail "cannot mount /run/lab"
mkdir -p run/lab/src/apps/lab run/lab/src/node_modules
runtime=run/lab/node
if [ -n "$SYSTEM" ]; then
  # A bare system must stay without libatomic until Bulkhead installs it, so the lab's runtime gets its own copy.
  runtime=run/lab/runtime/node
  mkdir -p run/lab/runtime
  ldd "$NODE_BINARY" | awk '/libatomic/ { print $3 }' | xargs -r cp -t run/lab/runtime
  printf '#!/bin/sh\nLD_LIBRARY_PATH=/run/lab/runtime exec /run/lab/runtime/node "$@"\n' > run/lab/node
  chmod 755 run/lab/node
fi
: >> $runtime
mount --bind "$NODE_BINARY" $runtime || fail "cannot mount the runtime"
mount --bind "$CHECKOUT/apps/lab" run/lab/src/apps/lab || fail "cannot mount the lab's programs"
[ ! -d "$CHECKOUT/node_modules" ] || mount --bind "$CHECKOUT/node_modules" run/lab/src/node_modules || fail "cannot mount node_modules"
[ ! -e /proc/net/if_inet6 ] || echo 'listen [::]:80 default_server ipv6only=on backlog=4096;' > run/lab/listen6.conf
# Hide the controller's secrets from the node.
[ ! -d ".$DATA" ] || quiet mount -t tmpfs -o ro,mode=700 hidden ".$DATA"

if [ -n "$CONTROL_GROUP" ]; then
  # Kernel settings belong to the host, so make them read-only. Only network settings are per namespace.
  mount --bind proc/sys proc/sys && mount --bind proc/sys/net proc/sys/net && mount -o remount,bind,ro proc/sys
  [ ! -e proc/sysrq-trigger ] || mount --bind /dev/null proc/sysrq-trigger
  mount -o remount,bind,ro sys
  mount -t cgroup2 groups /sys/fs/cgroup || fail "cannot mount cgroup2"
  group="/sys/fs/cgroup/$CONTROL_GROUP/$NODE"
  mkdir -p "$group"
  find "$group" -mindepth 1 -depth -type d -delete
  echo 0 > "$group/cgroup.procs"
fi
# Give each boot a new boot ID. The kernel's would never change.
cat /proc/sys/kernel/random/uuid > run/lab/boot-id
mount --bind run/lab/boot-id proc/sys/kernel/random/boot_id || fail "cannot set the boot ID"

pivot_root . . && umount -l . && cd / || fail "cannot change the root directory"
for disk in $OWN_DISKS; do
  mkdir -p "${disk#*=}"
  mount -t ext4 "/dev/disk/by-id/bulkhead-lab-${disk%%=*}" "${disk#*=}" || fail "cannot mount ${disk#*=}"
done
ip link set lo up
echo ready
read -r _

# The node sees only its own cgroups, and only the unified hierarchy. Outside observers identify this process by NODE and DATA.
[ -z "$CONTROL_GROUP" ] || exec env -i "NODE=$NODE" "DATA=$DATA" container=bulkhead-lab PATH="$PATH" unshare --cgroup -- sh -ec '
  mount -t cgroup2 groups /sys/fs/cgroup
  # systemd skips this in a container. Without it, a sandboxed service keeps a disk mounted after the node has unmounted it.
  mount --make-rshared /
  exec /usr/lib/systemd/systemd --show-status=no'

for unit in /etc/systemd/system/multi-user.target.wants/*.service; do
  env -i PATH="$PATH" LANG=C.UTF-8 HOME=/root systemctl start "${unit##*/}"
done
# Reap orphaned processes, or they would remain as zombies and appear to be running.
while :; do
  sleep 86400 &
  wait $!
done
