package plan

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

// Prepare finds or builds the system's program, and records its exact name in the plan. It is called before anything is
// started, and its error is for the user. It writes a line to progress if it takes long.
func (p *Parts) Prepare(ctx context.Context, progress io.Writer) error {
	found, err := prepareSystem(ctx, p.System, progress)
	if err != nil {
		return fmt.Errorf("system %s: %w", p.Args.System, err)
	}
	if found != nil {
		p.Args.System = found.Arg
	}
	if p.Next != nil {
		next, err := prepareSystem(ctx, p.Next, progress)
		if err != nil {
			return fmt.Errorf("fault %s: %w", p.Args.Fault, err)
		}
		if err := p.checkVersionSwitch(); err != nil {
			return err
		}
		if found == nil {
			found = &reckon.Prepared{Arg: p.Args.System}
		}
		found.Next = next
	}
	if f := p.workloadPreparer(); f != nil {
		front, err := f.Prepare(ctx, progress)
		if err != nil {
			return fmt.Errorf("workload %s: %w", p.Args.Workload, err)
		}
		if front != nil {
			found = cmp.Or(found, &reckon.Prepared{Arg: p.Args.System})
			found.Front = front
		}
	}
	p.Use(found)
	return p.PrepareData(ctx)
}

// workloadPreparer returns the workload whose own processes need programs that are found or built first, or nil.
func (p *Parts) workloadPreparer() reckon.Preparer {
	for _, w := range p.Launchers() {
		if preparer, ok := w.Value.(reckon.Preparer); ok {
			return preparer
		}
	}
	return nil
}

// PrepareData checks the data with which the members start, and records it in the plan. It is part of Prepare.
func (p *Parts) PrepareData(ctx context.Context) error {
	system := p.Prefiller()
	if system == nil {
		return nil
	}
	data, err := system.Dataset(ctx)
	if err != nil || data == nil {
		return err
	}
	found := cmp.Or(p.Prepared, &reckon.Prepared{Arg: p.Args.System})
	found.Data = data
	p.Use(found)
	return nil
}

// checkVersionSwitch returns an error if members cannot restart as the version to which a fault switches them.
func (p *Parts) checkVersionSwitch() error {
	s, administered := p.System.(admin.System)
	if !administered {
		return nil
	}
	for _, f := range p.Faults {
		if u := reckon.FaultInfoOf(f.Value).Upgrade; u != nil {
			if err := s.CanBecome(p.Next, u.Lowers); err != nil {
				return fmt.Errorf("fault %s: %w", f.Name, err)
			}
		}
	}
	return nil
}

// prepareSystem finds or builds the system's program. It returns nil if the system needs none.
func prepareSystem(ctx context.Context, s reckon.System, progress io.Writer) (*reckon.Prepared, error) {
	if system := reckon.AbilitiesOf(s).Preparer; system != nil {
		return system.Prepare(ctx, progress)
	}
	return nil, nil
}

// Use makes the plan run the prepared programs, which another process may have prepared. It does nothing for nil.
func (p *Parts) Use(found *reckon.Prepared) {
	if found == nil {
		return
	}
	p.Prepared = found
	if system := p.Abilities().Preparer; system != nil {
		system.Use(*found)
	}
	if system := reckon.AbilitiesOf(p.Next).Preparer; system != nil && found.Next != nil {
		system.Use(*found.Next)
	}
	if front := p.workloadPreparer(); front != nil && found.Front != nil {
		front.Use(*found.Front)
	}
}
