package compare

import (
	"fmt"

	"github.com/reckon-bench/reckon/results"
)

// rereadFlags has the flags whose files releases read differently, each with the flag that shows the reading.
var rereadFlags = []struct{ file, reading string }{
	{"link-distribution", "link-distribution"},
	{"fault-distribution", "fault-distribution"},
	{"etcd-config", "number-nodes"},
}

// Reread says which unchanged file or flag gives run b other links or another number of nodes than run a, because
// another version of reckon has read it. It returns "" if there is none. Both must come from Load.
func Reread(a, b Run) string {
	if results.ProgramVersion(a.plan.Versions) == results.ProgramVersion(b.plan.Versions) {
		return ""
	}
	if sharesFormerRate(a.Conditions().Setup, b.Conditions().Setup) {
		return "the hosts of two regions now share the rate between them"
	}
	then := axesOf(*a.plan)
	now := axesOf(*b.plan)
	for _, flag := range rereadFlags {
		isSameFile := a.fileHash(flag.file) != "" && a.fileHash(flag.file) == b.fileHash(flag.file)
		if isSameFile && then["--"+flag.reading] != now["--"+flag.reading] && b.takesFromFile(flag.file, flag.reading) {
			return fmt.Sprintf("reckon's reading of %s has changed", b.plan.Origin.Files[flag.file].Name)
		}
	}
	return ""
}

// sharesFormerRate reports whether a rate that each path may have had then is now one queue between regions.
func sharesFormerRate(then, now results.Setup) bool {
	return now.SharedRate && !then.SharedRate && then.LossOrRateLimit
}

// takesFromFile reports whether the file that fileFlag names has set the flag, and not the command line.
func (r Run) takesFromFile(fileFlag, flag string) bool {
	if !r.hasConfig(fileFlag) {
		return fileFlag == flag
	}
	_, isImported := r.file.FlagsBefore[flag]
	return isImported
}
