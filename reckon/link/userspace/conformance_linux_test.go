package userspace_test

import (
	"os"
	"testing"

	"github.com/reckon-bench/reckon/reckon/link/internal/linktest"
	"github.com/reckon-bench/reckon/reckon/link/userspace"
	"github.com/reckon-bench/reckon/reckon/machine/host"
)

var setup = linktest.Setup{
	Start: func(hub *host.Host, seed uint64) (linktest.Fabric, error) {
		return userspace.Start(hub, seed, os.Stderr)
	},
	Seeded: true,
	Causes: true,
	Switch: func(f linktest.Fabric) int { return userspace.PID(f.(*userspace.Fabric)) },
}

func TestConformance(t *testing.T) { linktest.Run(t, setup) }

// BenchmarkLinks prints what the fabric reaches beside its targets; run it with -benchtime 1x.
//
// On a virtual machine with two cores, three rows fell short of their targets, for reasons
// that were measured. TCP without delay: every byte is copied into the switch and out of it, on
// cores that sender and receiver fill already, so half of the bridge's rate is left. Requests:
// the switch is woken twice, and some 30 us pass between a packet's arrival and its being read each
// time, which a bridge does not have. Round trips after 100 ms idle: packets leave within 2 us of
// being due, but the kernel's code on the way to the receiver is in no cache then, and takes 54 us
// instead of 5 (27 with a warmup).
func BenchmarkLinks(b *testing.B) { linktest.Bench(b, setup) }
