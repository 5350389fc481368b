package config

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// values are the parameters of one group of hosts.
type values struct {
	module  string
	given   map[string]bool
	tree    tree.Spec
	codec   Codec
	ratio   float64
	entropy float64 // bits per byte
}

// A Parameter is a property of a file system. Its name is a key in YAML and, with hyphens for underscores, a flag.
type Parameter struct {
	Name, Usage string
	set         func(*values, string) error
}

// modules maps each kind of tree to its description.
var modules = map[string]string{
	"Complex":       "directories, files, symbolic links and holes as the parameters say",
	"HardLinks":     "half of the names belong to files with 2, 3 or 5 of them",
	"HugeDirectory": "all files in one directory",
	"DeepTree":      "each directory in the one before it",
	"SmallFiles":    "files of 2 KiB on average",
}

var moduleNames = []string{"Complex", "HardLinks", "HugeDirectory", "DeepTree", "SmallFiles"}

// Parameters returns all parameters, in the order of the help text.
func Parameters() []Parameter {
	return []Parameter{
		{"module", "kind of tree: Complex, HardLinks, HugeDirectory, DeepTree or SmallFiles",
			func(v *values, s string) error {
				v.module = s
				if _, ok := modules[s]; !ok {
					return flags.UnknownChoice(s, moduleNames)
				}
				return nil
			}},
		{"size", "bytes of all files together at generation 0, e.g. 10GiB",
			sizeSetter(func(v *values) *int64 { return &v.tree.Size })},
		{"files", "names that are no directories: files, symbolic and hard links",
			intSetter(func(v *values) *int64 { return &v.tree.Files })},
		{"directories", "directories below the root", intSetter(func(v *values) *int64 { return &v.tree.Directories })},
		{"directory_fanout", "directories in a directory", intSetter(func(v *values) *int64 { return &v.tree.Fanout })},
		{"seed_start", "seed of the first file system; the next has the next", func(v *values, s string) (err error) {
			if v.tree.Seed, err = strconv.ParseUint(s, 10, 64); err != nil {
				return fmt.Errorf("want a whole number from 0 up")
			}
			return nil
		}},
		{"initial_time", "when generation 0 is, e.g. 2020-01-01T00:00:00, in UTC", setStart},
		{"generation_period", "time between generations, in which times of changed files lie, e.g. 48h", setPeriod},
		{"change_rate", "bytes added by a generation, as a share of the tree",
			rateSetter(func(v *values) *stream.DrawRate { return &v.tree.Change })},
		{"growth_rate", "by how much a generation is larger; change_rate - growth_rate is deleted",
			rateSetter(func(v *values) *stream.DrawRate { return &v.tree.Growth })},
		{"attribute_change_rate", "share of files that get another mode and owner",
			rateSetter(func(v *values) *stream.DrawRate { return &v.tree.Attributes })},
		{"symlink_probability", "share of the files that are symbolic links",
			rateSetter(func(v *values) *stream.DrawRate { return &v.tree.Symlinks })},
		{"hole_probability", "share of the bytes of new files that are holes",
			rateSetter(func(v *values) *stream.DrawRate { return &v.tree.Holes })},
		{"hard_link_probability", "share of the other names that belong to files of several",
			rateSetter(func(v *values) *stream.DrawRate { return &v.tree.HardLinks })},
		{"xattr_probability", "share of files with extended attributes",
			rateSetter(func(v *values) *stream.DrawRate { return &v.tree.Xattrs })},
		{"compression_ratio", "how well compression_codec compresses what files hold; 1 not at all",
			floatSetter(func(v *values) *float64 { return &v.ratio })},
		{"compression_codec", "codec and level of compression_ratio, e.g. zstd-3, gzip-6, lz4-1",
			func(v *values, s string) (err error) {
				v.codec, err = parseCodec(s)
				return err
			}},
		{"entropy", "bits a byte by frequency alone, in place of compression_ratio; 8 for random",
			floatSetter(func(v *values) *float64 { return &v.entropy })},
		{"deduplication_ratio", "how often each block of a new file occurs in the tree, on average",
			floatSetter(func(v *values) *float64 { return &v.tree.Duplication })},
		{"deduplication_unit", "size of such a block, a multiple of 4KiB",
			sizeSetter(func(v *values) *int64 { return &v.tree.DedupUnit })},
		{"edit_size", "about how many bytes an insert, overwrite or delete within a file has",
			sizeSetter(func(v *values) *int64 { return &v.tree.Spread.Extent })},
		{"edit_align",
			"edits begin and end at multiples of so many bytes; above 1, blocks of fixed size still deduplicate",
			sizeSetter(func(v *values) *int64 { return &v.tree.Spread.Align })},
	}
}

func parameterNames() (all []string) {
	for _, p := range Parameters() {
		all = append(all, p.Name)
	}
	return all
}

// newValues returns the defaults: a small version of the tree in testdata/article.yaml.
func newValues() *values {
	return &values{
		module: moduleNames[0], given: map[string]bool{}, codec: Codec{Name: "zstd", Level: 3},
		ratio: 1, entropy: 8,
		tree: tree.Spec{
			Seed: 1, Size: 64 << 20, Files: 1000, Directories: 100, Fanout: 40,
			Symlinks: stream.DrawRateOf(0.05), Holes: stream.DrawRateOf(0.1),
			Change: stream.DrawRateOf(0.05), Growth: stream.DrawRateOf(0.01), Attributes: stream.DrawRateOf(0.05),
			Start: time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC), Period: 48 * time.Hour,
			Duplication: 1, DedupUnit: 16 << 10, Spread: stream.Usual,
		},
	}
}

// set sets the parameter of that name.
func (v *values) set(s Setting) error {
	if v.given == nil {
		*v = *newValues()
	}
	for _, p := range Parameters() {
		if p.Name == s.Name {
			v.given[s.Name] = true
			if err := p.set(v, s.Value); err != nil {
				return fmt.Errorf("%s %q: %w", s.Name, s.Value, err)
			}
			return nil
		}
	}
	return flags.Suggest("parameter", s.Name, parameterNames())
}

// spec applies the module to the values, and returns the validated spec.
func (v *values) spec() (s tree.Spec, err error) {
	s = v.tree
	rejectIfGiven := func(names ...string) error {
		for _, n := range names {
			if v.given[n] {
				return fmt.Errorf("module %s: sets %s itself; leave it out", v.module, n)
			}
		}
		return nil
	}
	switch v.module {
	case "HardLinks":
		if !v.given["hard_link_probability"] {
			s.HardLinks = stream.DrawOne / 2
		}
	case "HugeDirectory":
		s.Directories, err = 0, rejectIfGiven("directories", "directory_fanout")
	case "DeepTree":
		s.Fanout, err = 1, rejectIfGiven("directory_fanout")
	case "SmallFiles":
		const averageSize = 2 << 10
		s.Size, err = max(s.Files, s.Files*averageSize), rejectIfGiven("size")
	}
	if err != nil {
		return s, err
	}
	if s.Redundancy, err = v.redundancy(); err != nil {
		return s, err
	}
	return s, s.Validate()
}

// redundancy returns the redundancy that gives the requested entropy or compression ratio.
func (v *values) redundancy() (stream.DrawRate, error) {
	switch {
	case v.given["entropy"] && (v.given["compression_ratio"] || v.given["compression_codec"]):
		return 0, fmt.Errorf("entropy cannot be combined with compression_ratio or compression_codec")
	case v.given["entropy"]:
		if !(v.entropy > 0 && v.entropy <= 8) {
			return 0, fmt.Errorf("entropy %v: must be above 0 and at most 8 bits a byte", v.entropy)
		}
		return calibrateEntropy(v.entropy)
	}
	return v.codec.Calibrate(v.ratio)
}

// rateSetter returns a Parameter's set function that parses a rate into the field. The setters below do the
// same for other types.
func rateSetter(field func(*values) *stream.DrawRate) func(*values, string) error {
	return func(v *values, s string) error {
		x, err := strconv.ParseFloat(s, 64)
		if err != nil || !(x >= 0 && x <= 1) {
			return fmt.Errorf("want a share between 0 and 1")
		}
		*field(v) = stream.DrawRateOf(x)
		return nil
	}
}

func intSetter(field func(*values) *int64) func(*values, string) error {
	return func(v *values, s string) (err error) {
		n, err := strconv.ParseInt(s, 10, 64)
		if err != nil || n < 0 {
			return fmt.Errorf("want a whole number from 0 up")
		}
		*field(v) = n
		return nil
	}
}

func floatSetter(field func(*values) *float64) func(*values, string) error {
	return func(v *values, s string) (err error) {
		x, err := strconv.ParseFloat(s, 64)
		if err != nil || math.IsNaN(x) || math.IsInf(x, 0) {
			return fmt.Errorf("want a number")
		}
		*field(v) = x
		return nil
	}
}

func sizeSetter(field func(*values) *int64) func(*values, string) error {
	return func(v *values, s string) error {
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		flags.BytesVar(fs, field(v), "size", *field(v), "")
		return fs.Lookup("size").Value.Set(s)
	}
}

func setStart(v *values, s string) (err error) {
	for _, layout := range []string{"2006-01-02T15:04:05", "2006-01-02 15:04:05", time.RFC3339, time.DateOnly} {
		if v.tree.Start, err = time.ParseInLocation(layout, s, time.UTC); err == nil {
			v.tree.Start = v.tree.Start.UTC()
			return nil
		}
	}
	return fmt.Errorf("want a time such as 2020-01-01T00:00:00")
}

func setPeriod(v *values, s string) (err error) {
	if v.tree.Period, err = time.ParseDuration(s); err != nil || v.tree.Period < time.Second {
		return fmt.Errorf("want a duration such as 48h, of at least 1s")
	}
	return nil
}
