package etcdapi

import (
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A Method is a method of etcd's services KV, Lease and Watch.
type Method string

// The methods.
const (
	MethodRange       Method = "KV/Range"
	MethodRangeStream Method = "KV/RangeStream"
	MethodPut         Method = "KV/Put"
	MethodDeleteRange Method = "KV/DeleteRange"
	MethodTxn         Method = "KV/Txn"
	MethodCompact     Method = "KV/Compact"
	MethodGrant       Method = "Lease/LeaseGrant"
	MethodRevoke      Method = "Lease/LeaseRevoke"
	MethodKeepAlive   Method = "Lease/LeaseKeepAlive"
	MethodTimeToLive  Method = "Lease/LeaseTimeToLive"
	MethodLeases      Method = "Lease/LeaseLeases"
	MethodWatch       Method = "Watch/Watch"
)

// methods has the types of the messages of each method but MethodWatch.
var methods = map[Method]struct{ request, response proto.Message }{
	MethodRange:       {&pb.RangeRequest{}, &pb.RangeResponse{}},
	MethodRangeStream: {&pb.RangeRequest{}, &pb.RangeResponse{}},
	MethodPut:         {&pb.PutRequest{}, &pb.PutResponse{}},
	MethodDeleteRange: {&pb.DeleteRangeRequest{}, &pb.DeleteRangeResponse{}},
	MethodTxn:         {&pb.TxnRequest{}, &pb.TxnResponse{}},
	MethodCompact:     {&pb.CompactionRequest{}, &pb.CompactionResponse{}},
	MethodGrant:       {&pb.LeaseGrantRequest{}, &pb.LeaseGrantResponse{}},
	MethodRevoke:      {&pb.LeaseRevokeRequest{}, &pb.LeaseRevokeResponse{}},
	MethodKeepAlive:   {&pb.LeaseKeepAliveRequest{}, &pb.LeaseKeepAliveResponse{}},
	MethodTimeToLive:  {&pb.LeaseTimeToLiveRequest{}, &pb.LeaseTimeToLiveResponse{}},
	MethodLeases:      {&pb.LeaseLeasesRequest{}, &pb.LeaseLeasesResponse{}},
}

// Path returns gRPC's name of the method.
func (m Method) Path() string { return "/etcdserverpb." + string(m) }

// NewResponse returns an empty response of the method, which must not be MethodWatch.
func (m Method) NewResponse() proto.Message {
	return methods[m].response.ProtoReflect().New().Interface()
}

// HeaderOf returns the header of a response, or nil.
func HeaderOf(response proto.Message) *pb.ResponseHeader {
	if r, ok := response.(interface{ GetHeader() *pb.ResponseHeader }); ok {
		return r.GetHeader()
	}
	return nil
}

// Walk calls visit for the message and for every message within it.
func Walk(m proto.Message, visit func(proto.Message)) {
	visit(m)
	m.ProtoReflect().Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Message() == nil:
		case f.IsList():
			for i := range v.List().Len() {
				Walk(v.List().Get(i).Message().Interface(), visit)
			}
		default:
			Walk(v.Message().Interface(), visit)
		}
		return true
	})
}

// abridgeValue abridges the value of a put or a key. Conditions never have long values.
func abridgeValue(m proto.Message) {
	abridge := func(value *[]byte) {
		if len(*value) > history.AbridgeOver {
			*value = []byte(history.Abridge(string(*value)))
		}
	}
	switch m := m.(type) {
	case *pb.PutRequest:
		abridge(&m.Value)
	case *mvccpb.KeyValue:
		abridge(&m.Value)
	}
}

// AsOp returns a range, put, deletion or transaction as a part of a transaction. It returns nil for other requests.
func AsOp(request proto.Message) *pb.RequestOp {
	switch r := request.(type) {
	case *pb.RangeRequest:
		return &pb.RequestOp{Request: &pb.RequestOp_RequestRange{RequestRange: r}}
	case *pb.PutRequest:
		return &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: r}}
	case *pb.DeleteRangeRequest:
		return &pb.RequestOp{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: r}}
	case *pb.TxnRequest:
		return &pb.RequestOp{Request: &pb.RequestOp_RequestTxn{RequestTxn: r}}
	}
	return nil
}

// InRange reports whether k is in the range of a request. Without an end, the range is its key alone.
func InRange(k, key, end []byte) bool {
	if len(end) == 0 {
		return string(k) == string(key)
	}
	return string(key) <= string(k) && string(k) < string(end)
}
