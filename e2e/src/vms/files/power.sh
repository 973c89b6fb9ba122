#!/bin/sh
# The power switch of a VM, as ipmi_sim calls it: power.sh DIRECTORY get power | power.sh DIRECTORY set power 0|1
cd "$1" || exit 1
is_on() { [ -s pid ] && grep -qaF "$PWD/" "/proc/$(cat pid)/cmdline" 2>/dev/null; }

case "$2 $3 ${4:-}" in
  "get power ") if is_on; then echo power:1; else echo power:0; fi ;;
  "set power 1") is_on || xargs -0 -a qemu-arguments qemu-system-x86_64 </dev/null >>qemu.log 2>&1 ;;
  "set power 0")
    ! is_on || kill -9 "$(cat pid)"
    for _ in $(seq 100); do is_on || exit 0; sleep 0.1; done
    exit 1
    ;;
  *) exit 1 ;;
esac
