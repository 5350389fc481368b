package runner

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// prefill gives every member the plan's dataset, before any of them starts.
func (r *run) prefill(ctx context.Context) (err error) {
	d := r.plan.Dataset()
	system := r.plan.Prefiller()
	if d == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, r.plan.Bounds.Ready+plan.WorkBound)
	defer cancel()
	dir, err := r.journal.Scratch("dataset")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	file := filepath.Join(dir, "db")
	var written, restored atomic.Int64
	defer r.journal.Report(func() string {
		return fmt.Sprintf("database: %s of %s written, %d of %d members restored",
			human.Size(float64(written.Load())), human.Size(float64(d.Bytes)), restored.Load(), len(r.plan.Members))
	})()
	if err := system.WriteDataset(ctx, file, func(bytes int64) { written.Store(min(bytes, d.Bytes)) }); err != nil {
		return fmt.Errorf("write the members' database: %w", err)
	}
	written.Store(d.Bytes)
	if r.dataset, err = system.IndexDataset(ctx, file); err != nil {
		return fmt.Errorf("read the members' database: %w", err)
	}
	var g errgroup.Group
	for _, m := range r.plan.Members {
		g.Go(func() error {
			if err := r.administrator.Execute(ctx, m.Name, system.Prefill(file, m, r.plan.Members)); err != nil {
				return fmt.Errorf("restore the database of %s: %w", m.Name, err)
			}
			restored.Add(1)
			return nil
		})
	}
	return g.Wait()
}

// compareDataset records how each of the members differs from the dataset that it started with.
func (r *run) compareDataset(ctx context.Context, members []reckon.Member) {
	if r.dataset == nil {
		return
	}
	defer r.journal.Report(func() string { return "collect: reading the initial data" })()
	var reads sync.WaitGroup
	for _, m := range members {
		reads.Go(func() {
			d, err := r.dataset.Compare(ctx, m, r.dial(m.Name))
			r.journal.Event(history.NewInitialData(m.Name, d, err))
		})
	}
	reads.Wait()
}
