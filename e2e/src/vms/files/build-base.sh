#!/bin/sh
# Builds the root file system of a minimal Debian server with Debian's kernel. Usage: build-base.sh SUITE DIRECTORY
set -eu
suite=$1 root=$2

# The initramfs has only the drivers for the root disk, because unpacking is slow under emulation.
# shellcheck disable=SC2016
mmdebstrap --quiet --variant=minbase --skip=cleanup/apt/lists --dpkgopt=force-unsafe-io \
  --include=linux-image-amd64,systemd,systemd-sysv,udev,dbus,iproute2,procps,curl,ca-certificates,e2fsprogs,libatomic1 \
  --essential-hook='mkdir -p "$1/etc/initramfs-tools/conf.d" "$1/usr/share/initramfs-tools/modules.d"
    echo MODULES=list >"$1/etc/initramfs-tools/conf.d/vm"
    printf "virtio_pci\nvirtio_blk\next4\n" >"$1/usr/share/initramfs-tools/modules.d/vm"' \
  "$suite" "$root"
