package fleet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// work does a node's part of the operation on its tree.
func (a *activeWorker) work(ctx context.Context, o *operation, options kibishii.Options) (kibishii.Result, error) {
	options.Cached = o.Cached
	options.Snapshot = o.Snapshot
	switch o.Cmd {
	case cmdFreeze:
		return emptyResult(), kibishii.Sync(o.node.root)
	case kibishii.CmdVerify:
		return a.verify(ctx, o, options)
	}
	found, err := a.recheck(ctx, o)
	if err == nil {
		err = o.recordFleet(ctx)
	}
	result := emptyResult()
	if err == nil {
		result, err = a.Content(ctx, o.Cmd, o.node.root, o.Spec, options)
	}
	if err == nil {
		o.node.generatedIn = o.session.lease
	}
	result.Recheck = found
	return result, err
}

// emptyResult returns the result of an operation that ended without touching a file.
func emptyResult() kibishii.Result {
	return kibishii.Result{Completed: true}
}

// recheck verifies the tree of a node that was restarted, lost its lease or missed a pass. Otherwise the generate would
// overwrite whatever the node lost meanwhile. Damage is an error too, so the tree stays until the caller knows of it.
// found is nil if there was nothing to verify.
func (a *activeWorker) recheck(ctx context.Context, o *operation) (found *kibishii.VerifyCounts, err error) {
	held, known := o.Trees[o.node.name]
	if o.After != "" {
		held = kibishii.PassRange{Oldest: o.Spec.Pass - 1, Newest: o.Spec.Pass - 1}
		known = true
	}
	upToDate := held.Oldest == o.Spec.Pass-1 && o.node.generatedIn == o.session.lease
	if !known || upToDate {
		return nil, nil
	}
	if o.After != "" {
		if added, err := o.isAddedNode(ctx); added || err != nil {
			return nil, err
		}
	}
	spec := o.Spec
	options := o.node.options
	spec.Pass = held.Oldest
	options.Snapshot = held.Newest > held.Oldest
	r, err := a.Content(ctx, kibishii.CmdVerify, o.node.root, spec, options)
	a.Log.Info("verified its tree before writing", "completed", held.Oldest, "found", r.Passes)
	if err == nil && r.Damaged() {
		err = errors.New("it is damaged")
	}
	if err != nil {
		err = fmt.Errorf("verify pass %d before overwriting it: %w", spec.Pass, err)
	}
	return &r.VerifyCounts, err
}

// isAddedNode reports whether the node has joined since the operation o.After, and all nodes of that one are still
// there. If one is missing, this node may have its volume under a new name. The result is false if etcd has lost that
// operation.
func (o *operation) isAddedNode(ctx context.Context) (bool, error) {
	resp, err := o.store.get(ctx, opsPrefix+o.After)
	if err != nil || len(resp.Kvs) == 0 {
		return false, err
	}
	var previous Standing
	if json.Unmarshal(resp.Kvs[0].Value, &previous) != nil || previous.Status != Success {
		return false, nil
	}
	earlier := splitNames(previous.NodesSuccessful)
	if slices.Contains(earlier, o.node.name) {
		return false, nil
	}
	present, err := o.startingNodes(ctx)
	return err == nil && len(without(earlier, present)) == 0, err
}

// verify verifies the tree, and compares the fleet that it records with the operation's nodes.
func (a *activeWorker) verify(ctx context.Context, o *operation, options kibishii.Options) (kibishii.Result, error) {
	if held, known := o.Trees[o.node.name]; o.Trees != nil && (!known || held.Oldest != o.Spec.Pass) {
		return emptyResult(), fmt.Errorf("it is behind: it did not complete pass %d", o.Spec.Pass)
	}
	r := emptyResult()
	err := error(nil)
	if !o.RollCall {
		r, err = a.Content(ctx, o.Cmd, o.node.root, o.Spec, options)
	}
	if err == nil {
		r.AbsentNodes, err = o.absentNodes(ctx)
	}
	return r, err
}

// maxAbsentNodes limits how many absent nodes a result names. Only the first recorded node that is present names all.
const maxAbsentNodes = 100

// absentNodes returns the nodes that the tree records, and that take no part in the operation.
func (o *operation) absentNodes(ctx context.Context) ([]string, error) {
	recorded, err := kibishii.ReadFleet(o.node.root)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", kibishii.FleetFile, err)
	}
	if recorded == nil || rosterDigest(recorded) == o.rosterDigest {
		return nil, nil
	}
	present, err := o.startingNodes(ctx)
	if err != nil {
		return nil, err
	}
	absent := without(recorded, present)
	if slices.Index(without(recorded, absent), o.node.name) > 0 {
		absent = absent[:min(len(absent), maxAbsentNodes)]
	}
	return absent, nil
}

// without returns the names that are not among the sorted others.
func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		_, found := slices.BinarySearch(others, name)
		return found
	})
}

// recordFleet writes the operation's nodes into the tree. If the command does not ask for that, it removes an earlier
// record, which may not be true of this pass.
func (o *operation) recordFleet(ctx context.Context) (err error) {
	var nodes []string
	if o.RecordFleet {
		recorded, _ := kibishii.ReadFleet(o.node.root) // WriteFleet decides about a file that cannot be read
		if rosterDigest(recorded) == o.rosterDigest {
			return nil
		}
		if nodes, err = o.startingNodes(ctx); err != nil {
			return err
		}
	}
	return kibishii.WriteFleet(o.node.root, nodes)
}
