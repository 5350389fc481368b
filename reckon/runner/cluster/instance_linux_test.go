package cluster

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
)

// powerLog is a process and its disk. It lists what is done to them, and fails at one step.
type powerLog struct {
	steps   []string
	failsAt string
}

func (l *powerLog) step(name string) (string, error) {
	l.steps = append(l.steps, name)
	if name == l.failsAt {
		return "", errors.New(name + " failed")
	}
	return name + ";", nil
}

func (l *powerLog) Hold(_ string, s reckon.State) (string, func() (string, error), error) {
	seen, err := l.step(s.String())
	return seen, func() (string, error) { return l.step("not " + s.String()) }, err
}

func (l *powerLog) Cut(pause, kill func() error) (string, error) {
	if err := pause(); err != nil {
		return "", err
	}
	seen, err := l.step("off")
	if err != nil {
		return "", err
	}
	return seen, kill()
}

func (l *powerLog) On() (string, error) { return l.step("on") }

// A worker runs again only when its disk is back. A cut that fails releases what it has held.
func TestWorkerRunsAgainAfterAPowerCut(t *testing.T) {
	for failsAt, want := range map[string]string{
		"":       "paused, off, dead, on, not paused, not dead",
		"paused": "paused, on",
		"off":    "paused, off, on, not paused",
		"dead":   "paused, off, dead, on, not paused",
		"on":     "paused, off, dead, on",
	} {
		log := &powerLog{failsAt: failsAt}
		seen, release, err := powerSwitch{log, log}.Hold("c1", reckon.PowerOff)
		if err == nil {
			if seen != "dead;off;" {
				t.Errorf("observed %q, want the death and the cut", seen)
			}
			_, err = release()
		}
		got := strings.Join(log.steps, ", ")
		assert.Equal(t, want, got, "failing at %q", failsAt)
		assert.Equal(t, failsAt != "", err != nil, "failing at %q", failsAt)
	}
}
