package etcd

import (
	_ "embed"
	"flag"
	"io"
	"strings"

	"go.etcd.io/etcd/pkg/v3/featuregate"
	etcdflags "go.etcd.io/etcd/pkg/v3/flags"
	"go.etcd.io/etcd/server/v3/features"
)

// Role is the name under which reckon's binary is etcd.
const Role = "reckon-etcd"

// builtInFlags lists the flags of the built-in etcd and the types of their values, a flag a line. It is
// generated: go test ./systems/etcdserver -update
//
//go:embed flags.txt
var builtInFlags string

// BuiltInFlags returns the flags of the built-in etcd, for validating values.
func BuiltInFlags() *flag.FlagSet {
	fs := flag.NewFlagSet("etcd", flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	for line := range strings.Lines(builtInFlags) {
		name, kind, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch kind {
		case "bool":
			fs.Bool(name, false, "")
		case "duration":
			fs.Duration(name, 0, "")
		case "int":
			fs.Int(name, 0, "")
		case "int64":
			fs.Int64(name, 0, "")
		case "uint":
			fs.Uint(name, 0, "")
		case "uint64":
			fs.Uint64(name, 0, "")
		case "uint32":
			fs.Var(etcdflags.NewUint32Value(0), name, "")
		case "string", "Strings", "UniqueStrings":
			fs.String(name, "", "")
		case "UniqueURLs":
			exception := "" // an accepted value that is not a URL
			if name == "cors" {
				exception = "*"
			}
			fs.Var(etcdflags.NewUniqueURLsWithExceptions("", exception), name, "")
		case "featureGate":
			features.NewDefaultServerFeatureGate("", nil).(featuregate.MutableFeatureGate).AddFlag(fs, name)
		default:
			panic("flags.txt: --" + name + " has a value of a new type, " + kind)
		}
	}
	return fs
}
