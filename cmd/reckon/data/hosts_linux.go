package data

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"

	"github.com/reckon-bench/reckon/workloads/data/config"
	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/disk"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// expectedTrees returns the file systems to verify in dir, with their labels, and notes the hosts that are lost.
// Without labels, it derives them from the configuration and --generation.
func (v *verification) expectedTrees(ctx context.Context, dir string) ([]treeDir, []disk.Label, error) {
	found, labelErr := v.source.findLabels(dir)
	if !v.source.isSet() {
		if errors.Is(labelErr, os.ErrNotExist) {
			labelErr = fmt.Errorf("%w; without one, give --generation, and its --config or flags", labelErr)
		}
		if labelErr != nil {
			return nil, nil, labelErr
		}
		return v.labelledTrees(found)
	}
	configured, err := v.source.configuredDirs(dir)
	if err != nil {
		return nil, nil, err
	}
	lacksLabel := labelErr != nil || slices.ContainsFunc(found, func(d labelledDir) bool { return d.err != nil })
	if lacksLabel && v.flagChanged("generation") {
		return v.configuredTrees(ctx, dir, configured)
	}
	if labelErr != nil {
		return nil, nil, fmt.Errorf("verify %s: it has no label, so its generation is unknown; give --generation", dir)
	}
	places, labels, err := v.labelledTrees(found)
	if err != nil {
		return nil, nil, err
	}
	return places, labels, checkPlacement(places, configured, v.lost)
}

// configuredTrees returns the configured file systems with the labels that they would have.
func (v *verification) configuredTrees(
	ctx context.Context, dir string, configured []treeDir,
) (places []treeDir, labels []disk.Label, err error) {
	for _, p := range configured {
		if _, err := os.Stat(p.dir); err != nil && len(configured) == 1 {
			p.dir = dir // a copy of a single file system need not be in a host directory
		}
		if p.Spec, err = p.detectSpec(ctx, v.generation); err != nil {
			return nil, nil, fmt.Errorf("verify %s: %w", p.dir, err)
		}
		places = append(places, p)
		labels = append(labels, disk.Label{
			Spec: p.Spec, Generation: v.generation, Writing: -1, Owners: !v.options.NoOwners, Xattrs: true,
			Holes: true,
		})
	}
	return places, labels, nil
}

// labelledTrees returns the trees that can be verified by their labels, and notes the other hosts as lost.
func (v *verification) labelledTrees(found []labelledDir) (places []treeDir, labels []disk.Label, err error) {
	hosts := 0
	for _, d := range found {
		hosts = max(hosts, d.label.Hosts)
		switch {
		case d.label.Format > stream.Version, errors.Is(d.err, os.ErrPermission): // the label may be intact
			return nil, nil, d.err
		case d.err != nil && v.snapshotOf != "":
			return nil, nil, d.err
		case d.err != nil:
			v.lost[d.Name] = fmt.Sprintf("its label is damaged (%v); "+
				"to verify its files, give --generation, and its --config or flags", d.err)
		case d.isMisplaced(v.source.host) && !v.source.isSet() && v.snapshotOf == "":
			// With those flags, checkPlacement or the snapshot's origin decides which tree is expected.
			v.lost[d.Name] = "it holds the tree of " + damage.Printable(d.label.Host) + " in place of its own"
		default:
			places = append(places, d.treeDir)
			labels = append(labels, d.label)
		}
	}
	if v.source.host == "" && found[0].Name != "." {
		v.noteMissingHosts(places, hosts)
	}
	return places, labels, nil
}

var hostName = regexp.MustCompile(`^host[1-9][0-9]*$`)

// isMisplaced reports whether the directory is that of one host, and its label names another. selected is the
// value of --host, which also names a single tree.
func (d labelledDir) isMisplaced(selected string) bool {
	name := cmp.Or(selected, d.Name)
	return hostName.MatchString(name) && d.label.Host != "" && d.label.Host != name
}

// noteMissingHosts notes which of so many hosts have no tree of their own. If two have the same tree, their labels
// name no host, and the first one counts.
func (v *verification) noteMissingHosts(present []treeDir, hosts int) {
	hasTree := map[string]bool{}
	seen := map[tree.Spec]bool{}
	for _, p := range present {
		hasTree[p.Name] = !seen[p.Spec]
		seen[p.Spec] = true
	}
	for i := range min(hosts, config.MaxHosts) {
		name := fmt.Sprint("host", i+1)
		if !hasTree[name] && v.lost[name] == "" {
			v.lost[name] = "its tree or its label is lost, or another host has the same tree; " +
				"give --host to verify a partial restore"
		}
	}
}

// checkPlacement returns an error unless each configured file system is in its own directory, or known to be lost. This
// detects a volume that was never generated, or was attached in place of another.
func checkPlacement(present, configured []treeDir, lost map[string]string) error {
	names := map[tree.Spec]string{}
	for _, s := range configured {
		names[s.Spec] = s.Name
		names[s.FormerSpec()] = s.Name
	}
	found := map[string]bool{}
	for _, p := range present {
		found[p.Name] = true
		switch name := names[p.Spec]; {
		case name == "":
			return fmt.Errorf("verify %s: holds a tree of another configuration (seed %d, %d files, %d bytes)",
				p.dir, p.Spec.Seed, p.Spec.Files, p.Spec.Size)
		case p.Name != "." && p.Name != name:
			return fmt.Errorf("verify %s: holds the tree of %s", p.dir, name)
		}
	}
	for _, s := range configured {
		if !found["."] && !found[s.Name] && lost[s.Name] == "" {
			return fmt.Errorf("verify %s: the configuration expects a tree here, but there is none", s.dir)
		}
	}
	return nil
}

// newestGeneration returns the generation that all hosts should have. A host that is behind may be an old copy.
func newestGeneration(places []treeDir, labels []disk.Label) (newest int, err error) {
	for i, l := range labels {
		if l.Writing >= 0 {
			return 0, fmt.Errorf("verify %s: generation %d is incomplete; "+
				"finish it with the command that began it, or give --generation, "+
				"or --snapshot-of if this is a snapshot", places[i].dir, l.Writing)
		}
		newest = max(newest, l.Generation)
	}
	return newest, nil
}
