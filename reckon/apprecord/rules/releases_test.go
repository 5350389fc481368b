package rules

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

func (w *world) deleteKey(host string, lease int64) {
	l := w.leases[lease]
	w.add(host, apprecord.Entry{Kind: apprecord.Released, Range: apprecord.Range{Key: l.Keys[0]}})
	l.Keys = nil
	w.leases[lease] = l
}

func (w *world) revokeOwn(host string, lease int64) {
	w.add(host, apprecord.Entry{Kind: apprecord.Released, Lease: lease})
	delete(w.leases, lease)
}

func TestWhatIsReleasedBeforeTheFirstFaultIsNotExpectedBack(t *testing.T) {
	const keys, watches = apprecord.Registrations, apprecord.Watches
	fault := func(w *world) { w.tell(apprecord.Input{Kind: apprecord.BaselineNoted}) }
	noFault := func(w *world) { w.tell(apprecord.Input{Kind: apprecord.BaselineNoted, NoFault: true}) }
	deleteKey := func(w *world) { w.deleteKey("c1", 2) }
	revoke := func(w *world) { w.revokeOwn("c1", 2) }
	expire := func(w *world) { w.revoke(2) }
	lockAgain := func(w *world) { w.register("c1", 2, "lock/schema") }
	cancel := func(w *world) { w.cancel("c1", 2, "") }
	watchAgain := func(w *world) { w.watch("c1", 2, prefix("jobs/")) }
	compact := func(w *world) { w.cancel("c1", 2, "required revision has been compacted") }
	watchTwice := func(w *world) { w.watch("c1", 9, prefix("jobs/")) }
	cancelSecond := func(w *world) { w.cancel("c1", 9, "") }
	wait := func(w *world) { w.wait(5) }
	restart := func(w *world) {
		w.exit("c1")
		w.register("c1", 3, "svc/1")
		w.watch("c1", 3, config)
	}
	type steps []func(*world)
	for name, tc := range map[string]struct {
		steps steps
		rule  apprecord.Rule
		want  string
	}{
		"deleted":                    {steps{noFault, deleteKey}, keys, "kept"},
		"revoked":                    {steps{noFault, revoke}, keys, "kept"},
		"revoked, and traced late":   {steps{noFault, expire, revoke}, keys, "kept"},
		"deleted just before":        {steps{deleteKey, fault}, keys, "kept"},
		"deleted after":              {steps{fault, deleteKey}, keys, "broken: c1 did not re-register lock/schema"},
		"revoked after a late fault": {steps{noFault, fault, revoke}, keys, "broken"},
		"expired":                    {steps{noFault, expire}, keys, "broken"},
		"taken again, and expired":   {steps{noFault, revoke, wait, lockAgain, wait, expire}, keys, "broken"},
		"revoked at an exit":         {steps{noFault, revoke, restart}, keys, "broken"},
		"revoked long before one":    {steps{noFault, revoke, wait, restart}, keys, "kept"},
		"another key expired": {
			steps{noFault, revoke, func(w *world) { w.revoke(1) }}, keys, "broken: c1 did not re-register svc/1",
		},
		"cancelled":               {steps{noFault, cancel}, watches, "kept"},
		"cancelled just before":   {steps{cancel, fault}, watches, "kept"},
		"cancelled after":         {steps{fault, cancel}, watches, "broken: c1 stopped watching jobs/"},
		"cancelled by etcd":       {steps{noFault, compact}, watches, "broken"},
		"opened again, then lost": {steps{cancel, watchAgain, fault, cancel}, watches, "broken"},
		"closed at an exit":       {steps{noFault, cancel, restart}, watches, "broken"},
		"one of two, then both":   {steps{watchTwice, wait, cancel, fault, cancelSecond}, watches, "broken"},
	} {
		w := startWorld(apprecord.Config{}, func(w *world) {
			lockAgain(w)
			watchAgain(w)
		})
		w.wait(10)
		w.tell(apprecord.Input{Kind: apprecord.LoadBegan})
		for _, step := range tc.steps {
			step(w)
		}
		wait(w)
		if got := w.judge(t, tc.rule, nil); !strings.HasPrefix(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
		if missing := w.usage().MissingKeys; tc.want == "kept" && missing > 0 {
			t.Errorf("%s: got %d missing keys, want none", name, missing)
		}
	}
}
