package link

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// peerHistogram returns the cumulative counts up to 6.4 ms, 12.8 ms, 25.6 ms and infinity as etcd prints them.
func peerHistogram(peer string, counts ...int) (lines string) {
	for i, bound := range []string{"0.0064", "0.0128", "0.0256", "+Inf"}[:len(counts)] {
		lines += fmt.Sprintf("etcd_network_peer_round_trip_time_seconds_bucket{To=%q,le=%q} %d\n",
			peer, bound, counts[i])
	}
	return lines
}

func TestHistogramOfRoundTripsIsSplitIntoDirections(t *testing.T) {
	one := peerHistogram("a", 0, 90, 100, 100)
	for name, file := range map[string]string{
		"one peer":    one,
		"two peers":   peerHistogram("a", 0, 9e8, 9e8, 9e8) + peerHistogram("b", 0, 0, 1e8, 1e8),
		"all metrics": "# TYPE go_goroutines gauge\ngo_goroutines 7\n" + one + "process_open_fds 9\n",
		"Windows":     "\ufeff" + strings.ReplaceAll(one, "\n", "\r\n"),
	} {
		const mean = (0.9*4800 + 0.1*9600) * time.Microsecond // of the buckets' middles
		got, err := ReadTrace(strings.NewReader(file))
		require.NoError(t, err, name)
		if (got.Mean - mean).Abs() > mean/50 {
			t.Errorf("%s: got a mean of %v, want %v", name, got.Mean, mean)
		}
		if len(got.notes) != 1 {
			t.Errorf("%s: got the notes %q, want one", name, got.notes)
		}
	}
	for file, want := range map[string]string{
		peerHistogram("a", 0, 90):      "incomplete",
		peerHistogram("a", 0, 0, 0, 0): "no round trip",
		"etcd_server_has_leader 1\n":   "no etcd_network_peer_round_trip",
	} {
		_, err := ReadTrace(strings.NewReader(file))
		assert.ErrorContains(t, err, want, "%q", file)
	}
}

func TestOnlyHistogramsOfProbesGetAWarning(t *testing.T) {
	for content, want := range map[string]bool{peerHistogram("a", 0, 90, 100, 100): true, "rtt\n10\n12\n": false} {
		value := filepath.Join(t.TempDir(), "delays")
		require.NoError(t, os.WriteFile(value, []byte(content), 0o644))
		for _, form := range []string{"as a file", "as a plan records it"} {
			f := NewFlags(0)
			require.NoError(t, f.Set.Set("distribution", value))
			if got := strings.Contains(fmt.Sprint(f.Warnings()), "ping -c"); got != want {
				t.Errorf("%q %s: got the warnings %q, want advice to use ping: %v", content, form, f.Warnings(), want)
			}
			value = f.spread.String()
		}
	}
}
