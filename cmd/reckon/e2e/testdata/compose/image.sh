#!/bin/bash
# image.sh DIR: fills the directory with a small system of this machine's programs. /srv/state belongs to svc.
set -euo pipefail
cd "$1"
chmod 755 .
umask 022
mkdir -p bin etc run data srv/state var/lib/nginx var/log/nginx
mkdir -m 1777 tmp
for name in busybox bash timeout gosu redis-server redis-cli nginx; do
	program=$(command -v $name)
	cp "$program" bin/
	for library in $(ldd "$program" | grep -o '/[^ ]*'); do cp -L --parents "$library" .; done
done
for name in $(busybox --list); do [ -e "bin/$name" ] || ln -s busybox "bin/$name"; done
printf '%s\n' root:x:0:0::/root:/bin/sh svc:x:999:998::/srv:/bin/sh nobody:x:65534:65534::/:/bin/sh >etc/passwd
printf '%s\n' root:x:0: svc:x:998: extra:x:500:svc nogroup:x:65534: >etc/group
touch srv/state/file srv/setuid
chown -R 999:998 srv/state srv/setuid
chmod 750 srv/state
chmod 4755 srv/setuid
