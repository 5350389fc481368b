# Functions that the test scripts share. Source this file from bash.

say() { echo "${0##*/}: $*"; }
die() { say "FAILED: $*" >&2; exit 1; }

# too_busy DIR succeeds if the run in DIR is inconclusive only because the machine was too busy. Only such a run may be
# repeated. It keeps a copy of the record, so the caller can remove DIR.
too_busy() {
	grep -q '"too_busy": *true' "$1/summary.json" || return 1
	local kept
	kept=$(mktemp -d -t reckon-too-busy-XXXXXX)
	cp -r "$1/." "$kept"
	say "the machine was too busy for ${1##*/}; its record is in $kept"
}
