package administrator

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/internal/links"
)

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
