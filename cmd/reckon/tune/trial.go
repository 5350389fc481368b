package tune

import (
	"context"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/seed"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
)

// A Setup is what the study varies.
type Setup struct {
	Election, Heartbeat time.Duration
	PreVote             bool
}

func (s Setup) String() string {
	return fmt.Sprintf("%d\t%d\t%t", s.Election.Milliseconds(), s.Heartbeat.Milliseconds(), s.PreVote)
}

// etcdDefault is what etcd has unless its flags say otherwise.
var etcdDefault = Setup{Election: time.Second, Heartbeat: 100 * time.Millisecond, PreVote: true}

// stretch is how long a run without a fault lasts.
const stretch = 10 * time.Minute

// glance is the fault-free time that a quick study gives the settings that it does not advise.
const glance = time.Hour

// A trial is one run of a setup: the leader is killed, or is left alone.
type trial struct {
	Setup
	death bool
	seed  uint64
}

// String returns the run as a line of the record begins.
func (r trial) String() string { return fmt.Sprintf("%v\t%t\t%d", r.Setup, r.death, r.seed) }

// trials lists the study's runs, shuffled, so that the first of them are a fair sample.
func (t *tuner) trials() (all []trial) {
	for _, s := range t.setups {
		for n := range t.runs {
			all = append(all, trial{s, true, uint64(n) + 1})
		}
		calm := t.calm
		if t.quick && !t.longer[s] {
			calm = min(calm, glance)
		}
		for n := range int(calm / stretch) {
			all = append(all, trial{s, false, uint64(n) + 1})
		}
	}
	seed.Stream(1, "order").Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

// run returns the words and flags of a run, simulated or real.
func (t *tuner) run(s Setup, death bool, seed uint64, lasts time.Duration) (plan.Words, plan.Flags) {
	w, f := t.words, maps.Clone(t.given)
	if !s.PreVote {
		w.System = strings.Replace(w.System, "etcd", "etcd-no-pre-vote", 1)
	}
	f["failure-timeout"] = []string{s.Election.String()}
	f["etcd-flag"] = []string{fmt.Sprintf("heartbeat-interval=%d", s.Heartbeat.Milliseconds())}
	f["seed"] = []string{strconv.FormatUint(seed, 10)}
	f["duration"] = []string{lasts.String()}
	var strikes []string
	if t.flush > 0 {
		strikes = append(strikes, fmt.Sprintf("slow-disk at=0s for=%v target=all disk-delay=1ms disk-spread=%v", lasts, t.flush))
	}
	if times := t.fsyncs.String(); times != "" {
		strikes = append(strikes, fmt.Sprintf("slow-disk at=0s for=%v target=all disk-distribution=%s", lasts, times))
	}
	if death {
		f["rate"] = []string{"50"} // so that gaps can be told from outages
		strikes = append(strikes, fmt.Sprintf("leader at=%v for=%v", lasts/3, lasts/3))
	} else {
		f["rate"] = []string{"10"}
	}
	if w.Fault = "none"; len(strikes) > 0 {
		w.Fault, f["faults"] = "timeline", []string{strings.Join(strikes, "; ")}
	}
	return w, f
}

// lasts is how long a run is in which the leader is killed: a third of it is enough for some elections.
func (s Setup) lasts() time.Duration { return max(9*time.Second, 15*s.Election) }

// one simulates the run. What it comes to is the outage in milliseconds, or how often the leader changed.
func (t *tuner) one(ctx context.Context, r trial) (string, error) {
	lasts := stretch
	if r.death {
		lasts = r.lasts()
	}
	w, f := t.run(r.Setup, r.death, r.seed, lasts)
	p, err := plan.Simulated(w, f)
	if err != nil {
		return "", err
	}
	s, err := sim.New(p)
	if err != nil {
		return "", err
	}
	defer s.Close()
	_ = s.Carry() // what it found is in the record
	sum := judge.Of(p, results.PlanFile{Backend: results.Simulated}, &s.History, s.Verdicts(ctx))
	if sum.Verdict != results.StatusValid {
		return "", fmt.Errorf("%s: %s", sum.Verdict, sum.Reason)
	}
	return came(sum, r.death), nil
}

// came returns what a run came to.
func came(s results.Summary, death bool) string {
	if death {
		return strconv.FormatFloat(s.Unavailability.LongestGap, 'f', 1, 64)
	}
	return strconv.Itoa(s.Leaders.Changes)
}
