#!/bin/bash
# machine.sh ACCOUNT COMMAND...: runs the command on a stand-in for this machine, and fails if its /dev has changed.
# ACCOUNT is root, user, or lone-user, who has no subordinate IDs. $HOME is given to that account.
set -euo pipefail
[ "$1" = --inside ] || exec unshare --mount --propagation private bash "$0" --inside "$@"
account=$2
shift 2

mount -t tmpfs -o mode=755 stand-in /dev
for device in 'null c 1 3' 'zero c 1 5' 'full c 1 7' 'random c 1 8' 'urandom c 1 9' 'tty c 5 0'; do mknod -m 666 /dev/$device; done
ln -s /proc/self/fd /dev/fd
mkdir /dev/shm
touch /dev/log /dev/stand-in
devices() { stat -c '%n %F %a %u' /dev/*; }
before=$(devices)

as=()
if [ "$account" != root ]; then
	printf '%s\n' root:x:0:0::/:/bin/sh "$account:x:4321:4321::$HOME:/bin/sh" >"$HOME/passwd"
	echo user:200000:65536 | tee "$HOME/subuid" >"$HOME/subgid"
	for file in passwd subuid subgid; do mount --bind "$HOME/$file" /etc/$file; done
	chown -R 4321:4321 "$HOME"
	as=(setpriv --reuid 4321 --regid 4321 --groups "$(stat -Lc %g /var/run/docker.sock)")
fi
status=0
"${as[@]}" "$@" || status=$?
[ "$(devices)" = "$before" ] || { echo "the machine's /dev has changed"; exit 99; }
exit $status
