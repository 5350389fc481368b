package etcdapi

import (
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// A Refusal is an error that follows from the request or from the data. It is an answer, and must be right. Any other
// error leaves the outcome unknown.
type Refusal struct {
	Code    codes.Code
	Message string
}

func (r Refusal) String() string { return r.Code.String() + ": " + r.Message }

var refusals = map[string]Refusal{} // by message

func newRefusal(err error) Refusal {
	s := status.Convert(err)
	refusals[s.Message()] = Refusal{s.Code(), s.Message()}
	return refusals[s.Message()]
}

// The refusals that follow from the request alone.
var (
	EmptyKey      = newRefusal(rpctypes.ErrGRPCEmptyKey)
	ValueProvided = newRefusal(rpctypes.ErrGRPCValueProvided)
	LeaseProvided = newRefusal(rpctypes.ErrGRPCLeaseProvided)
	InvalidSort   = newRefusal(rpctypes.ErrGRPCInvalidSortOption)
	DuplicateKey  = newRefusal(rpctypes.ErrGRPCDuplicateKey)
	TooManyOps    = newRefusal(rpctypes.ErrGRPCTooManyOps)
	TTLTooLarge   = newRefusal(rpctypes.ErrGRPCLeaseTTLTooLarge)
	StreamSorted  = newRefusal(status.Error(codes.Unimplemented, "RangeStream does not support custom sort orders"))
	StreamFilters = newRefusal(status.Error(codes.Unimplemented, "RangeStream does not support revision filters"))
)

// The refusals that depend on the data. KeyNotFound is also the answer to an empty part of a transaction.
var (
	Compacted      = newRefusal(rpctypes.ErrGRPCCompacted)
	FutureRevision = newRefusal(rpctypes.ErrGRPCFutureRev)
	KeyNotFound    = newRefusal(rpctypes.ErrGRPCKeyNotFound)
	LeaseNotFound  = newRefusal(rpctypes.ErrGRPCLeaseNotFound)
	LeaseExists    = newRefusal(rpctypes.ErrGRPCLeaseExist)
)

// MaxTTL is the longest time to live that etcd grants, in seconds.
const MaxTTL = 9_000_000_000

// Refusal returns the error of the exchange, and whether its message is that of a refusal.
func (e *Exchange) Refusal() (r Refusal, refused bool) {
	_, refused = refusals[e.Error]
	return Refusal{e.Code, e.Error}, refused
}

// IsAnswered reports whether the store gave a response or a refusal. With authentication, it denies every compaction to
// the load's user, which is an answer too.
func (e *Exchange) IsAnswered() bool {
	_, refused := e.Refusal()
	isDeniedCompaction := e.Method == MethodCompact && e.Code == codes.PermissionDenied
	return e.Response != nil || refused || isDeniedCompaction
}
