package workloads

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

func TestAPIPlansEveryKindAndFewLargeValues(t *testing.T) {
	s := reckon.Setting{Clients: []string{"c1", "c2"}, Duration: 2 * time.Minute}
	kinds := map[etcdapi.Kind]int{}
	names := map[string]bool{}
	for client := range s.Clients {
		for op := range (&apiWorkload{rate: 50}).Ops(s, client, rand.New(rand.NewPCG(1, uint64(client)))) {
			if op.Due >= s.Duration {
				break
			}
			kinds[etcdapi.KindOf(op.Key)]++
			names[op.Key] = true
		}
	}
	if len(names) != 6000 {
		t.Errorf("got %d different names of requests, want 6000", len(names))
	}
	for _, share := range apiMix {
		got := kinds[share.kind]
		want := 60 * share.percent
		assert.GreaterOrEqual(t, got, want/2, "%s", share.kind)
		assert.LessOrEqual(t, got, want*2, "%s", share.kind)
	}
	for kind, want := range map[etcdapi.Kind]int{etcdapi.LargePut: 8, etcdapi.LargeWatch: 2, etcdapi.CrowdWatch: 2} {
		if kinds[kind] != want {
			t.Errorf("got %d requests of the kind %s, want %d", kinds[kind], kind, want)
		}
	}
}

func TestAPIRefusesAClusterThatOthersUse(t *testing.T) {
	const want = "needs a cluster of its own"
	err := (&apiWorkload{rate: 50}).Validate(reckon.Setting{Shared: true})
	if assert.Error(t, err) {
		assert.True(t, strings.HasPrefix(err.Error(), want), "got the error %v, want %q", err, want)
	}
}
