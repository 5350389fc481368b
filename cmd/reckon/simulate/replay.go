package simulate

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/results"
)

// A replay is a seed as a failure prints it: 17:9f31244521b2a73c@v1.2.0. The digest is that of all
// events of its run, and the version that of the reckon which made it, so that nobody takes another run
// for it.
type replay struct {
	given   bool
	seed    uint64
	digest  uint64 // 0: not given
	version string
}

func (r *replay) bind(fs *pflag.FlagSet) {
	fs.Var(r, "replay", "simulate one seed again, as a failure prints it; one that this version of reckon does not repeat is refused")
}

func (*replay) Type() string { return "seed[:digest@version]" }

func (r *replay) String() string {
	if !r.given {
		return ""
	}
	return replaySeed(r.seed, r.digest, r.version)
}

// replaySeed returns the seed as a failure prints it; without a digest where its run had no events.
func replaySeed(seed, digest uint64, version string) string {
	if digest == 0 {
		return strconv.FormatUint(seed, 10)
	}
	return fmt.Sprintf("%d:%016x@%s", seed, digest, version)
}

// Set reads it.
func (r *replay) Set(s string) (err error) {
	seed, rest, more := strings.Cut(s, ":")
	digest, version, versioned := strings.Cut(rest, "@")
	*r = replay{given: true, version: version}
	if r.seed, err = strconv.ParseUint(seed, 10, 64); err == nil && more {
		r.digest, err = strconv.ParseUint(digest, 16, 64)
	}
	if err != nil || more && (!versioned || version == "") {
		return fmt.Errorf("want a seed, such as 17, or what a failure printed, such as 17:9f31244521b2a73c@v1.2.0")
	}
	return nil
}

// same returns an error where the run had other events than the one that is to be repeated.
func (r *replay) same(digest uint64) error {
	if r.digest == 0 || r.digest == digest {
		return nil
	}
	return fmt.Errorf("--replay %s: made by reckon %s; seed %d is another run (%016x) in this version, %s", r, r.version, r.seed, digest, results.Release)
}
