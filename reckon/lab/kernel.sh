# The kernel of a Debian release, and the files that every machine with it starts from:
#
#	bash kernel.sh SUITE DIRECTORY		leaves vmlinuz, base.cpio, busybox and version there
#
# The packages come, signed, from the Debian archive that this machine's own apt uses (RECKON_LAB_ARCHIVE
# names another). They are unpacked, never installed.
set -euo pipefail
suite=$1 cache=$2
keyring=/usr/share/keyrings/debian-archive-keyring.gpg

# netem, what it stands beside, and what reckon's hosts are made of. Others of these modules bring themselves along.
modules="sch_netem sch_htb sch_ingress cls_u32 cls_flower cls_matchall cls_bpf act_mirred act_gact act_police ifb veth tun bridge dummy
 af_packet inet_diag tcp_diag udp_diag tcp_bbr fuse loop ext4
 nf_tables nft_reject_ipv4 nft_chain_nat nft_nat nft_masq crc32c_generic
 virtio_pci virtio_console virtio_rng" # the last three are for scripts/ci/lab

# archive prints the address of the Debian archive that apt uses here.
archive() {
	local found=${RECKON_LAB_ARCHIVE:-}
	[ -n "$found" ] || found=$(archive_of_apt)
	if [ -z "$found" ]; then # apt learns whose archives they are by its first update
		apt-get update -q >&2
		found=$(archive_of_apt)
	fi
	[ -n "$found" ] || { echo "apt knows no Debian archive here (try apt-get update): set RECKON_LAB_ARCHIVE to the address of one" >&2; return 1; }
	echo "${found%/}"
}

archive_of_apt() {
	# shellcheck disable=SC2016 # apt replaces these names, not the shell
	apt-get indextargets --format '$(ORIGIN) $(LABEL) $(REPO_URI)' 'Created-By: Packages' | sed -n 's/^Debian Debian //p' | head -1
}

# fetch downloads the kernel and busybox into $1 and unpacks them.
fetch() {
	local apt=$1/apt address kernel
	mkdir -p "$apt/lists/partial" "$apt/archives/partial" "$1/deb" "$1/unpacked"
	address=$(archive)
	echo "deb [signed-by=$keyring] $address $suite main" >"$apt/sources.list"
	local options=(-q -o "Dir::Etc::sourcelist=$apt/sources.list" -o Dir::Etc::sourceparts=/dev/null -o "Dir::State::lists=$apt/lists"
		-o "Dir::Cache=$apt" -o Acquire::Languages=none -o Acquire::IndexTargets::deb::DEP-11::DefaultEnabled=false
		-o APT::Sandbox::User= -o Debug::NoLocking=1)
	apt-get "${options[@]}" update
	kernel=$(apt-cache "${options[@]}" show --no-all-versions linux-image-cloud-amd64 | sed -n 's/^Depends: \(linux-image-[^ ,]*\).*/\1/p' || true)
	[ -n "$kernel" ] || { echo "there is no package linux-image-cloud-amd64 of $suite at $address" >&2; return 1; }
	(cd "$1/deb" && apt-get "${options[@]}" download "$kernel" busybox-static)
	for package in "$1"/deb/*.deb; do dpkg-deb -x "$package" "$1/unpacked"; done
}

# unpack_modules copies the modules of the kernel $3 from $1, and all that they need, to $2.
unpack_modules() {
	local from to=$2/lib/modules/$3 stage=$2.stage/lib/modules/$3 file name
	from=$(find "$1" -type d -path "*lib/modules/$3" | head -1)
	mkdir -p "$to" "$stage"
	(cd "$from" && find kernel/net kernel/lib kernel/crypto kernel/arch kernel/drivers kernel/fs -name '*.ko*') | while read -r file; do
		mkdir -p "$stage/${file%/*}"
		case $file in
		*.xz) xz -dc "$from/$file" >"$stage/${file%.xz}" ;;
		*) cp "$from/$file" "$stage/$file" ;;
		esac
	done
	"$busybox" depmod -b "$2.stage" "$3"
	for name in $modules; do # what is built in has no line there
		{ grep -E "(^|/)$name\.ko:" "$stage/modules.dep" || true; } | tr -d ':' | tr ' ' '\n'
	done | sort -u | while read -r file; do
		[ -n "$file" ] || continue
		mkdir -p "$to/${file%/*}"
		cp "$stage/$file" "$to/$file"
	done
	cp "$from/modules.builtin" "$to/"
	"$busybox" depmod -b "$2" "$3"
	rm -rf "$2.stage"
	[ -n "$(find "$to" -name 'sch_netem.ko')" ] || { echo "kernel $3 has no sch_netem" >&2; return 1; }
}

for pair in apt-get:apt dpkg-deb:dpkg xz:xz-utils; do
	command -v "${pair%%:*}" >/dev/null || { echo "${pair%%:*} is missing (Debian's package ${pair#*:})" >&2; exit 1; }
done
[ -e "$keyring" ] || { echo "$keyring is missing (Debian's package debian-archive-keyring)" >&2; exit 1; }
work=$cache/work tree=$cache/work/root
rm -rf "$work"
trap 'rm -rf "$work"' EXIT
fetch "$work"
busybox=$(find "$work/unpacked" -path '*/bin/busybox' -type f | head -1)
image=$(find "$work/unpacked/boot" -name 'vmlinuz-*')
version=${image##*/vmlinuz-}
mkdir -p "$tree"/{bin,sbin,usr/bin,usr/sbin,dev,proc,sys,run,tmp,etc,root,var,out}
cp "$busybox" "$tree/bin/busybox"
"$busybox" --list | while read -r applet; do [ "$applet" = busybox ] || ln -s busybox "$tree/bin/$applet"; done
ln -s ../bin/busybox "$tree/sbin/modprobe" # where the kernel looks for it
echo 'root:x:0:0:root:/root:/bin/sh' >"$tree/etc/passwd"
echo 'root:x:0:' >"$tree/etc/group"
echo '127.0.0.1 localhost' >"$tree/etc/hosts"
: >"$tree/etc/resolv.conf"
unpack_modules "$work/unpacked" "$tree" "$version"
find "$tree" -exec touch -h -d @0 {} + # the same packages give the same bytes
(cd "$tree" && find . | LC_ALL=C sort | "$busybox" cpio -o -H newc -R 0:0 2>/dev/null) >"$cache/base.cpio"
cp "$image" "$cache/vmlinuz"
cp "$busybox" "$cache/busybox"
echo "$version" >"$cache/version"
