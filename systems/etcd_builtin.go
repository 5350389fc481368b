package systems

import (
	_ "embed"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/moby/sys/reexec"
	"go.etcd.io/etcd/pkg/v3/featuregate"
	etcdflags "go.etcd.io/etcd/pkg/v3/flags"
	"go.etcd.io/etcd/server/v3/features"
)

// EtcdRole is the name under which reckon's binary is etcd.
const EtcdRole = "reckon-etcd"

// BuiltInEtcd is the main function of the etcd server that is built into this program. Package
// systems/etcdserver sets it; it is nil in programs that do not import that, which start no such etcd.
var BuiltInEtcd func(args []string)

func init() {
	reexec.Register(EtcdRole, func() {
		if BuiltInEtcd == nil {
			fmt.Fprintln(os.Stderr,
				"this program has no etcd built in: import github.com/reckon-bench/reckon/systems/etcdserver")
			os.Exit(2)
		}
		BuiltInEtcd(os.Args)
	})
}

// builtInFlags lists the flags of the built-in etcd and the types of their values, a flag a line. It is
// generated: go test ./systems/etcdserver -update
//
//go:embed etcd_flags.txt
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
			panic("etcd_flags.txt: --" + name + " has a value of a new type, " + kind)
		}
	}
	return fs
}
