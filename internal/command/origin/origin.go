// Package origin finds out how a run was requested: the files that its flags named, and the command that started it.
package origin

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/internal/machine/opened"
	"github.com/reckon-bench/reckon/internal/result/inputs"
	"github.com/reckon-bench/reckon/reckon/parts"
)

const flagName = "origin"

// Bind declares the hidden flag by which reckon passes an origin to the runs that it starts.
func Bind(fs *pflag.FlagSet, o *parts.Origin) {
	fs.Func(flagName, "for reckon's own use", func(s string) error { return json.Unmarshal([]byte(s), o) })
	fs.Lookup(flagName).Hidden = true
}

// Argument returns the argument that passes the origin to a run.
func Argument(o parts.Origin) string {
	b, _ := json.Marshal(o) // it has only strings and booleans
	return "--" + flagName + "=" + string(b)
}

// fileValue remembers the argument of a flag that replaces a file's name by its content.
type fileValue struct {
	pflag.Value
	argument string
}

func (v *fileValue) Set(s string) error {
	v.argument = s
	return v.Value.Set(s)
}

// TrackFiles makes the flags that take one file remember its name, for Complete.
func TrackFiles(fs *pflag.FlagSet) {
	fs.VisitAll(func(f *pflag.Flag) {
		_, isList := f.Value.(pflag.SliceValue)
		takesFile := strings.HasSuffix(strings.ToLower(f.Value.Type()), "file") || f.Name == "etcd-config"
		if takesFile && !isList {
			f.Value = &fileValue{Value: f.Value}
		}
	})
}

// Complete adds to the origin the files that the parsed flags named, and those that planning opened. It keeps those
// that the origin has.
func Complete(o parts.Origin, fs *pflag.FlagSet) parts.Origin {
	files := map[string]parts.InputFile{}
	given := parts.Flags{}
	fs.Visit(func(f *pflag.Flag) {
		given[f.Name] = parts.FlagValues(f)
		if v, ok := f.Value.(*fileValue); ok {
			if file, ok := describe(v.argument); ok {
				files[f.Name] = file
			}
		}
	})
	if len(files) > 0 && o.Files == nil {
		o.Files = files
	}
	public, secret := opened.Paths()
	secret = slices.AppendSeq(secret, maps.Keys(o.Withheld)) // Argument passes only their names
	inputs.Record(&o, append(public, inputs.FileValues(given)...), secret)
	return o
}

// maxHashedBytes leaves out snapshots, which are hashed when they are prepared.
const maxHashedBytes = 32 << 20

// describe returns the file of that name. It reports false for anything else, such as content that was given inline.
func describe(name string) (parts.InputFile, bool) {
	file := parts.InputFile{Name: name}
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
