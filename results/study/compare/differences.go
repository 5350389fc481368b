package compare

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

// Differences lists how the setup of run b differs from that of run a: programs, files, flags and the machine. Both
// must come from Load.
func Differences(a, b Run) (all []string) {
	const maxValue = 80
	show := func(value string) string {
		return human.Line(cmp.Or(conditions.WithTypedTimelines(value), "none"), maxValue)
	}
	x := a.setup()
	y := b.setup()
	aliases := aliasesOf(b, a)
	for _, name := range slices.Sorted(maps.Keys(y)) {
		before, known := x[name]
		flag := strings.TrimPrefix(name, "--")
		fileA := a.plan.Origin.Files[flag]
		fileB := b.plan.Origin.Files[flag]
		hashA := a.fileHash(flag)
		hashB := b.fileHash(flag)
		editedFile := fileA.Name == fileB.Name && hashA != "" && hashB != "" && hashA != hashB
		if a.hasConfig(flag) && b.hasConfig(flag) && (hashA == "" || hashB == "") {
			editedFile = a.config().Differs(b.config())
		}
		shown := aliases.asTyped(name)
		switch {
		case fileA.Name != "" && fileB.Name != "" && fileA.Name != fileB.Name:
			all = append(all, fmt.Sprintf("%s: %s, now %s", shown, fileA.Name, fileB.Name))
		case !known || (before == y[name] && !editedFile):
		case fileB.Name != "" && hashB != "" && hashA == hashB:
			all = append(all, fmt.Sprintf("reckon's reading of %s (%s)", fileB.Name, shown))
		case fileB.Name != "":
			all = append(all, fmt.Sprintf("the content of %s (%s)", fileB.Name, shown))
		default:
			all = append(all, fmt.Sprintf("%s: %s, now %s", shown, show(before), show(y[name])))
		}
	}
	return all
}

// setup returns everything but the seed that can explain a difference, by name.
func (r Run) setup() map[string]string {
	all := axesOf(*r.plan)
	maps.Copy(all, r.Where)
	all["--"+link.CongestionFlag] = r.CongestionControl() // earlier releases left it to the machine
	delete(all, "machine's name")                         // CI services have a new one for each job
	if p := r.plan.Prepared; p != nil {
		all["the binary's SHA-256"] = fmt.Sprintf("%.12s", p.SHA256)
		if p.Data != nil {
			all["the snapshot's SHA-256"] = fmt.Sprintf("%.12s", p.Data.SHA256)
		}
	}
	return all
}
