package faults_test

import (
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestIntermittentCountsItsInjections(t *testing.T) {
	for _, mtbf := range []string{"10ms", "333ms", "1s", "5s", "10s"} {
		f := made(t, "intermittent-full", "mtbf="+mtbf)
		s := setting(3, 30*time.Second)
		counter := f.(plan.InjectionCounter)
		if got, want := counter.Injections(s), len(f.Strikes(s, seed.Stream(1, "test"))); got != want {
			t.Errorf("--mtbf %s: counted %d injections, planned %d", mtbf, got, want)
		}
	}
}
