package model

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	api "github.com/reckon-bench/reckon/reckon/etcdapi"
	"github.com/reckon-bench/reckon/reckon/history"
)

const (
	all          = `key:"api/a" range_end:"api/m"`
	wrongReason  = "for a wrong reason"
	mustRefuse   = "that it must refuse"
	withoutCause = "no request and no end of a lease explains"
)

func deleted(key string, revision int64) history.Change {
	return history.Change{Revision: revision, Key: key, Deleted: true}
}

// secondPut is the change of a put of key a with the value 3, at revision 4.
var secondPut = history.Change{Revision: 4, Created: 2, Version: 2, Key: "api/a", Value: "3"}

func (r *run) read(request, response string) *api.Exchange {
	return r.answered(api.MethodRange, request, response)
}

func (r *run) putAgain() *api.Exchange {
	r.stored(secondPut)
	return r.answered(api.MethodPut, `key:"api/a" value:"3"`, `header{revision:4}`)
}

func TestAViolationShowsTheRequestTheAnswersAndTheField(t *testing.T) {
	r := newRun(t)
	r.read(all+` limit:1`, `header{revision:3} count:2 kvs`+keyA)
	got, _ := Check(r.input())
	const want = `n1 answered a Range with a wrong more: it is false, and must be true. ` +
		`Request "test 1" of c1: {key:"api/a" range_end:"api/m" limit:1}. ` +
		`Answer: {header:{revision:3} kvs:` + keyA + ` count:2}. ` +
		`Expected: {header:{revision:3} kvs:` + keyA + ` more:true count:2}`
	if got.Detail != want {
		t.Errorf("got  %s\nwant %s", got.Detail, want)
	}
}

func TestReadsAndWrites(t *testing.T) {
	runScenarios(t, []scenario{
		{"either tie at the limit", "", func(r *run) {
			for _, key := range []string{keyA, keyB} {
				r.read(all+` limit:1 sort_target:VERSION sort_order:ASCEND`,
					`header{revision:3} count:2 more:true kvs`+key)
			}
		}},
		{"cut before the sort", "wrong kvs[0].key", func(r *run) {
			r.read(all+` limit:1 sort_target:MOD sort_order:DESCEND`, `header{revision:3} count:2 more:true kvs`+keyA)
		}},
		{"no cluster ID", "header.cluster_id", func(r *run) { api.HeaderOf(r.putAgain().Response).ClusterId = 0 }},
		{"no member ID", "header.member_id", func(r *run) { api.HeaderOf(r.putAgain().Response).MemberId = 0 }},
		{"stale serializable read", "", func(r *run) { r.read(all+` serializable:true`, `header{revision:1}`) }},
		{"stale transaction without branches", "", func(r *run) {
			r.answered(api.MethodTxn, ``, `header{revision:1} succeeded:true`)
		}},
		{"stale read", "stale state", func(r *run) { r.read(all, `header{revision:1}`) }},
		{"old read beside the write", "", func(r *run) { r.read(all, `header{revision:1}`).Call = 0 }},
		{"read before its write was sent", "stale state", func(r *run) {
			r.read(`key:"api/c"`, `header{revision:4}`)
			r.putAgain()
		}},
		{"revision beyond the history", "the history's end", func(r *run) {
			r.read(`key:"api/c"`, `header{revision:4}`)
		}},
		{"lost write", "history does not have", func(r *run) {
			r.answered(api.MethodPut, `key:"api/a" value:"3"`, `header{revision:4}`)
			r.stored(history.Change{Revision: 4, Key: "other"})
		}},
		{"lease dropped from the stored key", "events[0].kv.lease is 0", func(r *run) {
			r.answered(api.MethodPut, `key:"api/a" value:"3" lease:7`, `header{revision:4}`)
			r.stored(secondPut)
		}},
		{"two writes share a revision", "no other write has", func(r *run) {
			call := r.answered(api.MethodDeleteRange, `key:"api/a"`, `header{revision:4} deleted:1`).Call
			r.answered(api.MethodDeleteRange, `key:"api/a"`, `header{revision:4} deleted:1`).Call = call
			r.stored(deleted("api/a", 4))
		}},
		{"nested condition sees an earlier put", "wrong responses[1].response_txn.succeeded", func(r *run) {
			r.answered(api.MethodTxn, `success{request_put{key:"api/a" value:"3"}}
				success{request_txn{compare{key:"api/a" target:VALUE value:"3"}}}`,
				`header{revision:4} succeeded:true responses{response_put{header{revision:4}}}
				responses{response_txn{header{} succeeded:true}}`)
			r.stored(secondPut)
		}},
	})
}

func TestRefusals(t *testing.T) {
	const keepValue, old = `key:"api/a" ignore_value:true`, `key:"api/b" revision:2`
	runScenarios(t, []scenario{
		{"malformed", "", func(r *run) { r.refused(api.MethodPut, ``, api.EmptyKey) }},
		{"malformed and accepted", mustRefuse, func(r *run) { r.read(``, `header{revision:3}`) }},
		{"malformed with another error", wrongReason, func(r *run) { r.refused(api.MethodPut, ``, api.DuplicateKey) }},
		{"wrong code", wrongReason, func(r *run) { r.refused(api.MethodPut, ``, api.EmptyKey).Code++ }},
		{"one key in both branches", wrongReason, func(r *run) {
			r.refused(api.MethodTxn, `success{request_put{key:"api/a"}} failure{request_put{key:"api/a"}}`,
				api.DuplicateKey)
		}},
		{"accepted compaction", mustRefuse, func(r *run) {
			r.answered(api.MethodCompact, `revision:-1`, `header{revision:3}`)
		}},
		{"existing key not found", wrongReason, func(r *run) { r.refused(api.MethodPut, keepValue, api.KeyNotFound) }},
		{"key created during the call", "", func(r *run) {
			r.refused(api.MethodPut, keepValue, api.KeyNotFound).Call = 0
		}},
		{"key deleted after the call", wrongReason, func(r *run) {
			r.refused(api.MethodPut, keepValue, api.KeyNotFound)
			r.answered(api.MethodDeleteRange, `key:"api/a"`, `header{revision:4} deleted:1`)
			r.stored(deleted("api/a", 4))
		}},
		{"present called future", wrongReason, func(r *run) { r.refused(api.MethodRange, old, api.FutureRevision) }},
		{"future for a stale node", "", func(r *run) {
			r.refused(api.MethodRange, old+` serializable:true`, api.FutureRevision)
		}},
		{"future answered", mustRefuse, func(r *run) { r.read(`key:"api/c" revision:4`, `header{revision:3}`) }},
		{"compacted without a compaction", wrongReason, func(r *run) {
			r.refused(api.MethodRange, old, api.Compacted)
		}},
		{"compacted at the compaction", wrongReason, func(r *run) {
			r.event(history.NewCompacted("n1", 2, nil))
			r.refused(api.MethodRange, old, api.Compacted)
		}},
		{"compaction under way", "", func(r *run) {
			r.refused(api.MethodRange, old, api.Compacted)
			r.event(history.NewCompacted("n1", 3, nil))
		}},
		{"compacted and answered", mustRefuse, func(r *run) {
			r.event(history.NewCompacted("n1", 3, nil))
			r.read(old, `header{revision:3}`)
		}},
		{"unanswered compaction", "", func(r *run) {
			r.event(history.NewCompacted("n1", 3, errors.New("timeout")))
			r.read(old, `header{revision:3}`)
			r.refused(api.MethodRange, old, api.Compacted)
		}},
	})
}

func TestEveryChangeNeedsACause(t *testing.T) {
	const put = `key:"api/a" value:"3"`
	runScenarios(t, []scenario{
		{"no request", withoutCause, func(r *run) { r.stored(secondPut) }},
		{"a user's key", "", func(r *run) { r.changes = append(r.changes, secondPut) }},
		{"unanswered request", "", func(r *run) {
			r.unanswered(api.MethodPut, put)
			r.stored(secondPut)
		}},
		{"request that was never sent", withoutCause, func(r *run) {
			r.unanswered(api.MethodPut, put).Node = ""
			r.stored(secondPut)
		}},
		{"refused request", withoutCause, func(r *run) {
			r.refused(api.MethodPut, put+` lease:8`, api.LeaseNotFound)
			r.stored(secondPut)
		}},
		{"request after the change was seen", withoutCause, func(r *run) {
			r.read(`key:"api/c"`, `header{revision:4}`)
			r.unanswered(api.MethodPut, put)
			r.stored(secondPut)
		}},
		{"applied twice", withoutCause, func(r *run) {
			r.unanswered(api.MethodPut, put)
			r.stored(secondPut, history.Change{Revision: 5, Created: 2, Version: 3, Key: "api/a", Value: "3"})
		}},
		{"the first fitting request is needed later", "", func(r *run) {
			r.unanswered(api.MethodDeleteRange, `key:"api/b"`)
			r.unanswered(api.MethodTxn, `compare{key:"api/b" target:VERSION version:1}
				success{request_delete_range{key:"api/b"}} failure{request_delete_range{key:"api/a"}}`)
			r.read(`key:"api/c"`, `header{revision:5}`)
			r.stored(deleted("api/b", 4), deleted("api/a", 5))
		}},
		{"expiry", "", func(r *run) {
			r.now += 10 * time.Second
			r.read(`key:"api/b"`, `header{revision:4}`)
			r.stored(deleted("api/b", 4))
		}},
		{"early expiry", withoutCause, func(r *run) {
			r.now += 9 * time.Second
			r.read(`key:"api/b"`, `header{revision:4}`)
			r.stored(deleted("api/b", 4))
		}},
		{"revocation takes another key", withoutCause, func(r *run) {
			r.answered(api.MethodRevoke, `ID:7`, `header{revision:4}`)
			r.stored(deleted("api/a", 4), deleted("api/b", 4))
		}},
	})
}

func (r *run) revoke() {
	r.answered(api.MethodRevoke, `ID:7`, `header{revision:4}`)
	r.stored(deleted("api/b", 4))
}

func (r *run) timeToLive(response string) *api.Exchange {
	return r.answered(api.MethodTimeToLive, `ID:7 keys:true`, `header{revision:3} ID:7 `+response)
}

// elect adds an answer in a new term.
func (r *run) elect() { r.read(`key:"api/c"`, `header{revision:3 raft_term:5}`) }

func TestLeases(t *testing.T) {
	const withLease, alive = `key:"api/a" value:"3" lease:7`, `grantedTTL:10 keys:"api/b" `
	runScenarios(t, []scenario{
		{"after an election", "", func(r *run) { r.timeToLive(alive + `TTL:11`) }},
		{"too long", "wrong TTL", func(r *run) { r.timeToLive(alive + `TTL:12`) }},
		{"extended by a new leader", "", func(r *run) {
			r.elect()
			r.timeToLive(alive + `TTL:16`)
		}},
		{"extended too much", "wrong TTL", func(r *run) {
			r.elect()
			r.timeToLive(alive + `TTL:17`)
		}},
		{"extended, and the new term shows only later", "", func(r *run) {
			r.timeToLive(alive + `TTL:16`)
			r.elect()
		}},
		{"too long, and granted after the election", "wrong TTL", func(r *run) {
			r.elect()
			r.answered(api.MethodGrant, `ID:8 TTL:10`, `header{revision:3 raft_term:5} ID:8 TTL:10`)
			r.answered(api.MethodTimeToLive, `ID:8`, `header{revision:3 raft_term:5} ID:8 grantedTTL:10 TTL:12`)
		}},
		{"too short", "wrong TTL", func(r *run) { r.timeToLive(alive + `TTL:8`) }},
		{"key missing", "a list with api/b", func(r *run) { r.timeToLive(`grantedTTL:10 TTL:9`) }},
		{"key of no lease", "without this api/a", func(r *run) { r.timeToLive(alive + `keys:"api/a" TTL:9`) }},
		{"not found", "a lease that exists", func(r *run) { r.timeToLive(`TTL:-1`) }},
		{"not found by a node of unknown term", "", func(r *run) { r.timeToLive(`TTL:-1`).Node = "n2" }},
		{"not found by a deposed leader", "", func(r *run) {
			r.read(`key:"api/c"`, `header{revision:3 raft_term:5}`).Node = "n2"
			r.timeToLive(`TTL:-1`)
		}},
		{"found after its revocation", "does not exist", func(r *run) {
			r.revoke()
			r.timeToLive(`grantedTTL:10 TTL:9`)
		}},
		{"renewal denied", "a lease that exists", func(r *run) {
			r.answered(api.MethodKeepAlive, `ID:7`, `header{revision:3} ID:7`)
		}},
		{"renewal of no lease", "never granted", func(r *run) {
			r.answered(api.MethodKeepAlive, `ID:8`, `header{revision:3} ID:8 TTL:2`)
		}},
		{"put refused", wrongReason, func(r *run) { r.refused(api.MethodPut, withLease, api.LeaseNotFound) }},
		{"put refused after an unanswered revocation", "", func(r *run) {
			r.unanswered(api.MethodRevoke, `ID:7`)
			r.refused(api.MethodPut, withLease, api.LeaseNotFound)
		}},
		{"put after the revocation", mustRefuse, func(r *run) {
			r.revoke()
			r.answered(api.MethodPut, withLease, `header{revision:5}`)
			r.stored(history.Change{Revision: 5, Created: 2, Version: 2, Key: "api/a", Value: "3", Lease: 7})
		}},
		{"granted twice", mustRefuse, func(r *run) {
			r.answered(api.MethodGrant, `ID:7 TTL:10`, `header{revision:3} ID:7 TTL:10`)
		}},
		{"granted again after its end", "", func(r *run) {
			r.revoke()
			r.answered(api.MethodGrant, `ID:7 TTL:10`, `header{revision:4} ID:7 TTL:10`)
			r.refused(api.MethodGrant, `ID:7 TTL:10`, api.LeaseExists)
		}},
		{"a repeated expiry ends the next grant", "", func(r *run) {
			r.now += 10 * time.Second
			r.stored(deleted("api/b", 4))
			r.answered(api.MethodGrant, `ID:7 TTL:10`, `header{revision:4} ID:7 TTL:10`)
			r.refused(api.MethodRevoke, `ID:7`, api.LeaseNotFound)
		}},
		{"another ID granted", "wrong ID", func(r *run) {
			r.answered(api.MethodGrant, `ID:8 TTL:10`, `header{revision:3} ID:9 TTL:10`)
		}},
		{"new ID exists", wrongReason, func(r *run) { r.refused(api.MethodGrant, `ID:8 TTL:10`, api.LeaseExists) }},
		{"revocation leaves a key", "without the lease's key api/b", func(r *run) {
			r.answered(api.MethodRevoke, `ID:7`, `header{revision:3}`)
		}},
		{"stale list", "", func(r *run) { r.answered(api.MethodLeases, ``, `header{revision:3}`).Node = "n2" }},
		{"list of the granting node", "a list without 7", func(r *run) {
			r.answered(api.MethodLeases, ``, `header{revision:3}`)
		}},
		{"list of the revoking node", "a list with 7", func(r *run) {
			r.revoke()
			r.answered(api.MethodLeases, ``, `header{revision:4} leases{ID:7}`)
		}},
	})
}

func TestWatches(t *testing.T) {
	const (
		create   = `>create_request{` + all + ` start_revision:2 `
		created  = `header{revision:3} created:true`
		eventA   = `events{kv` + keyA + `}`
		eventB   = `events{kv` + keyB + `}`
		progress = `>progress_request{}`
		at3      = `header{revision:3} `
	)
	deleteBoth := func(r *run) {
		r.answered(api.MethodDeleteRange, all, `header{revision:4} deleted:2`)
		r.stored(deleted("api/a", 4), deleted("api/b", 4))
	}
	const (
		fromFour  = `>create_request{` + all + ` start_revision:4 `
		deletionA = `header{revision:4} events{type:DELETE kv{key:"api/a" mod_revision:4}}`
		deletionB = `header{revision:4} events{type:DELETE kv{key:"api/b" mod_revision:4}}`
	)
	runScenarios(t, []scenario{
		{"all events", "", func(r *run) {
			r.stream(create+`}`, created, at3+eventA+eventB, progress, at3+`watch_id:-1`)
		}},
		{"no member ID", "wrong header.member_id", func(r *run) {
			r.stream(create+`}`, created).Stream[1].Response.Header.MemberId = 0
		}},
		{"gap", "wrong events[0].kv.key", func(r *run) { r.stream(create+`}`, created, at3+eventB) }},
		{"repeat", "wrong events", func(r *run) { r.stream(create+`}`, created, at3+eventA, at3+eventA) }},
		{"early progress", "first the event", func(r *run) {
			r.stream(create+`}`, created, progress, at3+`watch_id:-1`)
		}},
		{"progress just before the start", "", func(r *run) {
			r.stream(fromFour+`}`, created, progress, at3+`watch_id:-1`)
		}},
		{"progress long before the start", "no revision below 4", func(r *run) {
			r.stream(`>create_request{key:"api/a" start_revision:5}`, created, progress, at3+`watch_id:-1`)
		}},
		{"unasked progress", "no progress notifications", func(r *run) { r.stream(create+`}`, created, at3) }},
		{"filter ignored", "wrong events", func(r *run) { r.stream(create+`filters:NOPUT}`, created, at3+eventA) }},
		{"event after the cancellation", "an open watch", func(r *run) {
			r.stream(create+`}`, created, `>cancel_request{}`, at3+`canceled:true`, at3+eventA)
		}},
		{"cancellation unanswered", "wrong watch_id", func(r *run) {
			r.stream(create+`}`, created, `>cancel_request{}`, `>create_request{key:"b" range_end:"a"}`,
				created+` canceled:true watch_id:-1 cancel_reason:"mvcc: watcher range is empty"`)
		}},
		{"duplicate ID accepted", "wrong watch_id", func(r *run) {
			r.stream(create+`watch_id:1}`, create+`watch_id:1}`, created+` watch_id:1`, created+` watch_id:1`)
		}},
		{"compacted", "", func(r *run) {
			r.event(history.NewCompacted("n1", 3, nil))
			r.stream(create+`}`, created, `header{} canceled:true compact_revision:3`)
		}},
		{"compacted at its start", "wrong compact_revision", func(r *run) {
			r.event(history.NewCompacted("n1", 2, nil))
			r.stream(create+`}`, created, `header{} canceled:true compact_revision:2`)
		}},
		{"fragments", "", func(r *run) {
			deleteBoth(r)
			r.stream(fromFour+`fragment:true}`, created, deletionA+` fragment:true`, deletionB)
		}},
		{"unasked fragments", "wrong fragment", func(r *run) {
			deleteBoth(r)
			r.stream(fromFour+`}`, created, deletionA+` fragment:true`, deletionB)
		}},
		{"split revision", "wrong events", func(r *run) {
			deleteBoth(r)
			r.stream(fromFour+`fragment:true}`, created, deletionA, deletionB)
		}},
		{"no previous value", "wrong events[0].prev_kv", func(r *run) {
			deleteBoth(r)
			r.stream(`>create_request{key:"api/a" start_revision:4 prev_kv:true}`, `header{revision:2} created:true`,
				deletionA)
		}},
		{"no previous value at a compaction", "", func(r *run) {
			deleteBoth(r)
			r.event(history.NewCompacted("n1", 4, nil))
			r.stream(`>create_request{key:"api/a" start_revision:4 prev_kv:true}`, `header{revision:2} created:true`,
				deletionA)
		}},
	})
}

func TestAStoreThatNeverReportsProgressIsUnknown(t *testing.T) {
	const (
		plain     = `>create_request{key:"api/a" start_revision:2}`
		notifying = `>create_request{key:"api/a" start_revision:2 progress_notify:true}`
		created   = `header{revision:3} created:true`
		canceled  = `header{revision:3} canceled:true`
		event     = `header{revision:3} events{kv` + keyA + `}`
		request   = `>progress_request{}`
		progress  = `header{revision:3} watch_id:-1`
		long      = 2200 * time.Millisecond // two intervals at etcd's slowest
	)
	for name, tc := range map[string]struct {
		messages []string
		length   time.Duration
		err      string
		want     check.Verdict
	}{
		"requested":              {[]string{plain, created, request}, 0, "", check.Unknown},
		"requested and sent":     {[]string{plain, created, event, request, request, progress}, 0, "", check.Valid},
		"requested for no watch": {[]string{plain, created, `>cancel_request{}`, canceled, request}, 0, "", check.Valid},
		"the stream broke":       {[]string{notifying, created, request}, long, "EOF", check.Valid},
		"periodic":               {[]string{notifying, created}, long, "", check.Unknown},
		"periodic and sent":      {[]string{notifying, created, event, `header{revision:3}`}, 2 * long, "", check.Valid},
		"not due yet":            {[]string{notifying, created}, long - 1, "", check.Valid},
		"events in their place":  {[]string{notifying, created, event}, long, "", check.Valid},
		"not asked for":          {[]string{plain, created}, long, "", check.Valid},
	} {
		r := newRun(t)
		for range enoughRequests {
			x := r.stream(tc.messages...)
			x.Return = x.Call + tc.length
			x.Error = tc.err
		}
		if got, _ := Check(r.input()); got.Verdict != tc.want {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
}

func TestRestores(t *testing.T) {
	lostPut := func(r *run) { r.answered(api.MethodPut, `key:"api/c" value:"9"`, `header{revision:4}`) }
	runScenarios(t, []scenario{
		{"revisions are given out again", "", func(r *run) {
			lostPut(r)
			r.answered(api.MethodRevoke, `ID:7`, `header{revision:5}`)
			r.event(history.NewSalvaged("n1", 3))
			r.timeToLive(`grantedTTL:10 TTL:9 keys:"api/b"`)
			r.putAgain()
		}},
		{"order begins again", "stale state", func(r *run) {
			lostPut(r)
			r.event(history.NewSalvaged("n1", 3))
			r.putAgain()
			r.read(`key:"api/c"`, `header{revision:3}`)
		}},
		{"kept revisions are still checked", "wrong kvs", func(r *run) {
			r.read(`key:"api/a"`, `header{revision:3} count:1`)
			r.event(history.NewSalvaged("n1", 3))
		}},
	})
}

func TestWhatCannotBeCheckedIsUnknown(t *testing.T) {
	for want, edit := range map[string]func(*run) Input{
		"not collected to its end": func(r *run) Input {
			in := r.input()
			in.Events = nil
			return in
		},
		"out of order": func(r *run) Input {
			r.stored(deleted("other", 2))
			return r.input()
		},
		"c2 are not on record": func(r *run) Input {
			in := r.input()
			in.Clients = append(in.Clients, "c2")
			return in
		},
		"none of 20 requests of the kind range": func(r *run) Input {
			for range enoughRequests {
				r.unanswered(api.MethodRange, all).Name = "range 1"
			}
			return r.input()
		},
	} {
		got, _ := Check(edit(newRun(t)))
		if got.Verdict != check.Unknown {
			t.Errorf("%s: got %v, want unknown", want, got)
		}
		if !strings.Contains(got.Detail, want) {
			t.Errorf("got %q, want it to contain %q", got.Detail, want)
		}
	}
}
