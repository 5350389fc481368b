package trace

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// A call is one gRPC call or stream. Its methods turn messages into entries.
type call struct {
	id   uint64
	from netip.AddrPort

	cannotTimeOut bool
	injection     int // the number of the fault that holds it; 0 if none does

	request  any               // the last one
	creating []apprecord.Entry // the watches that were requested; etcd answers in order
	watches  map[int64]bool
}

func (c *call) onRequest(message any) []apprecord.Entry {
	c.request = message
	r := describeRequest(message)
	watch, _ := message.(*pb.WatchRequest)
	if create := watch.GetCreateRequest(); create != nil {
		r = describeRequest(create)
		c.creating = append(c.creating, apprecord.Entry{
			Kind: apprecord.WatchOpened, Range: r.Keys[0], Filter: r.Filter, Request: r.Kind,
		})
	}
	return []apprecord.Entry{{Kind: apprecord.Requested, Request: r.Kind}}
}

// onServed returns the entries of onResponse, and adds what is known of the request.
func (c *call) onServed(response any) []apprecord.Entry {
	entries := c.onResponse(response)
	r := describeRequest(c.request)
	if r.Kind == "" {
		return entries
	}
	var keys apprecord.Range
	if len(r.Keys) > 0 {
		keys = r.Keys[0]
	}
	if len(entries) == 0 || entries[0].Range != keys {
		entries = append([]apprecord.Entry{{Kind: apprecord.Served, Range: keys}}, entries...)
	}
	_, isStream := response.(*pb.RangeStreamResponse)
	entries[0].Request = r.Kind
	entries[0].CannotTimeOut = c.cannotTimeOut || isStream
	entries[0].Ineffective = r.Kind.IsKeyWrite() && !hasChanged(response)
	return slices.Concat(entries, lockEntries(c.request, response), releaseEntries(c.request, response))
}

func (c *call) onResponse(message any) []apprecord.Entry {
	switch r := message.(type) {
	case *pb.WatchResponse:
		return c.onWatchResponse(r)
	case *pb.LeaseGrantResponse:
		return []apprecord.Entry{{Kind: apprecord.LeaseUsed, Lease: r.ID, TTL: r.TTL}}
	case *pb.LeaseKeepAliveResponse:
		if r.TTL > 0 {
			return []apprecord.Entry{{Kind: apprecord.LeaseUsed, Lease: r.ID}}
		}
		return []apprecord.Entry{c.refusedEntry(etcdError(rpctypes.ErrLeaseNotFound.Error()))}
	case *pb.RangeResponse:
		return readEntries(c.request.(*pb.RangeRequest), r, r.Header.GetRevision())
	case *pb.RangeStreamResponse:
		chunk := r.GetRangeResponse()
		return readEntries(c.request.(*pb.RangeRequest), chunk, chunk.GetHeader().GetRevision())
	case *pb.PutResponse:
		return putEntries(c.request.(*pb.PutRequest), r.Header.GetRevision())
	case *pb.DeleteRangeResponse:
		request := c.request.(*pb.DeleteRangeRequest)
		return informedEntries(request.Key, request.RangeEnd, r.Header.GetRevision())
	case *pb.TxnResponse:
		return txnEntries(c.request.(*pb.TxnRequest), r, r.Header)
	}
	return nil
}

func (c *call) onWatchResponse(r *pb.WatchResponse) (entries []apprecord.Entry) {
	id := apprecord.WatchID{Stream: c.id, ID: r.WatchId}
	if r.Created && len(c.creating) > 0 {
		opened := c.creating[0]
		opened.Watch, opened.Revision, c.creating = id, r.Header.GetRevision(), c.creating[1:]
		if c.watches == nil {
			c.watches = map[int64]bool{}
		}
		c.watches[r.WatchId] = true
		entries = append(entries, opened)
	}
	for _, e := range r.Events {
		entries = append(entries, apprecord.Entry{
			Kind: apprecord.Informed, Watch: id, Range: keyRange(e.GetKv().GetKey(), nil), Revision: e.GetKv().GetModRevision(),
		})
	}
	if r.Canceled {
		reason := r.CancelReason
		if r.CompactRevision != 0 {
			reason = rpctypes.ErrCompacted.Error()
		}
		delete(c.watches, r.WatchId)
		entries = append(entries, apprecord.Entry{Kind: apprecord.WatchClosed, Watch: id, Refusal: etcdError(reason)})
	}
	return entries
}

func (c *call) onEnd(err error) (entries []apprecord.Entry) {
	var refusal string
	if s := status.Convert(err); s.Code() != codes.Canceled {
		refusal = etcdError(s.Message())
	}
	if c.request == nil { // etcd refused the stream before it read from it
		entries = append(entries, apprecord.Entry{Kind: apprecord.Requested})
	}
	if c.injection > 0 && err != nil {
		entries = append(entries, apprecord.Entry{Kind: apprecord.TimedOut, Injection: c.injection})
	} else if refusal != "" {
		entries = append(entries, c.refusedEntry(refusal))
	}
	for id := range c.watches {
		entries = append(entries, apprecord.Entry{
			Kind: apprecord.WatchClosed, Watch: apprecord.WatchID{Stream: c.id, ID: id}, Refusal: refusal,
		})
	}
	return entries
}

// refusedEntry returns the entry of a refusal, with what the request concerned.
func (c *call) refusedEntry(refusal string) apprecord.Entry {
	e := apprecord.Entry{Kind: apprecord.Refused, Refusal: refusal}
	switch r := c.request.(type) {
	case *pb.LeaseGrantRequest, *pb.LeaseKeepAliveRequest:
		e.OfLease = true
	case *pb.RangeRequest:
		e.Range = keyRange(r.Key, r.RangeEnd)
	default:
		if key, lease := leasedWrite(r); lease != 0 {
			e.OfLease = true
			e.Range = apprecord.Range{Key: key}
			e.Lease = lease
		}
	}
	return e
}

// keyRange returns the range. As in etcd, an empty key is the smallest one.
func keyRange(key, end []byte) apprecord.Range {
	return apprecord.Range{Key: cmp.Or(string(key), "\x00"), End: string(end)}
}

func informedEntries(key, end []byte, revision int64) []apprecord.Entry {
	return []apprecord.Entry{{Kind: apprecord.Informed, Range: keyRange(key, end), Revision: revision}}
}

func putEntries(r *pb.PutRequest, revision int64) []apprecord.Entry {
	return []apprecord.Entry{{Kind: apprecord.Wrote, Range: keyRange(r.Key, nil), Revision: revision}}
}

// readEntries returns what a read could have shown. revision is the store's, or 0 in the middle of a stream.
func readEntries(r *pb.RangeRequest, response *pb.RangeResponse, revision int64) []apprecord.Entry {
	read := apprecord.Entry{
		Kind: apprecord.Read, Range: keyRange(r.Key, r.RangeEnd), Revision: cmp.Or(max(0, r.Revision), revision),
	}
	if r.KeysOnly || r.CountOnly {
		read.Omits = apprecord.Values
	}
	found := response.GetKvs()
	filtered := max(r.MinModRevision, r.MaxModRevision, r.MinCreateRevision, r.MaxCreateRevision) > 0
	inKeyOrder := r.SortTarget == pb.RangeRequest_KEY && r.SortOrder != pb.RangeRequest_DESCEND
	switch {
	case r.CountOnly && len(r.RangeEnd) > 0:
		read.Omits = apprecord.AllAspects
	case filtered, r.Limit > 0 && !inKeyOrder, response.GetMore() && len(found) == 0:
		return selectionEntries(read, response, filtered)
	case response.GetMore():
		read.Range.End = string(found[len(found)-1].Key) + "\x00"
	}
	return []apprecord.Entry{read}
}

// selectionEntries returns the entries of a read that picks keys from all over its range. It shows that other keys are
// absent only if it happens to be complete.
func selectionEntries(read apprecord.Entry, response *pb.RangeResponse, filtered bool) (all []apprecord.Entry) {
	for _, kv := range response.GetKvs() {
		all = append(all, apprecord.Entry{
			Kind: apprecord.Read, Range: keyRange(kv.Key, nil), Revision: max(read.Revision, kv.ModRevision),
			Omits: read.Omits | apprecord.Absences,
		})
	}
	switch {
	case filtered:
		return all
	case response.GetMore():
		read.Kind = apprecord.Ranked
	default:
		read.Kind = apprecord.Informed
	}
	return append(all, read)
}

// txnEntries returns the keys that a transaction compared, and those of the branch that it took.
func txnEntries(request *pb.TxnRequest, response *pb.TxnResponse, header *pb.ResponseHeader) (all []apprecord.Entry) {
	revision := header.GetRevision()
	for _, c := range request.Compare {
		all = append(all, informedEntries(c.Key, c.RangeEnd, revision)...)
	}
	ops := request.Failure
	if response.GetSucceeded() {
		ops = request.Success
	}
	for i, op := range ops[:min(len(ops), len(response.GetResponses()))] {
		switch r := op.Request.(type) {
		case *pb.RequestOp_RequestRange:
			all = append(all, readEntries(r.RequestRange, response.Responses[i].GetResponseRange(), revision)...)
		case *pb.RequestOp_RequestPut:
			all = append(all, putEntries(r.RequestPut, revision)...)
		case *pb.RequestOp_RequestDeleteRange:
			all = append(all, informedEntries(r.RequestDeleteRange.Key, r.RequestDeleteRange.RangeEnd, revision)...)
		case *pb.RequestOp_RequestTxn:
			all = append(all, txnEntries(r.RequestTxn, response.Responses[i].GetResponseTxn(), header)...)
		}
	}
	return all
}

// etcdError returns one of etcd's own errors without its prefixes, and "" for any other message.
func etcdError(message string) string {
	_, text, _ := strings.Cut(message, "etcdserver: ")
	return strings.TrimPrefix(text, "mvcc: ")
}
