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

func (h *Shrinker) fewerMembers(s Scenario) Scenario {
	s = h.try(s, func(s *Scenario) { s.Cluster.StartFirst = "" }) // it may name a member that could go
	for n := 1; n < s.Cluster.Members; n++ {
		if smaller := h.try(s, func(s *Scenario) { s.Cluster.Members = n }); smaller.Cluster.Members == n {
			return smaller
		}
	}
	return s
}

// simplerLoad tries fewer operations, and plainer ones, while they are drawn.
func (h *Shrinker) simplerLoad(s Scenario) Scenario {
	if s.Load == nil {
		return s
	}
	for _, change := range []func(*Load){
		func(l *Load) { l.Keys = 1 },
		func(l *Load) { l.Writes = 1 },
		func(l *Load) { l.Rate = 1 },
		func(l *Load) { l.Rate = 10 },
		func(l *Load) { l.Rate = float64(int(l.Rate/20)) * 10 },
	} {
		s = h.try(s, func(s *Scenario) {
			l := *s.Load
			change(&l)
			s.Load = &l
		})
	}
	return s
}

// simplerCluster tries etcd's own settings, and plain links, one after the other. The options of another
// system stay: they decide what it promises.
func (h *Shrinker) simplerCluster(s Scenario) Scenario {
	for _, change := range []func(*Scenario){
		func(s *Scenario) { s.Cluster.Shuffle = false },
		func(s *Scenario) { s.Cluster.SnapshotEvery, s.Cluster.SnapshotKeep = 0, 0 },
		func(s *Scenario) { s.Cluster.SnapshotKeep = 0 },
		func(s *Scenario) { s.Cluster.SnapshotEvery = min(s.Cluster.SnapshotEvery, 10) },
		func(s *Scenario) { s.Cluster.Segment = 0 },
		func(s *Scenario) { s.Cluster.Segment = min(s.Cluster.Segment, 100) },
		func(s *Scenario) { s.Cluster.Boot = 0 },
		func(s *Scenario) { s.Cluster.PreVote = world.Native(s.Cluster.System) },
		func(s *Scenario) { s.Cluster.OpTimeout = 0 },
		func(s *Scenario) { s.Cluster.ElectionTimeout = 100 * time.Millisecond },
		func(s *Scenario) { s.Links = Links{} },
		func(s *Scenario) { s.Links = Links{All: "delay=1ms"} },
		func(s *Scenario) {
			s.Cluster.Clients = 0
			for i := range s.Operations {
				s.Operations[i].Client = ""
			}
		},
	} {
		s = h.try(s, change)
	}
	return s
}

// parts are the words of a call that may be left out.
var parts = regexp.MustCompile(` [a-z]+=\S+`)

// simplerInjections leaves out conditions, ends, and parts of the calls.
func (h *Shrinker) simplerInjections(s Scenario) Scenario {
	for i := range s.Timeline {
		s = h.try(s, func(s *Scenario) { s.Timeline[i].After, s.Timeline[i].Within = "", 0 })
		s = h.try(s, func(s *Scenario) { s.Timeline[i].For = 0 })
		for _, left := range []string{"prefix", "any", "keep"} {
			s = h.try(s, func(s *Scenario) {
				s.Timeline[i].Do = strings.Replace(s.Timeline[i].Do, "power-cut "+left, "power-cut lose", 1)
			})
		}
		for _, part := range parts.FindAllString(s.Timeline[i].Do, -1) {
			s = h.try(s, func(s *Scenario) { s.Timeline[i].Do = strings.Replace(s.Timeline[i].Do, part, "", 1) })
		}
	}
	return s
}

// earlier moves everything towards the beginning of the load, and its end with it.
func (h *Shrinker) earlier(s Scenario) Scenario {
	first := s.Lasts
	for _, e := range s.Timeline {
		first = min(first, e.At)
	}
	for _, o := range s.Operations {
		first = min(first, o.At)
	}
	if s.Load == nil && first > 0 {
		s = h.try(s, func(s *Scenario) { shift(s, first) })
	}
	for _, share := range []time.Duration{10, 4, 2} { // of what it lasts
		s = h.try(s, func(s *Scenario) { s.Lasts = max(last(*s)+1, s.Lasts/share) })
	}
	return s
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
func (h *Shrinker) rounder(s Scenario) Scenario {
	for unit := time.Second; unit >= time.Millisecond; unit /= 10 {
		round := func(d time.Duration) time.Duration { return d.Round(unit) }
		s = h.try(s, func(s *Scenario) { s.Lasts = (s.Lasts + unit - 1).Truncate(unit) })
		for i := range s.Timeline {
			s = h.try(s, func(s *Scenario) { s.Timeline[i].At = round(s.Timeline[i].At) })
			s = h.try(s, func(s *Scenario) {
				if s.Timeline[i].For > 0 {
					s.Timeline[i].For = max(unit, round(s.Timeline[i].For))
				}
			})
		}
		s = h.try(s, func(s *Scenario) {
			for i := range s.Operations {
				s.Operations[i].At = round(s.Operations[i].At)
			}
		})
	}
	return s
}

// anyMember lets any member answer. That comes last: otherwise operations would stay only because the client
// takes the members in turn.
func (h *Shrinker) anyMember(s Scenario) Scenario {
	return h.try(s, func(s *Scenario) {
		for i := range s.Operations {
			s.Operations[i].Through = ""
		}
	})
}

// plainer gives keys and values short names, in the order of their first use.
func (h *Shrinker) plainer(s Scenario) Scenario {
	return h.try(s, func(s *Scenario) {
		keys, values := map[string]string{}, 0
		for i, o := range s.Operations {
			verb, rest, _ := strings.Cut(o.Do, " ")
			key, written := o.Key(), strings.Contains(rest, "=")
			if keys[key] == "" {
				keys[key] = fmt.Sprintf("k%d", len(keys)+1)
			}
			s.Operations[i].Do = verb + " " + keys[key]
			if written {
				values++
				s.Operations[i].Do += "=" + strconv.Itoa(values)
			}
		}
	})
}
