package data

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/show"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// unverifiedNote ends a tree's last line. The root is often a mount point, so no generation sets its attributes.
const unverifiedNote = "directories' times, added extended attributes, " +
	"and the root directory's owner, mode and times were not verified"

// acceptingFlags has a hint for each kind of damage that a flag can accept.
var acceptingFlags = map[damage.Kind]string{
	damage.Extra: "; --allow-extra accepts names that no generation has",
	damage.Hole:  "; --no-holes accepts filled holes",
	damage.Owner: "; --no-owners accepts other owners",
	damage.Xattr: "; --no-xattrs accepts wrong extended attributes",
}

// printReport prints the report of one file system, or adds it to heldText. It collects the findings for --plot.
func (v *verification) printReport(out io.Writer, p treeDir, r *damage.Report, view *tree.View, begin time.Time) error {
	v.damaged = append(v.damaged, show.DamagedFiles(p.Name, r, view)...)
	hints := ""
	for _, kind := range slices.Sorted(maps.Keys(r.Kinds)) {
		v.kinds[kind] += r.Kinds[kind]
		hints += acceptingFlags[kind]
	}
	if v.json {
		return printJSON(out, p.dir, r)
	}
	if !r.OK() {
		out = &v.heldText[r.Damage[0].Kind.Severity()]
	}
	result, t := show.Damage(out, p.Name, r), view.Totals()
	if !r.OK() && r.Damage[0].Kind.Severity() < damage.WrongContent {
		fmt.Fprintf(out, "%s: all content is right%s\n", p.dir, hints)
	}
	fmt.Fprintf(out, "%s: generation %d: %s: %d of %d names and %d of %d directories are right; %s; %s\n",
		p.dir, r.Generation, result, r.Files, t.Files, r.Directories, t.Directories,
		show.Took(begin, r.Bytes), unverifiedNote)
	return nil
}

// printLost prints the report of a host that has no tree.
func (v *verification) printLost(out io.Writer, dir string, generation int) error {
	const what = "its tree or its label is lost; give --host to verify a partial restore"
	v.kinds[damage.Missing]++
	if v.json {
		r := &damage.Report{Generation: generation, Skipped: []string{}}
		r.Add(damage.Damage{Path: ".", Kind: damage.Missing, What: what})
		return printJSON(out, dir, r)
	}
	fmt.Fprintf(out, "%s: missing: DAMAGED: %s\n", dir, what)
	return nil
}

func printJSON(out io.Writer, dir string, r *damage.Report) error {
	return json.NewEncoder(out).Encode(struct {
		Directory string `json:"directory"`
		OK        bool   `json:"ok"`
		*damage.Report
	}{dir, r.OK(), r})
}
