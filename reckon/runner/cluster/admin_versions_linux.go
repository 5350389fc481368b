package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

// switchVersion makes the member run the other version from its next start on. The undo function runs after that start,
// and verifies the version.
func (t task) switchVersion() (string, undoFunc, error) {
	system, ok := t.System.(admin.System)
	if !ok {
		return "", nil, errors.New("this store does not say which version it is")
	}
	want, err := t.nextVersion()
	if err != nil {
		return "", nil, err
	}
	t.Change(t.m.Name, func(_ *reckon.Member, s *reckon.System) { *s = t.Next })
	return "it runs version " + want + " from its next start on", func(context.Context) error {
		t.verifyHealAsync(func(ctx context.Context) (string, error) {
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

// nextVersion returns the version that members are to switch to: "3.6.16".
func (t task) nextVersion() (string, error) {
	v := reckon.AbilitiesOf(t.Next).Versioner
	if v == nil {
		return "", errors.New("there is no other version to run")
	}
	description, err := v.Version() // "etcd 3.6.16, /its/path"
	if err != nil {
		return "", err
	}
	_, version, _ := strings.Cut(description, " ")
	version, _, _ = strings.Cut(version, ",")
	return version, nil
}

// allowDowngrade allows members to run the older version. The undo function checks that the data of all members is
// compatible with it.
func (t task) allowDowngrade(ctx context.Context, system admin.System) (string, undoFunc, error) {
	to, err := t.nextVersion()
	if err != nil {
		return "", nil, err
	}
	if err := system.Lower(ctx, to, t.m, t.Hosts[t.m.Name].Dial); err != nil {
		return "", nil, fmt.Errorf("allow a downgrade to %s: %w", to, err)
	}
	t.mu.Lock()
	t.downgraded = true
	t.mu.Unlock()
	return "the cluster allows a downgrade to " + to, func(ctx context.Context) error {
		for _, m := range t.Members {
			if err := system.Lowered(ctx, to, m, t.Hosts[m.Name].Dial); err != nil {
				return fmt.Errorf("not fit for %s yet: %w", to, err)
			}
		}
		t.recordHeal("the data of all members is fit for " + to)
		return nil
	}, nil
}
