// Package administrator takes an administrator's steps on the members of a real cluster, and observes that
// each had its effect.
package administrator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/certificate"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/host"
	"github.com/reckon-bench/reckon/reckon/internal/cluster"
	"github.com/reckon-bench/reckon/reckon/internal/clusterstate"
	"github.com/reckon-bench/reckon/reckon/internal/links"
)

// Config has what an administrator needs from the run.
type Config struct {
	*cluster.Cluster // whose members it administers; the cluster knows nothing of it

	Next   reckon.System // what members are switched to; nil where none is
	Hosts  map[string]*host.Host
	Newest func() int64 // the revision up to which the store's account is recorded
	// Skip records the changes that the store's account lacks, and has it go on after the revision.
	Skip func(changes iter.Seq2[history.Change, error], to int64) error
	// Scratch returns a directory of the run for the administrator's own files.
	Scratch func(name string) (string, error)
	// Certificates are those of the run, and Clients the hosts that show them to members.
	Certificates certificate.Store
	Clients      []string
}

// An Administrator administers one run's members. It is safe for concurrent use.
type Administrator struct {
	Config

	mu      sync.Mutex
	saved   snapshot
	lowered bool           // a downgrade was allowed: from then on new members get the older version
	expired map[string]int // by host: strikes that want its certificate to have expired
}

// New returns an administrator.
func New(c Config) *Administrator { return &Administrator{Config: c, expired: map[string]int{}} }

// As returns the cluster for one strike, as the snapshot shows it, with an administrator at hand.
func (o *Administrator) As(strike int, shown *clusterstate.Snapshot) reckon.Cluster {
	return view{o.Cluster.As(strike, shown), o}
}

type view struct {
	*cluster.View
	administrator *Administrator
}

var _ admin.Cluster = view{}

// Administer has the administrator take the step on the node.
func (v view) Administer(ctx context.Context, n reckon.Node, s admin.Step) (func(context.Context) error, error) {
	return v.administrator.Do(ctx, v.View, n.Name(), s)
}

// Running returns the members that answer, the leader first.
func (o *Administrator) Running() []string { return o.Monitor.Answering() }

// again is the pause before a request is repeated that the store was not ready for.
const again = 50 * time.Millisecond

// eventually repeats what fails until it succeeds, or ctx ends.
func eventually(ctx context.Context, do func() error) error {
	for {
		err := do()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(again):
		}
	}
}

// Do takes the step on the member for the strike.
func (o *Administrator) Do(ctx context.Context, s links.Strike, member string, step admin.Step) (func(context.Context) error, error) {
	t := task{o, s, o.member(member)}
	s.Begin()
	var undo func(context.Context) error
	var seen string
	var err error
	switch step {
	case admin.Refuse:
		seen, undo, err = t.refuse(ctx)
	case admin.Disconnect:
		seen, undo, err = t.disconnect()
	case admin.Expire:
		seen, undo, err = t.expire(ctx)
	case admin.ExpireClients:
		seen, undo, err = t.expireClients(ctx)
	case admin.TrustBoth:
		seen, undo, err = t.trust(certificate.First, certificate.Second)
	case admin.TrustSecond:
		seen, undo, err = t.trust(certificate.Second)
	case admin.Renew:
		seen, undo, err = t.renew(ctx)
	case admin.Switch:
		seen, undo, err = t.change()
	case admin.Erase:
		seen, undo, err = t.erase()
	case admin.Promote:
		seen, undo = "it is to be promoted once it has caught up", t.promote
	default:
		system, ok := o.System.(admin.System)
		if !ok {
			return nil, errors.New("this store has no members that could be administered")
		}
		switch bump, restores := step.Restores(); step {
		case admin.Fill:
			seen, undo, err = t.fill(ctx, system)
		case admin.Lose:
			seen, undo, err = t.lose(system)
		case admin.Salvage:
			seen, undo, err = t.salvage(ctx, system)
		case admin.Save:
			seen, undo, err = t.save(ctx, system)
		case admin.Compact:
			seen, undo, err = t.compact(ctx, system)
		case admin.Defragment:
			seen, undo, err = t.defragment(ctx, system)
		case admin.Lower:
			seen, undo, err = t.lower(ctx, system)
		case admin.Replace, admin.ReplaceByLearner:
			seen, undo, err = t.replace(ctx, system, step == admin.ReplaceByLearner)
		default:
			if !restores {
				return nil, fmt.Errorf("no administrator knows the step %q", step)
			}
			seen, undo, err = t.restore(system, bump)
		}
	}
	if errors.Is(err, syscall.ECONNREFUSED) { // as when another fault has made the member exit
		err = fmt.Errorf("%w: %s refuses connections", reckon.ErrNotReady, member)
	} else if asks := step == admin.Fill || step == admin.Compact || step == admin.Defragment; err != nil && asks &&
		!slices.Contains(t.Running(), member) {
		err = fmt.Errorf("%w: %s does not run", reckon.ErrNotReady, member)
	}
	if err != nil {
		return nil, err
	}
	s.Verified(history.EndStruck, member, seen)
	return s.Enter(member+" "+string(step), undo), nil
}

func (o *Administrator) member(name string) reckon.Member {
	return o.Members[slices.IndexFunc(o.Members, func(m reckon.Member) bool { return m.Name == name })]
}

// Lead has the member lead, and returns once it is observed to.
func (o *Administrator) Lead(ctx context.Context, member string) error {
	system := o.Can.LeadershipMover
	if system == nil {
		return errors.New("this store's leader does not hand over")
	}
	err := eventually(ctx, func() error {
		running := o.Running()
		if len(running) > 0 && running[0] == member {
			return nil
		}
		if len(running) > 0 {
			if err := system.MoveLeadership(ctx, o.member(running[0]), o.member(member), o.Hosts[running[0]].Dial); err != nil {
				return err
			}
		}
		return errors.New("it does not lead yet")
	})
	if err != nil {
		return fmt.Errorf("have %s lead before the load: %w", member, err)
	}
	return nil
}

// task is what is done to one member for one strike.
type task struct {
	*Administrator
	strike links.Strike
	m      reckon.Member
}

func (t task) healed(seen string) { t.strike.Verified(history.EndHealed, t.m.Name, seen) }

// forGood undoes a step of which nothing is left.
func (t task) forGood(context.Context) error {
	t.healed("there is nothing to undo")
	return nil
}

// observe looks in the background for what shows that the step's effect has ended.
func (t task) observe(look func(context.Context) (seen string, err error)) {
	t.Later(func() {
		ctx, cancel := context.WithTimeout(context.Background(), t.Bound)
		defer cancel()
		seen, err := look(ctx)
		if err != nil {
			t.Event(history.NewMissed(t.strike.Number(), t.m.Name, err.Error()))
			return
		}
		t.healed(seen)
	})
}

// through returns another member that answers, and its host's dial.
func (t task) through() (reckon.Member, reckon.Dial, error) {
	for _, name := range t.Running() {
		if name != t.m.Name {
			return t.member(name), t.Hosts[name].Dial, nil
		}
	}
	return reckon.Member{}, nil, fmt.Errorf("no other member than %s answers: %w", t.m.Name, reckon.ErrNotReady)
}

// ask asks the leader, over and over until it has done it. A follower would pass the request on to a leader that may
// be dead, and etcd waits for a change of members for as long as its client does.
func (t task) ask(ctx context.Context, to func(via reckon.Member, dial reckon.Dial) error) error {
	return eventually(ctx, func() error {
		via, dial, err := t.through()
		if err != nil {
			return err
		}
		if st, err := t.System.Status(ctx, via, dial); err != nil || !st.Leader {
			return cmp.Or(err, fmt.Errorf("%s does not lead", via.Name))
		}
		return to(via, dial)
	})
}

// list returns the members as the others have them: "n1, n2, n3 (a learner)".
func (t task) list(ctx context.Context, system admin.System) (string, error) {
	m, dial, err := t.through()
	if err != nil {
		return "", err
	}
	all, learners, err := system.Members(ctx, m, dial)
	if err != nil {
		return "", err
	}
	var names []string
	for id, name := range all {
		if learners[id] {
			name += " (a learner)"
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return strings.Join(names, ", "), nil
}

// change has the member run the other version from its next start on. Undone, which is after that
// start, it is asked whether it does.
func (t task) change() (string, func(context.Context) error, error) {
	system, ok := t.System.(admin.System)
	if !ok {
		return "", nil, errors.New("this store does not say which version it is")
	}
	want, err := t.next()
	if err != nil {
		return "", nil, err
	}
	t.Change(t.m.Name, func(_ *reckon.Member, s *reckon.System) { *s = t.Next })
	return "it runs version " + want + " from its next start on", func(context.Context) error {
		t.observe(func(ctx context.Context) (string, error) {
			var version string
			err := eventually(ctx, func() (err error) {
				version, err = system.Running(ctx, t.m, t.Hosts[t.m.Name].Dial)
				return err
			})
			if err != nil || version != want {
				return "", fmt.Errorf("it was to run version %s, and answers with %q (%v)", want, version, err)
			}
			return "it answers with version " + version, nil
		})
		return nil
	}, nil
}

// next returns the version that members are to switch to: "3.6.16".
func (t task) next() (string, error) {
	v := reckon.AbilitiesOf(t.Next).Versioner
	if v == nil {
		return "", errors.New("there is no other version to run")
	}
	whole, err := v.Version() // "etcd 3.6.16, /its/path"
	if err != nil {
		return "", err
	}
	_, version, _ := strings.Cut(whole, " ")
	version, _, _ = strings.Cut(version, ",")
	return version, nil
}

// lower allows members to run the older version. Undone, their data must be fit for it.
func (t task) lower(ctx context.Context, system admin.System) (string, func(context.Context) error, error) {
	to, err := t.next()
	if err != nil {
		return "", nil, err
	}
	if err := system.Lower(ctx, to, t.m, t.Hosts[t.m.Name].Dial); err != nil {
		return "", nil, fmt.Errorf("allow a downgrade to %s: %w", to, err)
	}
	t.mu.Lock()
	t.lowered = true
	t.mu.Unlock()
	return "the cluster allows a downgrade to " + to, func(ctx context.Context) error {
		for _, m := range t.Members {
			if err := system.Lowered(ctx, to, m, t.Hosts[m.Name].Dial); err != nil {
				return fmt.Errorf("not fit for %s yet: %w", to, err)
			}
		}
		t.healed("the data of all members is fit for " + to)
		return nil
	}, nil
}

// compact has the store forget what was before its newest revision, once the account of that is
// recorded. That it did is asked of it: it no longer has the revision before.
func (t task) compact(ctx context.Context, system admin.System) (string, func(context.Context) error, error) {
	dial := t.Hosts[t.m.Name].Dial
	st, err := t.System.Status(ctx, t.m, dial)
	if err != nil {
		return "", nil, err
	}
	err = eventually(ctx, func() error {
		if have := t.Newest(); have < st.Revision {
			return fmt.Errorf("compact the store: its account is recorded up to revision %d of %d", have, st.Revision)
		}
		return nil
	})
	if err != nil {
		return "", nil, err
	}
	if err := system.Compact(ctx, t.m, st.Revision, dial); err != nil {
		return "", nil, fmt.Errorf("compact the store up to revision %d: %w", st.Revision, err)
	}
	for _, err := range system.ChangesSince(ctx, t.m, st.Revision-2, dial) {
		if err == nil {
			return "", nil, fmt.Errorf("compact the store: it still has revision %d", st.Revision-1)
		}
		break
	}
	return fmt.Sprintf("it no longer has what was before revision %d", st.Revision), t.forGood, nil
}

// fill has the store full. Undone, it is compacted and defragmented, and takes writes again.
func (t task) fill(ctx context.Context, system admin.System) (string, func(context.Context) error, error) {
	dial := t.Hosts[t.m.Name].Dial
	t.Filled.Add(1)
	if err := system.Full(ctx, t.m, true, dial); err != nil {
		t.Filled.Add(-1)
		return "", nil, fmt.Errorf("fill the store: %w", err)
	}
	st, err := t.System.Status(ctx, t.m, dial)
	if err != nil || st.Full == "" {
		t.Filled.Add(-1)
		return "", nil, errors.Join(fmt.Errorf("fill the store: %s has room", t.m.Name), err, system.Full(ctx, t.m, false, dial))
	}
	return "it answers that its space is used up", func(ctx context.Context) error {
		if revision := t.Newest(); revision > reckon.FirstRevision {
			if err := system.Compact(ctx, t.m, revision, dial); err != nil {
				return fmt.Errorf("compact the store: %w", err)
			}
		}
		for _, name := range t.Running() {
			if err := system.Defragment(ctx, t.member(name), t.Hosts[name].Dial); err != nil {
				return fmt.Errorf("defragment %s: %w", name, err)
			}
		}
		if err := system.Full(ctx, t.m, false, dial); err != nil {
			return fmt.Errorf("have the store take writes again: %w", err)
		}
		t.observe(func(ctx context.Context) (string, error) {
			return "all members answer that there is room again", eventually(ctx, func() error {
				for _, name := range t.Running() {
					if st, err := t.System.Status(ctx, t.member(name), t.Hosts[name].Dial); err != nil || st.Full != "" {
						return fmt.Errorf("heal: %s answers %q (%v)", name, st.Full, err)
					}
				}
				return nil
			})
		})
		return nil
	}, nil
}

// disconnect resets the member's connections with all other hosts.
func (t task) disconnect() (string, func(context.Context) error, error) {
	h := t.Hosts[t.m.Name]
	var peers []netip.Addr
	for name, other := range t.Hosts {
		if name != t.m.Name {
			peers = append(peers, other.Port().Addr)
		}
	}
	before, err := resets(h)
	if err != nil {
		return "", nil, err
	}
	n, err := h.Reset(peers...)
	if err != nil {
		return "", nil, err
	}
	after, err := resets(h)
	// The kernel sends no reset for a connection that is still being opened, or nearly closed.
	if err != nil || n == 0 || after <= before {
		return "", nil, fmt.Errorf("reset the connections of %s: %d were closed, and the kernel counts %d more resets (%v)", t.m.Name, n, after-before, err)
	}
	return fmt.Sprintf("%d connections were reset, by the kernel's count", min(n, after-before)), t.forGood, nil
}
