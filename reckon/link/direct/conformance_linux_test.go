package direct_test

import (
	"os"
	"testing"

	"github.com/reckon-bench/reckon/reckon/host"
	"github.com/reckon-bench/reckon/reckon/host/hosttest"
	"github.com/reckon-bench/reckon/reckon/link/direct"
	"github.com/reckon-bench/reckon/reckon/link/linktest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

func TestConformance(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real runs it")
	}
	linktest.Run(t, linktest.Setup{
		Start: func(hub *host.Host, seed uint64) (linktest.Fabric, error) {
			return direct.Start(hub, seed, os.Stderr)
		},
		Seeded: true,
		Causes: true,
	})
}
