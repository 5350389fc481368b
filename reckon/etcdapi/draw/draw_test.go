package draw

import (
	"bytes"
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

var requestKinds = []etcdapi.Kind{
	etcdapi.Put, etcdapi.Delete, etcdapi.Txn, etcdapi.Grant, etcdapi.Revoke, etcdapi.Range, etcdapi.RangeStream,
	etcdapi.ReadTxn, etcdapi.LocalRange, etcdapi.LocalTxn, etcdapi.Malformed, etcdapi.Compact, etcdapi.KeepAlive,
	etcdapi.TimeToLive, etcdapi.Leases,
}

// A drawn is a request with its method.
type drawn struct {
	kind    etcdapi.Kind
	method  etcdapi.Method
	request proto.Message
}

// drawMany returns requests of every kind, as a client draws them for that version of etcd.
func drawMany(version string) (all []drawn) {
	versions := []string{version}
	setup := etcdapi.Setup{Versions: versions, Avoided: etcdapi.Avoided(versions, nil), Prefix: "api/", MaxTxnOps: 8}
	s := NewSource(setup, 0, 1<<20)
	rng := rand.New(rand.NewPCG(1, 2))
	seen := &pb.RangeResponse{Header: &pb.ResponseHeader{Revision: 50}}
	for n := range keyCount {
		seen.Kvs = append(seen.Kvs, &mvccpb.KeyValue{Key: s.key(n), Version: 2, CreateRevision: 10, ModRevision: 40})
	}
	s.Observe(&pb.RangeRequest{}, seen)
	for range 300 {
		for _, kind := range requestKinds {
			method, request := s.Request(kind, rng)
			all = append(all, drawn{kind, method, request})
		}
		script := s.Script(etcdapi.Watch, rng)
		for _, request := range slices.Concat(script.Creations, script.Ending, []*pb.WatchRequest{script.Progress}) {
			all = append(all, drawn{etcdapi.Watch, etcdapi.MethodWatch, request})
		}
	}
	return all
}

// notDrawn has the methods, fields and values of requests that are never sent, each with the reason. There are none in
// etcd 3.7.
var notDrawn = map[protoreflect.FullName]string{}

// addSent adds the fields that the message sets, and the values of its enumerations.
func addSent(sent map[protoreflect.FullName]bool, m protoreflect.Message) {
	for i := range m.Descriptor().Fields().Len() {
		f := m.Descriptor().Fields().Get(i)
		sent[f.FullName()] = sent[f.FullName()] || m.Has(f)
		if f.Enum() == nil {
			continue
		}
		values := []protoreflect.Value{m.Get(f)}
		if f.IsList() {
			values = nil
			for n := range m.Get(f).List().Len() {
				values = append(values, m.Get(f).List().Get(n))
			}
		}
		for _, v := range values {
			if value := f.Enum().Values().ByNumber(v.Enum()); value != nil {
				sent[value.FullName()] = true
			}
		}
	}
}

// addDeclared adds the fields of the message and of those within it, and the values of their enumerations.
func addDeclared(declared map[protoreflect.FullName]bool, m protoreflect.MessageDescriptor) {
	for i := range m.Fields().Len() {
		f := m.Fields().Get(i)
		if declared[f.FullName()] {
			return
		}
		declared[f.FullName()] = true
		if f.Message() != nil {
			addDeclared(declared, f.Message())
		}
		for n := 0; f.Enum() != nil && n < f.Enum().Values().Len(); n++ {
			declared[f.Enum().Values().Get(n).FullName()] = true
		}
	}
}

func TestEveryMethodAndFieldIsDrawn(t *testing.T) {
	sent := map[protoreflect.FullName]bool{}
	declared := map[protoreflect.FullName]bool{}
	for _, d := range drawMany("3.7.5") {
		sent[protoreflect.FullName(d.method.Path())] = true
		etcdapi.Walk(d.request, func(m proto.Message) { addSent(sent, m.ProtoReflect()) })
	}
	services := new(pb.RangeRequest).ProtoReflect().Descriptor().ParentFile().Services()
	for _, name := range []protoreflect.Name{"KV", "Watch", "Lease"} {
		service := services.ByName(name)
		for i := range service.Methods().Len() {
			method := service.Methods().Get(i)
			declared["/"+service.FullName()+"/"+protoreflect.FullName(method.Name())] = true
			addDeclared(declared, method.Input())
		}
	}
	if len(declared) < 80 {
		t.Fatalf("the descriptors have %d names, want at least 80", len(declared))
	}
	for name := range declared {
		if reason, isListed := notDrawn[name]; sent[name] == isListed {
			t.Errorf("%s: drawn is %t, and its reason in notDrawn is %q; want exactly one of them", name, sent[name],
				reason)
		}
	}
}

func TestRequestsStayInsideThePrefix(t *testing.T) {
	for _, d := range drawMany("3.7.5") {
		etcdapi.Walk(d.request, func(m proto.Message) {
			for _, name := range []protoreflect.Name{"key", "range_end"} {
				f := m.ProtoReflect().Descriptor().Fields().ByName(name)
				if f == nil {
					continue
				}
				key := m.ProtoReflect().Get(f).Bytes()
				isMalformed := name == "key" && len(key) == 0 && d.kind == etcdapi.Malformed
				isAbsentEnd := name == "range_end" && len(key) == 0
				if !bytes.HasPrefix(key, []byte("api/")) && !isMalformed && !isAbsentEnd {
					t.Fatalf("%v has the %s %q, want one below api/", d.request, name, key)
				}
			}
		})
	}
}

func depthOf(t *pb.TxnRequest) (depth int) {
	if t == nil {
		return 0
	}
	for _, op := range slices.Concat(t.Success, t.Failure) {
		depth = max(depth, depthOf(op.GetRequestTxn()))
	}
	return depth + 1
}

func TestTransactionsNestToDepthThree(t *testing.T) {
	deepest := 0
	for _, d := range drawMany("3.7.5") {
		if txn, ok := d.request.(*pb.TxnRequest); ok {
			deepest = max(deepest, depthOf(txn))
		}
	}
	if deepest != 3 {
		t.Errorf("got the depth %d, want 3", deepest)
	}
}

func TestProgressIsRequestedOnlyWhereItFollowsTheEvents(t *testing.T) {
	for version, want := range map[string]bool{"3.4.23": false, "3.5.35": true} {
		versions := []string{version}
		s := NewSource(etcdapi.Setup{Versions: versions, Avoided: etcdapi.Avoided(versions, nil)}, 0, 1<<20)
		if got := s.Script(etcdapi.Watch, rand.New(rand.NewPCG(1, 2))).Progress != nil; got != want {
			t.Errorf("%s is asked for progress: got %t, want %t", version, got, want)
		}
	}
}

func TestACrowdOverflowsTheQueueOfItsStream(t *testing.T) {
	const queueLength = 128 // etcd's chanBufLen
	script := NewSource(etcdapi.Setup{}, 0, 1<<20).Script(etcdapi.CrowdWatch, rand.New(rand.NewPCG(1, 2)))
	byKey := map[string]int{}
	for _, r := range script.Creations {
		byKey[string(r.GetCreateRequest().Key)]++
	}
	if got := slices.Max(slices.Collect(maps.Values(byKey))); got < 2*queueLength {
		t.Errorf("got %d watches of one key, want at least %d", got, 2*queueLength)
	}
}

func TestALastingLeaseIsUsedAfterAnOutageAndNeverRevoked(t *testing.T) {
	const id = 7
	s := NewSource(etcdapi.Setup{}, 0, 1<<20)
	rng := rand.New(rand.NewPCG(1, 2))
	s.Observe(&pb.LeaseGrantRequest{ID: id, TTL: lastingTTL}, &pb.LeaseGrantResponse{ID: id})
	countUses := func(kind etcdapi.Kind) (n int) {
		for range 100 {
			if _, r := s.Request(kind, rng); r.(interface{ GetID() int64 }).GetID() == id {
				n++
			}
		}
		return n
	}
	for _, kind := range []etcdapi.Kind{etcdapi.Grant, etcdapi.Revoke} { // none is answered
		if got := countUses(kind); got != 0 {
			t.Errorf("got %d requests of the kind %s for the lease, want 0", got, kind)
		}
	}
	if got := countUses(etcdapi.TimeToLive); got < 10 {
		t.Errorf("got %d requests for the lease's time to live, want at least 10", got)
	}
}

func TestManyRangesReadThePresentAndManyThePast(t *testing.T) {
	ranges := 0
	bySign := map[int]int{}
	for _, d := range drawMany("3.7.5") {
		if d.kind == etcdapi.Range {
			ranges++
			bySign[cmp.Compare(d.request.(*pb.RangeRequest).Revision, 0)]++
		}
	}
	for sign, name := range []string{"the present", "a revision"} {
		if got, want := bySign[sign], ranges/10; got < want {
			t.Errorf("got %d ranges of %s, want at least %d", got, name, want)
		}
	}
}

func TestOlderVersionsGetNoRequestThatBreaksThem(t *testing.T) {
	for _, d := range drawMany("3.5.35") {
		if d.method == etcdapi.MethodRangeStream {
			t.Fatalf("got the RangeStream %v, want none", d.request)
		}
		etcdapi.Walk(d.request, func(m proto.Message) {
			r, _ := m.(*pb.RangeRequest)
			if r.GetRevision() != 0 && d.kind == etcdapi.Txn {
				t.Fatalf("got the writing transaction %v, want no read of a revision", d.request)
			}
			if r.GetSortTarget() > pb.RangeRequest_VALUE {
				t.Fatalf("got %v, want a known sort target", d.request)
			}
		})
	}
}
