package drill

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestOnlyTheMachineMakesAScenarioUnsupported(t *testing.T) {
	for _, c := range []struct {
		only    []string
		refusal error
		want    []string
	}{
		{[]string{"cut-off", "compacted"}, ErrUnsupported, []string{"cut-off"}},
		{[]string{"cut-off", "compacted"}, errors.New("not with these flags"), nil},
		{[]string{"compacted"}, ErrUnsupported, nil},
	} {
		allowed := func(_ plan.Args, f plan.Flags) error {
			if strings.Contains(f["faults"][0], "reset") {
				return c.refusal
			}
			return nil
		}
		d, _ := planDrill(t, Config{Flags: plan.Flags{}, Only: c.only, Allowed: allowed}, holding(5))
		if !slices.Equal(d.Unsupported, c.want) {
			t.Errorf("--only %v, refused with %q: got %v, want %v", c.only, c.refusal, d.Unsupported, c.want)
		}
	}
}
