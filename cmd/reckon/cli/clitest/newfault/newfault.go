// Package newfault registers a fault that no other file knows, to test that a new fault needs no other file.
package newfault

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

// variable is the environment variable with the fault's name. Without it, nothing is registered.
const variable = "RECKON_TEST_NEW_FAULT"

// Name returns the name of the new fault, or "" if this process has none.
func Name() string { return os.Getenv(variable) }

func init() {
	if name := Name(); name != "" {
		reckon.Faults.Register(reckon.Word[reckon.Fault]{
			Name:   name,
			Doc:    "pauses the first node in the middle of the load",
			Source: "this test",
			New:    func(*pflag.FlagSet) reckon.Fault { return pauseFirst{} },
		})
	}
}

type pauseFirst struct{}

var _ reckon.SelfHealing = (*pauseFirst)(nil)

func (pauseFirst) HealsItself() bool { return true }

func (pauseFirst) Strikes(s reckon.Setting, _ *rand.Rand) []reckon.Strike {
	from, to := s.Window(s.Duration/2, s.Duration/2+2*time.Second)
	return []reckon.Strike{{From: from, To: to, Name: "pause the first node", Inject: func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		n := c.Nodes()[0]
		heal, err := n.Hold(ctx, reckon.Paused)
		return reckon.Injection{Detail: "paused " + n.Name(), Heal: heal}, err
	}}}
}

// Run runs the tests of this test binary again, with a new fault of that name. It returns an error with their output
// unless each has passed. Of their subtests, only etcd_NAME runs.
func Run(name string, tests ...string) error {
	cmd := exec.Command(os.Args[0], "-test.v", "-test.run", "^("+strings.Join(tests, "|")+")$/^(etcd_"+name+")?$")
	cmd.Env = append(os.Environ(), variable+"="+name)
	out, err := cmd.CombinedOutput()
	if err != nil {
		return fmt.Errorf("test with a new fault: %w\n%s", err, out)
	}
	for _, test := range tests {
		if !strings.Contains(string(out), "--- PASS: "+test+" ") {
			return fmt.Errorf("%s did not pass with a new fault\n%s", test, out)
		}
	}
	return nil
}
