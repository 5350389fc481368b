package model

import (
	"bytes"
	"compress/gzip"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/etcdapi"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// A recording is the run in testdata, of etcd 3.7.5:
//
//	reckon etcd simple api none --duration 4s --link-latency 1ms
type recording struct {
	record  []byte
	changes []history.Change
}

func unzip(t testing.TB, name string) []byte {
	t.Helper()
	zipped, err := os.ReadFile("testdata/" + name + ".gz")
	require.NoError(t, err)
	r, err := gzip.NewReader(bytes.NewReader(zipped))
	require.NoError(t, err)
	data, err := io.ReadAll(r)
	require.NoError(t, err)
	return data
}

func readRecording(t testing.TB) recording {
	t.Helper()
	changes, _, err := history.ReadLines[history.Change](bytes.NewReader(unzip(t, "changes.jsonl")))
	require.NoError(t, err)
	var r run
	r.stored(changes...) // its keys begin with shortPrefix
	return recording{unzip(t, "api.jsonl"), r.changes}
}

func (r recording) check() check.Result {
	result, _ := Check(inputOf(r.record, r.changes, []history.Event{history.NewCollected("n1", len(r.changes), 0)}))
	return result
}

func TestTheAnswersOfEtcdAreValid(t *testing.T) {
	got := readRecording(t).check()
	if got.Verdict != check.Valid {
		t.Errorf("got %v, want valid", got)
	}
	if !strings.Contains(got.Detail, "in fragments") {
		t.Errorf("got %q, want a response in fragments", got.Detail)
	}
}

func TestARecordThatLacksALineIsUnknown(t *testing.T) {
	r := readRecording(t)
	lines := slices.Collect(bytes.Lines(r.record))
	for _, i := range []int{0, len(lines) / 2, len(lines) - 1} {
		r.record = slices.Concat(slices.Delete(slices.Clone(lines), i, i+1)...)
		if got := r.check(); got.Verdict != check.Unknown {
			t.Errorf("without line %d: got %v, want unknown", i+1, got)
		}
	}
}

// An alteration makes one field of one answer wrong.
type alteration struct {
	exchange int
	message  protoreflect.Message
	field    protoreflect.FieldDescriptor
}

// apply alters the field. A list loses its first element, and a number grows by more than a bound on a TTL allows.
func (a alteration) apply() {
	switch m, f, v := a.message, a.field, a.message.Get(a.field); {
	case f.IsList():
		list := m.NewField(f).List()
		for i := 1; i < v.List().Len(); i++ {
			list.Append(v.List().Get(i))
		}
		m.Set(f, protoreflect.ValueOfList(list))
	case f.Kind() == protoreflect.MessageKind:
		m.Clear(f)
	case f.Kind() == protoreflect.BoolKind:
		m.Set(f, protoreflect.ValueOfBool(!v.Bool()))
	case f.Kind() == protoreflect.EnumKind:
		m.Set(f, protoreflect.ValueOfEnum(1-v.Enum()))
	case f.Kind() == protoreflect.BytesKind:
		m.Set(f, protoreflect.ValueOfBytes(append(slices.Clone(v.Bytes()), 'x')))
	case f.Kind() == protoreflect.StringKind:
		m.Set(f, protoreflect.ValueOfString(v.String()+"x"))
	default:
		m.Set(f, protoreflect.ValueOfInt64(v.Int()+1000))
	}
}

// uncheckedFields has the fields whose alteration need not be a violation.
var uncheckedFields = []protoreflect.FullName{
	"etcdserverpb.ResponseHeader.cluster_id", "etcdserverpb.ResponseHeader.member_id",
	"etcdserverpb.ResponseHeader.raft_term",
	// TestLeases and TestWatches have the cases in which these are certain.
	"etcdserverpb.LeaseLeasesResponse.leases", "etcdserverpb.LeaseStatus.ID",
	"etcdserverpb.LeaseTimeToLiveResponse.keys", "etcdserverpb.LeaseGrantResponse.ID",
	"etcdserverpb.WatchResponse.fragment", "mvccpb.Event.prev_kv",
}

// addAlterations adds an alteration for each path of fields that does not have one yet.
func addAlterations(all map[string]alteration, path string, exchange int, m protoreflect.Message) {
	for i := range m.Descriptor().Fields().Len() {
		f := m.Descriptor().Fields().Get(i)
		name := path + "." + string(f.Name())
		isAbsent := (f.IsList() || f.Message() != nil) && !m.Has(f)
		watch, _ := m.Interface().(*pb.WatchResponse)
		mayBeAnyID := f.Name() == "watch_id" && watch.Created && !watch.Canceled
		if isAbsent || mayBeAnyID || slices.Contains(uncheckedFields, f.FullName()) {
			continue
		}
		if _, exists := all[name]; !exists {
			all[name] = alteration{exchange, m, f}
		}
		switch {
		case f.Message() == nil:
		case f.IsList():
			for n := range m.Get(f).List().Len() {
				addAlterations(all, name, exchange, m.Get(f).List().Get(n).Message())
			}
		default:
			addAlterations(all, name, exchange, m.Get(f).Message())
		}
	}
}

// alterations decodes the record, and returns its exchanges with an alteration for each path of fields.
func (r recording) alterations(t *testing.T) ([]*etcdapi.Exchange, map[string]alteration) {
	var exchanges []*etcdapi.Exchange
	all := map[string]alteration{}
	_, err := etcdapi.Read(bytes.NewReader(r.record), true, func(x *etcdapi.Exchange) {
		if x.Response != nil {
			addAlterations(all, string(x.Method), len(exchanges), x.Response.ProtoReflect())
		}
		for _, m := range x.Stream {
			if m.Response != nil {
				addAlterations(all, string(x.Method), len(exchanges), m.Response.ProtoReflect())
			}
		}
		exchanges = append(exchanges, x)
	})
	require.NoError(t, err)
	return exchanges, all
}

func TestEveryWrongFieldIsCaught(t *testing.T) {
	r := readRecording(t)
	_, all := r.alterations(t)
	if len(all) < 150 {
		t.Fatalf("the answers have %d paths of fields, want at least 150", len(all))
	}
	lines := slices.Collect(bytes.Lines(r.record))
	stride := testenv.Sized(1, 10)
	for i, path := range slices.Sorted(maps.Keys(all)) {
		if i%stride != 0 {
			continue
		}
		exchanges, fresh := r.alterations(t)
		a := fresh[path]
		a.apply()
		altered := slices.Clone(lines)
		alone := encodeRecord(etcdapi.Setup{}, exchanges[a.exchange:][:1])
		altered[1+a.exchange] = slices.Collect(bytes.Lines(alone))[1]
		if got := (recording{slices.Concat(altered...), r.changes}).check(); got.Verdict != check.Invalid {
			t.Errorf("%s of request %s is wrong: got %v, want invalid", path, exchanges[a.exchange].Name, got)
		}
	}
}

// FuzzCheck replaces one exchange of a record. The check must not panic.
func FuzzCheck(f *testing.F) {
	r := readRecording(f)
	lines := slices.Collect(bytes.Lines(r.record))
	for _, line := range lines[1:6] {
		f.Add(line)
	}
	first := lines[0]
	last := []byte(`{"client":"c1","exchanges":1}` + "\n")
	f.Fuzz(func(_ *testing.T, line []byte) { recording{slices.Concat(first, line, last), r.changes}.check() })
}

func BenchmarkCheck(b *testing.B) {
	r := readRecording(b)
	for b.Loop() {
		r.check()
	}
	b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*bytes.Count(r.record, []byte{'\n'})), "µs/request")
}
