package nemesis

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestAReplacedInjectionEndsAfterTheFirstAttemptOfTheNext(t *testing.T) {
	for _, tc := range []struct {
		replaces bool
		failures int
		want     string
	}{
		{false, 0, "inject 0, end 0, inject 1, end 1"},
		{true, 0, "inject 0, inject 1, end 0, end 1"},
		{true, 1, "inject 0, inject 1, end 0, inject 1, end 1"},
	} {
		var steps []string
		row := func(i, failures int) plan.Injection {
			heal := func(ctx context.Context) error {
				link.AfterHandover(ctx, func() { steps = append(steps, fmt.Sprint("end ", i)) })
				return nil
			}
			inject := func(context.Context, reckon.Cluster) (reckon.Injection, error) {
				steps = append(steps, fmt.Sprint("inject ", i))
				if failures > 0 {
					failures--
					return reckon.Injection{}, errors.New("no target")
				}
				return reckon.Injection{Heal: heal}, nil
			}
			from := time.Duration(i) * time.Second
			s := reckon.Strike{From: from, To: from + time.Second, Replaces: tc.replaces && i > 0, Inject: inject}
			return plan.Injection{Strike: s}
		}
		transcript(t, time.Minute, 0, nil, row(0, 0), row(1, tc.failures))
		if got := strings.Join(steps, ", "); got != tc.want {
			t.Errorf("replaces %t, %d failures: got %s, want %s", tc.replaces, tc.failures, got, tc.want)
		}
	}
}
