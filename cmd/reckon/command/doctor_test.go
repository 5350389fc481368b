package command

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon"
)

// A machine that lacks what every run needs ends doctor with the status of a run that is refused;
// one that lacks something else does not.
func TestDoctorStatus(t *testing.T) {
	for _, c := range []struct {
		name       string
		ok, needed bool
		want       int
	}{
		{"all is there", true, true, 0},
		{"something that not every run needs is missing", false, false, 0},
		{"what every run needs is missing", false, true, 2},
	} {
		got, _ := cli.ExitCode(printFindings(io.Discard, []launch.Finding{{What: "namespaces", OK: c.ok, Needed: c.needed}}))
		if got != c.want {
			t.Errorf("%s: exit status %d, want %d", c.name, got, c.want)
		}
	}
}

func TestDoctorShowsRawErrorsOnlyIfNothingRuns(t *testing.T) {
	for needed, want := range map[bool]string{
		false: "no   netem                  slower links; fix: modprobe\n",
		true: "no   netem                  ENOENT\n     cost: slower links\n     fix:  modprobe\n\nMeanwhile, " +
			launch.SimulationHint() + "\n",
	} {
		var out strings.Builder
		f := launch.Finding{What: "netem", Needed: needed, Detail: "ENOENT", Cost: "slower links", Mend: "modprobe"}
		_ = printFindings(&out, []launch.Finding{f}) // TestDoctorStatus checks the error
		if _, got, _ := strings.Cut(out.String(), "\n\n"); got != want {
			t.Errorf("needed %v: got %q, want %q", needed, got, want)
		}
	}
}

func TestPlanNamesTheFabricThatAutoTakes(t *testing.T) {
	for _, tc := range []struct {
		missing              string
		perfect, limitsHosts bool
		want                 string
	}{
		{"", true, true, "netem"},
		{launch.HostRates, false, false, "netem"},
		{launch.HostRates, true, true, "userspace: netem cannot"},
		{launch.PathRates, false, false, "userspace: netem cannot"},
		{launch.PathRates, true, false, "direct"},
		{reckon.KernelLinks, true, false, "direct"},
		{reckon.KernelLinks, true, true, "userspace: this machine has no netem"},
	} {
		var found []launch.Finding
		for _, what := range []string{reckon.KernelLinks, launch.PathRates, launch.HostRates, reckon.DirectLinks} {
			found = append(found, launch.Finding{What: what, OK: what != tc.missing})
		}
		if got := autoLinks(found, tc.perfect, tc.limitsHosts); !strings.HasPrefix(got, tc.want) {
			t.Errorf("%+v: got %q", tc, got)
		}
	}
}

// Whoever needs one thing waits for no other to be tried.
func TestOnlyWhatIsAskedForIsTried(t *testing.T) {
	t.Parallel()
	clitest.NeedHosts(t)
	found, err := launch.ProbeCapabilities(reckon.KernelLinks)
	require.NoError(t, err)
	var tried []string
	for _, f := range found {
		tried = append(tried, f.What)
	}
	if want := []string{"private process tree", "hosts", "packet sockets", reckon.KernelLinks}; !slices.Equal(tried, want) {
		t.Errorf("tried are %q, want %q", tried, want)
	}
}
