package scenario

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// This file has the passes that make what is left simpler.

func (s *Shrinker) fewerMembers(scenario Scenario) Scenario {
	scenario = s.try(scenario, func(scenario *Scenario) { scenario.Cluster.StartFirst = "" }) // it may name a member that could go
	for n := 1; n < scenario.Cluster.Members; n++ {
		if smaller := s.try(scenario, func(scenario *Scenario) { scenario.Cluster.Members = n }); smaller.Cluster.Members == n {
			return smaller
		}
	}
	return scenario
}

// simplerLoad tries fewer operations, and plainer ones, while they are drawn.
func (s *Shrinker) simplerLoad(scenario Scenario) Scenario {
	if scenario.Load == nil {
		return scenario
	}
	for _, change := range []func(*Load){
		func(l *Load) { l.Keys = 1 },
		func(l *Load) { l.Writes = 1 },
		func(l *Load) { l.Rate = 1 },
		func(l *Load) { l.Rate = 10 },
		func(l *Load) { l.Rate = float64(int(l.Rate/20)) * 10 },
	} {
		scenario = s.try(scenario, func(scenario *Scenario) {
			l := *scenario.Load
			change(&l)
			scenario.Load = &l
		})
	}
	return scenario
}

// simplerCluster tries etcd's own settings, and plain links, one after the other. The options of another
// system stay: they decide what it promises.
func (s *Shrinker) simplerCluster(scenario Scenario) Scenario {
	for _, change := range []func(*Scenario){
		func(scenario *Scenario) { scenario.Cluster.Shuffle = false },
		func(scenario *Scenario) {
			scenario.Cluster.SnapshotEvery = 0
			scenario.Cluster.SnapshotKeep = 0
		},
		func(scenario *Scenario) { scenario.Cluster.SnapshotKeep = 0 },
		func(scenario *Scenario) { scenario.Cluster.SnapshotEvery = min(scenario.Cluster.SnapshotEvery, 10) },
		func(scenario *Scenario) { scenario.Cluster.Segment = 0 },
		func(scenario *Scenario) { scenario.Cluster.Segment = min(scenario.Cluster.Segment, 100) },
		func(scenario *Scenario) { scenario.Cluster.Boot = 0 },
		func(scenario *Scenario) { scenario.Cluster.PreVote = world.Native(scenario.Cluster.System) },
		func(scenario *Scenario) { scenario.Cluster.OpTimeout = 0 },
		func(scenario *Scenario) { scenario.Cluster.ElectionTimeout = 100 * time.Millisecond },
		func(scenario *Scenario) { scenario.Links = Links{} },
		func(scenario *Scenario) { scenario.Links = Links{All: "delay=1ms"} },
		func(scenario *Scenario) {
			scenario.Cluster.Clients = 0
			for i := range scenario.Operations {
				scenario.Operations[i].Client = ""
			}
		},
	} {
		scenario = s.try(scenario, change)
	}
	return scenario
}

// parts are the words of a call that may be left out.
var parts = regexp.MustCompile(` [a-z]+=\S+`)

// simplerInjections leaves out conditions, ends, and parts of the calls.
func (s *Shrinker) simplerInjections(scenario Scenario) Scenario {
	for i := range scenario.Timeline {
		scenario = s.try(scenario, func(scenario *Scenario) {
			scenario.Timeline[i].After = ""
			scenario.Timeline[i].Within = 0
		})
		scenario = s.try(scenario, func(scenario *Scenario) { scenario.Timeline[i].For = 0 })
		for _, left := range []string{"prefix", "any", "keep"} {
			scenario = s.try(scenario, func(scenario *Scenario) {
				scenario.Timeline[i].Do = strings.Replace(scenario.Timeline[i].Do, "power-cut "+left, "power-cut lose", 1)
			})
		}
		for _, part := range parts.FindAllString(scenario.Timeline[i].Do, -1) {
			scenario = s.try(scenario, func(scenario *Scenario) {
				scenario.Timeline[i].Do = strings.Replace(scenario.Timeline[i].Do, part, "", 1)
			})
		}
	}
	return scenario
}

// earlier moves everything towards the beginning of the load, and its end with it.
func (s *Shrinker) earlier(scenario Scenario) Scenario {
	first := scenario.Lasts
	for _, e := range scenario.Timeline {
		first = min(first, e.At)
	}
	for _, o := range scenario.Operations {
		first = min(first, o.At)
	}
	if scenario.Load == nil && first > 0 {
		scenario = s.try(scenario, func(scenario *Scenario) { shift(scenario, first) })
	}
	for _, share := range []time.Duration{10, 4, 2} { // of what it lasts
		scenario = s.try(scenario, func(scenario *Scenario) { scenario.Lasts = max(last(*scenario)+1, scenario.Lasts/share) })
	}
	return scenario
}

func shift(s *Scenario, by time.Duration) {
	s.Lasts -= by
	for i := range s.Timeline {
		s.Timeline[i].At -= by
	}
	for i := range s.Operations {
		s.Operations[i].At -= by
	}
}

// last returns when the last thing begins.
func last(s Scenario) (at time.Duration) {
	for _, e := range s.Timeline {
		at = max(at, e.At)
	}
	for _, o := range s.Operations {
		at = max(at, o.At)
	}
	return at
}

// rounder rounds all times: to seconds, if that will do, or to tenths, hundredths or thousandths.
func (s *Shrinker) rounder(scenario Scenario) Scenario {
	for unit := time.Second; unit >= time.Millisecond; unit /= 10 {
		round := func(d time.Duration) time.Duration { return d.Round(unit) }
		scenario = s.try(scenario, func(scenario *Scenario) { scenario.Lasts = (scenario.Lasts + unit - 1).Truncate(unit) })
		for i := range scenario.Timeline {
			scenario = s.try(scenario, func(scenario *Scenario) { scenario.Timeline[i].At = round(scenario.Timeline[i].At) })
			scenario = s.try(scenario, func(scenario *Scenario) {
				if scenario.Timeline[i].For > 0 {
					scenario.Timeline[i].For = max(unit, round(scenario.Timeline[i].For))
				}
			})
		}
		scenario = s.try(scenario, func(scenario *Scenario) {
			for i := range scenario.Operations {
				scenario.Operations[i].At = round(scenario.Operations[i].At)
			}
		})
	}
	return scenario
}

// anyMember lets any member answer. That comes last: otherwise operations would stay only because the client
// takes the members in turn.
func (s *Shrinker) anyMember(scenario Scenario) Scenario {
	return s.try(scenario, func(scenario *Scenario) {
		for i := range scenario.Operations {
			scenario.Operations[i].Through = ""
		}
	})
}

// plainer gives keys and values short names, in the order of their first use.
func (s *Shrinker) plainer(scenario Scenario) Scenario {
	return s.try(scenario, func(scenario *Scenario) {
		keys := map[string]string{}
		values := 0
		for i, o := range scenario.Operations {
			verb, rest, _ := strings.Cut(o.Do, " ")
			key := o.Key()
			written := strings.Contains(rest, "=")
			if keys[key] == "" {
				keys[key] = fmt.Sprintf("k%d", len(keys)+1)
			}
			scenario.Operations[i].Do = verb + " " + keys[key]
			if written {
				values++
				scenario.Operations[i].Do += "=" + strconv.Itoa(values)
			}
		}
	})
}
