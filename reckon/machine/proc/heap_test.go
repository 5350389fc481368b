package proc

import (
	"os"
	"os/exec"
	"runtime"
	"runtime/metrics"
	"testing"
	"time"
)

func TestPercent(t *testing.T) {
	for _, c := range []struct {
		live, garbage uint64 // MB
		want          int
	}{{0, 64, 800}, {8, 64, 800}, {16, 64, 400}, {64, 64, 100}, {128, 64, 50}, {4096, 64, 25}} {
		if got := percent(c.live<<20, c.garbage<<20); got != c.want {
			t.Errorf("%d MB beside %d MB: %d %%, want %d %%", c.garbage, c.live, got, c.want)
		}
	}
}

// The percentage follows what is live, in both directions, unless the user has set it.
func TestPace(t *testing.T) {
	if os.Getenv("PACED") == "" { // the collector is the whole process's
		for _, gogc := range []string{"", "70"} {
			cmd := exec.Command(os.Args[0], "-test.run=^TestPace$")
			cmd.Env = append(os.Environ(), "PACED=1", "GOGC="+gogc)
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Errorf("GOGC=%q: %v\n%s", gogc, err, out)
			}
		}
		return
	}
	PaceHeap(8 << 20)
	if gogc := os.Getenv("GOGC"); gogc != "" {
		runtime.GC()
		if got := gcPercent(); got != 70 {
			t.Errorf("GOGC is %s, and the percentage %d", gogc, got)
		}
		return
	}
	held := make([]byte, 64<<20)
	follows(t, least)
	runtime.KeepAlive(held)
	follows(t, most)
}

func gcPercent() uint64 {
	is := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(is)
	return is[0].Value.Uint64()
}

// follows collects until the percentage is that: it is set some time after a collection.
func follows(t *testing.T, want uint64) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); gcPercent() != want; runtime.GC() {
		if time.Now().After(deadline) {
			t.Fatalf("the percentage is %d, want %d", gcPercent(), want)
		}
	}
}
