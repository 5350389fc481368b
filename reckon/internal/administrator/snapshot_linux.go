package administrator

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/host"
)

// A snapshot of the store, as an administrator keeps it.
type snapshot struct {
	file     string
	revision int64
}

// save takes a snapshot through the member.
func (t task) save(ctx context.Context, system admin.System) (string, func(context.Context) error, error) {
	dir, err := t.Scratch("snapshots")
	if err != nil {
		return "", nil, err
	}
	s := snapshot{file: filepath.Join(dir, fmt.Sprintf("%d.db", t.strike.Number()))}
	if s.revision, err = system.Save(ctx, t.m, s.file, t.Hosts[t.m.Name].Dial); err != nil {
		return "", nil, fmt.Errorf("save a snapshot: %w", err)
	}
	info, err := os.Stat(s.file)
	if err != nil {
		return "", nil, err
	}
	t.mu.Lock()
	t.saved = s
	t.mu.Unlock()
	return fmt.Sprintf("the snapshot has %s, up to revision %d", amount.Size(float64(info.Size())), s.revision), t.forGood, nil
}

// restore erases the member's data. Undone, it has those of the last snapshot.
func (t task) restore(system admin.System) (string, func(context.Context) error, error) {
	t.mu.Lock()
	s := t.saved
	t.mu.Unlock()
	if s.file == "" {
		return "", nil, errors.New("there is no snapshot to restore yet")
	}
	if err := empty(t.m.Dir); err != nil {
		return "", nil, err
	}
	return "its directory is empty", func(ctx context.Context) error {
		t.Event(history.NewSalvaged(t.m.Name, s.revision)) // only now, as the last answers of the old cluster may have been under way
		t.Monitor.Anew()
		c := system.Restored(s.file, t.m, t.Members)
		var said bytes.Buffer
		p, err := t.Hosts[t.m.Name].Start(host.Command{Path: c.Path, Args: c.Args, Env: c.Env, Stdout: &said, Stderr: &said})
		if err != nil {
			return err
		}
		select {
		case <-p.Done():
		case <-ctx.Done():
			return errors.Join(fmt.Errorf("restore %s: %w", t.m.Name, ctx.Err()), p.Kill())
		}
		if err := p.Err(); err != nil {
			lines := strings.Split(strings.TrimSpace(said.String()), "\n")
			return fmt.Errorf("restore %s: %w: %s", t.m.Name, err, lines[len(lines)-1])
		}
		t.healed(fmt.Sprintf("it has what the snapshot had, up to revision %d", s.revision))
		return nil
	}, nil
}
