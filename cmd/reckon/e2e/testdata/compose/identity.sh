echo "process $$, user $(id -u):$(id -g), groups" $(id -G | tr ' ' '\n' | sort -nu) "home $HOME, umask $(umask)"
grep '^Cap\(Prm\|Eff\|Bnd\|Amb\)' /proc/self/status
stat -c '%n %u:%g %a' / /etc/passwd /tmp /srv/setuid /srv/state /srv/state/file 2>/dev/null
for file in /etc/passwd /srv/state/file /dev/shm/file /dev/null; do
	if (: >>$file) 2>/dev/null; then echo "can write $file"; fi
done
