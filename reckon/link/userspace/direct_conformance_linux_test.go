package userspace_test

import (
	"os"
	"testing"

	"github.com/reckon-bench/reckon/reckon/link/internal/linktest"
	"github.com/reckon-bench/reckon/reckon/link/userspace"
	"github.com/reckon-bench/reckon/reckon/machine/host"
)

func TestDirectConformance(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real runs it")
	}
	linktest.Run(t, linktest.Setup{
		Start: func(hub *host.Host, seed uint64) (linktest.Fabric, error) {
			return userspace.DirectStart(hub, seed, os.Stderr)
		},
		Seeded: true,
		Causes: true,
	})
}
