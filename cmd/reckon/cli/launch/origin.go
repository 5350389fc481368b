package launch

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

const originFlag = "origin"

// BindOrigin declares the hidden flag by which reckon passes an origin to the runs that it starts.
func BindOrigin(fs *pflag.FlagSet, o *plan.Origin) {
	fs.Func(originFlag, "for reckon's own use", func(s string) error { return json.Unmarshal([]byte(s), o) })
	fs.Lookup(originFlag).Hidden = true
}

// OriginArgument returns the argument that passes the origin to a run.
func OriginArgument(o plan.Origin) string {
	b, _ := json.Marshal(o) // it has only strings and booleans
	return "--" + originFlag + "=" + string(b)
}

// fileValue remembers the argument of a flag that replaces a file's name by its content.
type fileValue struct {
	pflag.Value
	argument           string // "" if the value has several parts
	accumulates, isSet bool
}

func (v *fileValue) Set(s string) error {
	if v.accumulates && v.isSet && s != v.argument {
		v.argument = ""
	} else {
		v.argument = s
	}
	v.isSet = true
	return v.Value.Set(s)
}

// TrackFiles makes the flags that take one file remember its name, for Complete.
func TrackFiles(fs *pflag.FlagSet) {
	fs.VisitAll(func(f *pflag.Flag) {
		_, isList := f.Value.(pflag.SliceValue)
		takesFile := strings.HasSuffix(strings.ToLower(f.Value.Type()), "file") || f.Name == "etcd-config"
		if takesFile && !isList {
			f.Value = &fileValue{Value: f.Value, accumulates: slices.Contains(flags.Accumulating, f.Name)}
		}
	})
}

// CompleteOrigin adds to the origin the files that the parsed flags named, and those that planning opened, and the
// aliases that were typed. It keeps those that the origin has.
func CompleteOrigin(o plan.Origin, fs *pflag.FlagSet) plan.Origin {
	files := map[string]plan.InputFile{}
	given := plan.Flags{}
	fs.Visit(func(f *pflag.Flag) {
		given[f.Name] = plan.FlagValues(f)
		if v, ok := f.Value.(*fileValue); ok {
			if file, ok := describeFile(v.argument); ok {
				files[f.Name] = file
			}
		}
	})
	if len(files) > 0 && o.Files == nil {
		o.Files = files
	}
	o.Aliases = o.Aliases.With(flags.AliasesIn(fs))
	public, secret := flags.Opened()
	for flag, file := range files {
		if plan.HasSecret(flag, fs.Lookup(flag).Value.String()) {
			secret = append(secret, file.Name)
		}
	}
	secret = slices.AppendSeq(secret, maps.Keys(o.Withheld)) // OriginArgument passes only their names
	conditions.RecordInputs(&o, append(public, conditions.FileValues(given)...), secret)
	return o
}

// maxHashedBytes leaves out snapshots, which are hashed when they are prepared.
const maxHashedBytes = 32 << 20

// describeFile returns the file of that name. It reports false for anything else, such as content that was given
// inline.
func describeFile(name string) (plan.InputFile, bool) {
	file := plan.InputFile{Name: name}
	info, err := os.Stat(name)
	if err != nil || !info.Mode().IsRegular() {
		return file, false
	}
	if info.Size() > maxHashedBytes {
		return file, true
	}
	content, err := os.ReadFile(name)
	file.SHA256 = fmt.Sprintf("%x", sha256.Sum256(content))
	return file, err == nil
}
