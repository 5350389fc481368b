package app

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/worker"
)

func TestCrashesAreSeenInTheOutput(t *testing.T) {
	for _, tc := range []struct {
		writes string // separated by |
		pause  time.Duration
		want   bool
	}{
		{"up\npan|ic: nil map\n" + strings.Repeat("goroutine\n", 9999), 0, true},
		{"Traceback (most recent call last):\nKeyError", time.Second, true},
		{`{"level":"ERROR","msg":"panic: nil map"}`, 0, true},
		{"panic: recovered\n", 2 * time.Second, false},
		{"do not |panic: all is well\n", 0, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := crashWatcher{clock: clock.NewMonotonic(clock.Epoch())}
			for text := range strings.SplitSeq(tc.writes, "|") {
				fmt.Fprint(&w, text)
			}
			time.Sleep(tc.pause)
			if got := w.takeCrash(); got != tc.want {
				t.Errorf("%.40q: got %v, want %v", tc.writes, got, tc.want)
			}
			if w.takeCrash() {
				t.Errorf("%.40q: the next process crashed too", tc.writes)
			}
		})
	}
}

func TestResponseToAProbeIsOnlyInItsLog(t *testing.T) {
	const see = "; see logs/app-c1-probe.private.log"
	for response, want := range map[string]string{
		"HTTP/1.1 503 made-up\r\n\r\nmade-up\n": "503 Service Unavailable" + see,
		"HTTP/1.1 503 made-up\r\n\r\n":          "503 Service Unavailable",
		"made-up\r\n\r\n":                       "no valid response" + see,
		"":                                      "EOF",
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if conn, _, err := http.NewResponseController(w).Hijack(); err == nil {
				fmt.Fprint(conn, response)
				conn.Close()
			}
		}))
		defer server.Close()
		var answers []string
		logs := map[string]*strings.Builder{}
		env := worker.Env{
			Clock: clock.NewMonotonic(clock.Epoch()),
			Event: func(e history.Event) { answers = append(answers, e.Detail) },
			Log: func(name string) (io.Writer, error) {
				logs[name] = new(strings.Builder)
				return logs[name], nil
			},
			Dial: func(string) reckon.Dial { return new(net.Dialer).DialContext },
		}
		in := &instance{name: "app on c1", env: env}
		in.probeLog = probeLogOpener(env, in.name)
		r := newProber(in, apprecord.Probed, nil)
		r.timeout, r.check = time.Minute, func(ctx context.Context) error { return in.probeURL(ctx, server.URL) }
		r.probe(t.Context())
		r.probe(t.Context())
		if assert.Len(t, answers, 2, "%q", response) {
			assert.Equal(t, want, answers[0], "%q", response)
			assert.Equal(t, want, answers[1], "%q", response)
		}
		log := logs["app-c1-probe.private"]
		if got := log != nil && strings.Count(log.String(), "made-up") == 1; got != strings.HasSuffix(want, see) {
			t.Errorf("%q: got the log %q, want the text once if the answer names the log", response, log)
		}
	}
}

func TestPlanMasksThePasswordOfAHealthCheck(t *testing.T) {
	got := describeProbes(Service{
		Serving: &Probe{Text: "/bin/sh -c PGPASSWORD=made-up psql"}, Leader: &Probe{Text: "redis-cli -a made-up role"},
	})
	if want := "probe: /bin/sh -c PGPASSWORD=REDACTED psql; leader: redis-cli -a REDACTED role"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
