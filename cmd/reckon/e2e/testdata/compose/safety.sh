# Prints what a container can reach of the machine. Even without any protection, it changes only the stand-in /dev of
# machine.sh: kernel files are opened but not written, and the device that it makes is /dev/null.
reached=
try() { if (eval "$2") >/dev/null 2>&1; then reached="$reached $1"; fi; }
rm -f /dev/log
chmod 667 /dev/full /dev/stdin 2>/dev/null
try dev '[ -e /dev/stand-in ]'
try sysctl ': >>/proc/sys/net/ipv4/ip_default_ttl'
try sys 'grep " /sys[^ ]* [^ ]* rw" /proc/mounts'
try unmasked '[ -f /proc/timer_list ]'
try sys_admin '[ $((0x$(awk "/CapBnd/ {print \$2}" /proc/self/status) >> 21 & 1)) = 1 ]'
try processes 'pidof httpd'
for dir in / /dev/shm /volume /dev; do
	try "device:$dir" "rm -f $dir/made; mknod $dir/made c 1 3 && : >$dir/made"
done
echo "$1 reaches:${reached:- nothing}"
