package etcd

import (
	"os"
	"testing"

	"github.com/moby/sys/reexec"
	"go.etcd.io/etcd/server/v3/etcdmain"
)

// TestMain lets the test's binary be the members that the tests start.
func TestMain(m *testing.M) {
	reexec.Register(Role, func() { etcdmain.Main(os.Args) })
	if reexec.Init() {
		return
	}
	os.Exit(m.Run())
}
