package resultstest

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// parts returns the names of the clients, the members that they use, or the regions.
func (rc *recount) parts(kind string) (names []string) {
	switch kind {
	case "client":
		return rc.info.Clients
	case "member":
		return rc.info.Used
	}
	for _, client := range rc.info.Clients {
		if r := rc.info.Regions[client]; r != "" && !slices.Contains(names, r) {
			names = append(names, r)
		}
	}
	return names
}

func everything(*history.Op) bool { return true }

func acknowledgedWrite(o *history.Op) bool {
	return o.Kind == history.Write && o.Outcome == history.OK
}

// countUnloggedWrites counts acknowledged writes of which the store's own account has nothing: by their value or, where they
// have none or several, by their revision.
func (rc *recount) countUnloggedWrites() (n int) {
	there := map[string]bool{}
	at := map[int64]bool{0: true} // what changed nothing is at revision 0
	for _, x := range rc.h.Changes {
		there[x.Key+" "+x.Value] = true
		at[x.Revision] = true
	}
	for i := range rc.h.Ops {
		o := &rc.h.Ops[i]
		has := there[o.Key+" "+history.Abridge(o.Value)]
		if o.Txn != nil || o.Delete || o.Verb != history.Data {
			has = at[o.Revision]
		}
		if acknowledgedWrite(o) && o.Stage != history.Probing && !has {
			n++
		}
	}
	return n
}
