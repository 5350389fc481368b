package model

import (
	"fmt"
	"path"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/reckon-bench/reckon/reckon/etcdapi"
)

// A violation is a wrong answer, or a change without a cause.
type violation struct {
	at     time.Duration // of the answer
	brief  string        // one clause
	detail string
}

// newViolation returns a violation whose detail has the difference, the request, the answer and the expected answer.
func newViolation(x *etcdapi.Exchange, brief, difference, expected string) *violation {
	answer := text(x.Response)
	if x.Response == nil {
		refusal, _ := x.Refusal()
		answer = "the refusal " + refusal.String()
	}
	if difference != "" {
		difference = ": " + difference
	}
	detail := fmt.Sprintf("%s%s. Request %q of %s: %s. Answer: %s. Expected: %s",
		brief, difference, x.Name, x.Client, text(x.Request), answer, expected)
	return &violation{at: x.Return, brief: brief, detail: detail}
}

func methodName(x *etcdapi.Exchange) string { return path.Base(string(x.Method)) }

// wrongOutcome is for a refusal in place of a response or another refusal, or the reverse.
func wrongOutcome(x *etcdapi.Exchange, expected string) *violation {
	brief := fmt.Sprintf("%s accepted a %s that it must refuse", x.Node, methodName(x))
	if x.Response == nil {
		brief = fmt.Sprintf("%s refused a %s for a wrong reason", x.Node, methodName(x))
	}
	return newViolation(x, brief, "", expected)
}

func wrongFieldBrief(x *etcdapi.Exchange, field string) string {
	return fmt.Sprintf("%s answered a %s with a wrong %s", x.Node, methodName(x), field)
}

// wrongField is for a response of which the model knows only what the field must be.
func wrongField(x *etcdapi.Exchange, field string, got, want any) *violation {
	return newViolation(x, wrongFieldBrief(x, field), fmt.Sprintf("it is %v", got),
		fmt.Sprintf("for %s, %v", field, want))
}

// wrongResponse is for a response that differs from the model's.
func wrongResponse(x *etcdapi.Exchange, want proto.Message) *violation {
	d := firstDifference(x.Response.ProtoReflect(), want.ProtoReflect())
	return newViolation(x, wrongFieldBrief(x, d.field), fmt.Sprintf("it is %s, and must be %s", d.got, d.want),
		text(want))
}

func staleAnswer(x *etcdapi.Exchange, known int64) *violation {
	brief := fmt.Sprintf("%s answered a %s from a stale state", x.Node, methodName(x))
	difference := fmt.Sprintf("its header.revision puts it after revision %d", baseRevision(x))
	return newViolation(x, brief, difference,
		fmt.Sprintf("an answer after revision %d, which a client had seen", known))
}

// wrongChanges is for a write whose revision has other changes in the store's history.
func wrongChanges(x *etcdapi.Exchange, stored, want []*mvccpb.Event) *violation {
	got := &pb.WatchResponse{Events: stored}
	expected := &pb.WatchResponse{Events: want}
	d := firstDifference(got.ProtoReflect(), expected.ProtoReflect())
	brief := fmt.Sprintf("%s acknowledged a %s whose changes the store's history does not have", x.Node, methodName(x))
	difference := fmt.Sprintf("there %s is %s, and must be %s", d.field, d.got, d.want)
	return newViolation(x, brief, difference, fmt.Sprintf("the changes %s in place of %s", text(expected), text(got)))
}

func changeWithoutCause(s *step) *violation {
	brief := fmt.Sprintf("no request and no end of a lease explains the change of key %s at revision %d",
		s.events[0].Kv.Key, s.revision)
	return &violation{brief: brief, detail: brief + ": " + text(&pb.WatchResponse{Events: s.events})}
}

// exchangeOf returns one request and one response of the stream as an exchange.
func (s *stream) exchangeOf(request proto.Message, r *pb.WatchResponse) *etcdapi.Exchange {
	x := *s.x
	x.Request = request
	x.Response = r
	return &x
}

// compare returns a violation if the response differs from want in more than its header.
func (s *stream) compare(request proto.Message, r, want *pb.WatchResponse) *violation {
	want.Header = r.Header
	if proto.Equal(r, want) {
		return nil
	}
	return wrongResponse(s.exchangeOf(request, r), want)
}

// wrongField is the function of that name for a response of the stream. w may be nil.
func (s *stream) wrongField(w *watch, r *pb.WatchResponse, field string, got, want any) *violation {
	var request proto.Message
	if w != nil {
		request = w.request
	}
	return wrongField(s.exchangeOf(request, r), field, got, want)
}

// A difference is a field, such as kvs[2].lease, with its two values.
type difference struct{ field, got, want string }

// firstDifference compares two unequal messages of one type. It takes the header last, because a wrong revision often
// follows from another field.
func firstDifference(got, want protoreflect.Message) difference {
	var d difference
	fields := got.Descriptor().Fields()
	for i := range fields.Len() {
		f := fields.Get(i)
		if got.Has(f) == want.Has(f) && got.Get(f).Equal(want.Get(f)) {
			continue
		}
		if d = fieldDifference(f, got, want); f.Name() != "header" {
			break
		}
	}
	return d
}

func fieldDifference(f protoreflect.FieldDescriptor, got, want protoreflect.Message) difference {
	name := string(f.Name())
	a := got.Get(f)
	b := want.Get(f)
	if !f.IsList() {
		return valueDifference(name, f, a, b)
	}
	for i := range min(a.List().Len(), b.List().Len()) {
		if x, y := a.List().Get(i), b.List().Get(i); !x.Equal(y) {
			return valueDifference(fmt.Sprintf("%s[%d]", name, i), f, x, y)
		}
	}
	return difference{name, fmt.Sprintf("a list of %d", a.List().Len()), fmt.Sprintf("one of %d", b.List().Len())}
}

func valueDifference(name string, f protoreflect.FieldDescriptor, got, want protoreflect.Value) difference {
	switch {
	case f.Kind() == protoreflect.BytesKind:
		return difference{name, fmt.Sprintf("%q", got.Bytes()), fmt.Sprintf("%q", want.Bytes())}
	case f.Message() == nil:
		return difference{name, got.String(), want.String()}
	case !got.Message().IsValid() || !want.Message().IsValid():
		return difference{name, text(got.Message().Interface()), text(want.Message().Interface())}
	}
	d := firstDifference(got.Message(), want.Message())
	d.field = name + "." + d.field
	return d
}

// maxText is the length in bytes at which the text of a message is cut. The record has all of it.
const maxText = 2000

// text returns the message on one line, without the fields of headers that are not checked.
func text(m proto.Message) string {
	if m == nil || !m.ProtoReflect().IsValid() {
		return "none"
	}
	m = proto.Clone(m)
	etcdapi.Walk(m, func(m proto.Message) {
		if h, ok := m.(*pb.ResponseHeader); ok {
			*h = pb.ResponseHeader{Revision: h.Revision}
		}
	})
	// prototext varies its spaces on purpose.
	line := strings.Join(strings.Fields(prototext.MarshalOptions{EmitASCII: true}.Format(m)), " ")
	if len(line) > maxText {
		line = line[:maxText] + "…"
	}
	return "{" + line + "}"
}
