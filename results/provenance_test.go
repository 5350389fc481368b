package results

import (
	"os"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// A record names the etcd that is built in by the version of its module.
func TestBuiltInEtcd(t *testing.T) {
	mod, err := os.ReadFile(testenv.Path("go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	if got := ThisVersions()["etcd_built_in"]; !strings.Contains(string(mod), "\tgo.etcd.io/etcd/server/v3 v"+got+"\n") {
		t.Errorf("%s is not the version of go.etcd.io/etcd/server/v3 in go.mod", got)
	}
}
