package model

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/etcdapi"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A run is a record that a test writes by hand. Each exchange begins 10 ms after the last, and takes 1 ms.
type run struct {
	t         *testing.T
	now       time.Duration
	exchanges []*etcdapi.Exchange
	changes   []history.Change
	events    []history.Event
}

func parse[M proto.Message](r *run, m M, text string) M {
	r.t.Helper()
	err := prototext.Unmarshal([]byte(text), m)
	require.NoError(r.t, err, "parse %s", text)
	if h := etcdapi.HeaderOf(m); h != nil {
		h.ClusterId = 1
		h.MemberId = 1
	}
	return m
}

var requestTypes = map[etcdapi.Method]proto.Message{
	etcdapi.MethodRange: &pb.RangeRequest{}, etcdapi.MethodPut: &pb.PutRequest{}, etcdapi.MethodTxn: &pb.TxnRequest{},
	etcdapi.MethodDeleteRange: &pb.DeleteRangeRequest{}, etcdapi.MethodCompact: &pb.CompactionRequest{},
	etcdapi.MethodGrant: &pb.LeaseGrantRequest{}, etcdapi.MethodRevoke: &pb.LeaseRevokeRequest{},
	etcdapi.MethodKeepAlive: &pb.LeaseKeepAliveRequest{}, etcdapi.MethodLeases: &pb.LeaseLeasesRequest{},
	etcdapi.MethodTimeToLive: &pb.LeaseTimeToLiveRequest{},
}

func (r *run) add(method etcdapi.Method) *etcdapi.Exchange {
	r.now += 10 * time.Millisecond
	x := &etcdapi.Exchange{Name: "test 1", Method: method, Node: "n1", Call: r.now, Return: r.now + time.Millisecond}
	r.exchanges = append(r.exchanges, x)
	return x
}

// unanswered adds a request that timed out.
func (r *run) unanswered(method etcdapi.Method, request string) *etcdapi.Exchange {
	x := r.add(method)
	x.Request = parse(r, proto.Clone(requestTypes[method]), request)
	x.Error = "context deadline exceeded"
	return x
}

func (r *run) answered(method etcdapi.Method, request, response string) *etcdapi.Exchange {
	x := r.unanswered(method, request)
	x.Error = ""
	x.Response = parse(r, method.NewResponse(), response)
	return x
}

func (r *run) refused(method etcdapi.Method, request string, refusal etcdapi.Refusal) *etcdapi.Exchange {
	x := r.unanswered(method, request)
	x.Code = refusal.Code
	x.Error = refusal.Message
	return x
}

// stream adds a watch stream. Its requests begin with ">".
func (r *run) stream(messages ...string) *etcdapi.Exchange {
	x := r.add(etcdapi.MethodWatch)
	for _, m := range messages {
		if request, ok := strings.CutPrefix(m, ">"); ok {
			x.Stream = append(x.Stream, etcdapi.WatchMessage{Request: parse(r, &pb.WatchRequest{}, request)})
		} else {
			x.Stream = append(x.Stream, etcdapi.WatchMessage{Response: parse(r, &pb.WatchResponse{}, m)})
		}
	}
	return x
}

func (r *run) event(e history.Event) {
	r.now += 10 * time.Millisecond
	r.events = append(r.events, e.When(r.now))
}

// shortPrefix begins the keys of a run's requests, in place of etcdapi.Prefix.
const shortPrefix = "api/"

// stored adds changes to the store's history, where the workload's keys begin with etcdapi.Prefix.
func (r *run) stored(changes ...history.Change) {
	for _, c := range changes {
		c.Key = strings.Replace(c.Key, shortPrefix, etcdapi.Prefix, 1)
		r.changes = append(r.changes, c)
	}
}

// encodeRecord returns the record of client c1.
func encodeRecord(s etcdapi.Setup, exchanges []*etcdapi.Exchange) []byte {
	var record []byte
	recorder := etcdapi.NewRecorder("c1", s, func(line []byte) { record = append(append(record, line...), '\n') })
	for _, x := range exchanges {
		recorder.Add(*x)
	}
	recorder.Close()
	return record
}

func inputOf(record []byte, changes []history.Change, events []history.Event) Input {
	return Input{
		Open:    func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(record)), nil },
		Clients: []string{"c1"}, Events: events, ElectionTimeout: time.Second,
		Changes: func(yield func(*history.Change) bool) {
			for i := range changes {
				if !yield(&changes[i]) {
					return
				}
			}
		},
	}
}

func (r *run) input() Input {
	setup := etcdapi.Setup{Prefix: shortPrefix, MaxTxnOps: 128, ProgressInterval: time.Second}
	record := encodeRecord(setup, r.exchanges)
	return inputOf(record, r.changes, append(r.events, history.NewCollected("n1", len(r.changes), 0)))
}

// The keys with which every run begins.
const (
	keyA = `{key:"api/a" create_revision:2 mod_revision:2 version:1 value:"1"}`
	keyB = `{key:"api/b" create_revision:3 mod_revision:3 version:1 value:"2" lease:7}`
)

// newRun returns a run that has put key a at revision 2, and key b at revision 3 with lease 7, whose TTL is 10 s.
func newRun(t *testing.T) *run {
	r := &run{t: t}
	r.answered(etcdapi.MethodPut, `key:"api/a" value:"1"`, `header{revision:2}`)
	r.answered(etcdapi.MethodGrant, `ID:7 TTL:10`, `header{revision:2} ID:7 TTL:10`)
	r.answered(etcdapi.MethodPut, `key:"api/b" value:"2" lease:7`, `header{revision:3}`)
	r.stored(
		history.Change{Revision: 2, Created: 2, Version: 1, Key: "api/a", Value: "1"},
		history.Change{Revision: 3, Created: 3, Version: 1, Key: "api/b", Value: "2", Lease: 7},
	)
	return r
}

// A scenario continues newRun. want is a part of the violation's detail, or "" if the run is valid.
type scenario struct {
	name, want string
	do         func(*run)
}

func runScenarios(t *testing.T, all []scenario) {
	for _, s := range all {
		t.Run(s.name, func(t *testing.T) {
			r := newRun(t)
			s.do(r)
			want := check.Invalid
			if s.want == "" {
				want = check.Valid
			}
			got, _ := Check(r.input())
			if got.Verdict != want {
				t.Fatalf("got %v, want %v", got, want)
			}
			if !strings.Contains(got.Detail, s.want) {
				t.Errorf("got %q, want it to contain %q", got.Detail, s.want)
			}
		})
	}
}
