package kibishii

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// otherPassHint suggests another pass or block size, if no file passed verification. Otherwise it returns "":
// files that are older than others are damage. hasSnapshot says whether the command has the flag --snapshot.
func otherPassHint(hasSnapshot bool, results ...kibishii.Result) string {
	var held *kibishii.PassRange
	var files, others int64
	var damage []kibishii.Damage
	for _, r := range results {
		if r.VerifiedFiles > 0 || !r.Completed || r.Error != "" {
			return ""
		}
		files = files + r.MissingFiles + r.CorruptedFiles
		others = others + r.OtherPassFiles
		held = held.Union(r.OtherPasses)
		damage = append(damage, r.Damage...)
	}
	which := "all files"
	if others < files {
		which = fmt.Sprintf("%d of %d files", others, files)
	}
	switch {
	case held == nil && slices.ContainsFunc(damage, kibishii.Damage.FailsFirstHash):
		return "no file is intact; check that --block-size and --pass are those of the generate"
	case held == nil:
		return ""
	case held.Oldest == held.Newest:
		return fmt.Sprintf("%s hold pass %d; give --pass %[2]d if that is expected", which, held.Newest)
	case held.Oldest == held.Newest-1 && hasSnapshot:
		return fmt.Sprintf("%s hold passes %d and %d; give --snapshot if that is expected",
			which, held.Oldest, held.Newest)
	}
	return fmt.Sprintf("%s hold passes %d to %d", which, held.Oldest, held.Newest)
}

// holdsOnlyOtherPass reports whether the tree is exactly that of one other pass.
func holdsOnlyOtherPass(r kibishii.Result) bool {
	onePass := r.OtherPasses != nil && r.OtherPasses.Oldest == r.OtherPasses.Newest
	return onePass && r.VerifiedFiles == 0 && r.OtherPassFiles == int64(len(r.Damage))+r.MoreDamage
}
