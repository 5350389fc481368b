package app

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/apprecord/rules"
)

// maxHeadStart bounds how long the first instance of a group runs alone.
const maxHeadStart = 5 * time.Second

// A group is the instances of one service, or of the services that have the same Group. They elect one leader.
// The first service by name starts first and usually leads, unless its dependencies make it wait.
type group struct {
	name      string
	instances []*instance // in the order of their launches
}

func (s *Service) groupName() string { return cmp.Or(s.Group, s.Name) }

// groups returns the groups of all instances that are no jobs.
func (a *Application) groups() (all []group) {
	for _, in := range a.lastingInstances() {
		i := slices.IndexFunc(all, func(g group) bool { return g.name == in.service.groupName() })
		if i < 0 {
			i = len(all)
			all = append(all, group{name: in.service.groupName()})
		}
		all[i].instances = append(all[i].instances, in)
	}
	launchTime := func(in *instance) time.Duration {
		if !in.launched {
			return math.MaxInt64
		}
		return in.launchedAt
	}
	for _, g := range all {
		slices.SortStableFunc(g.instances, func(a, b *instance) int { return cmp.Compare(launchTime(a), launchTime(b)) })
	}
	return all
}

// electingGroups returns the groups that have a leader probe.
func (a *Application) electingGroups() []group {
	return slices.DeleteFunc(a.groups(), func(g group) bool { return g.instances[0].leader == nil })
}

func (g group) hasLeader() bool { return slices.ContainsFunc(g.instances, (*instance).isLeader) }

// inHeadStart reports whether the group's first instance has only just been launched.
func (a *Application) inHeadStart(g group) bool {
	first := g.instances[0]
	return first.launched && a.env.Clock.Now() < first.launchedAt+min(maxHeadStart, a.config.Ready/4)
}

// awaitsFirst reports whether the instance must wait for its group's first instance to become the leader. This lets
// users know which host to target. The wait is short, because the first instance may need the others.
func (a *Application) awaitsFirst(in *instance) bool {
	return in.leader != nil && slices.ContainsFunc(a.electingGroups(), func(g group) bool {
		return g.name == in.service.groupName() && a.inHeadStart(g) && !g.hasLeader()
	})
}

// groupAdvice returns how to join the groups if one leads, and another serves but does not lead. Else it returns "".
func (a *Application) groupAdvice() string {
	var names []string
	var leading, following string
	for _, g := range a.electingGroups() {
		names = append(names, g.name)
		if g.hasLeader() {
			leading = cmp.Or(leading, g.name)
		} else if g.instances[0].isServing(0) && !a.inHeadStart(g) {
			following = cmp.Or(following, g.name)
		}
	}
	if leading == "" || following == "" {
		return ""
	}
	return fmt.Sprintf("%s has a leader and %s has none; if the services share one leader, use --compose-probed %s",
		leading, following, strings.Join(names, "+"))
}

// suggestGroup records groupAdvice once. The start goes on, because the services may have separate elections.
func (a *Application) suggestGroup() {
	if advice := a.groupAdvice(); advice != "" && !a.suggested {
		a.suggested = true
		a.env.Event(apprecord.New(apprecord.Advised, apprecord.Whole, advice))
	}
}

func (a *Application) leaderlessError(g group) error {
	first := g.instances[0]
	_, answer := first.leader.latest()
	problem := fmt.Sprintf("did not lead within %v, nor did another instance of %s: its leader probe answered: %s",
		a.config.Ready, g.name, answer)
	if advice := a.groupAdvice(); advice != "" {
		problem += "; " + advice
	}
	return first.startError(problem)
}

// reportLeaders tells the tracker who leads each group.
func (a *Application) reportLeaders() {
	for _, g := range a.electingGroups() {
		var leaders []string
		for _, in := range g.instances {
			if in.isLeader() {
				leaders = append(leaders, in.name)
			}
		}
		a.observer.tell(apprecord.Input{Kind: apprecord.LeadersProbed, Service: g.name, Leaders: leaders})
	}
}

// lockHolders returns and records the host of one instance of each group that uses etcd. That is the one whose leader
// probe succeeds, or else the one with the oldest lock, or else the first.
func (a *Application) lockHolders() (hosts []string) {
	var users []string // the holders of locks come first
	if a.observer != nil {
		a.observer.withTracker(func(t *rules.Judge) {
			for _, l := range t.Locks() {
				users = append(users, l.Instance)
			}
			users = append(users, t.Instances()...)
		})
	}
	for _, g := range a.groups() {
		i := slices.IndexFunc(g.instances, func(in *instance) bool { return in.leader != nil && in.isLeader() })
		for k := 0; i < 0 && k < len(users); k++ {
			i = slices.IndexFunc(g.instances, func(in *instance) bool { return in.name == users[k] })
		}
		if i >= 0 || len(users) == 0 {
			hosts = append(hosts, g.instances[max(0, i)].host)
		}
	}
	a.env.Event(apprecord.New(apprecord.HeldLock, apprecord.Whole, strings.Join(hosts, ",")))
	return hosts
}
