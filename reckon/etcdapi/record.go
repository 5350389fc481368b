package etcdapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"github.com/reckon-bench/reckon/reckon/history"
)

// formatVersion is the version of the record.
const formatVersion = 1

// A Setup has what a client knew of the store when it began.
type Setup struct {
	// Versions has the versions of etcd that the nodes run at some time.
	Versions []string `json:"versions"`
	// Avoided has the names of the deviations whose requests are not sent.
	Avoided []string `json:"avoided,omitempty"`
	// Prefix begins the keys of the requests. The store's history has them under the constant Prefix.
	Prefix string `json:"prefix"`
	// MaxTxnOps is etcd's --max-txn-ops, or 0 if the nodes differ in it.
	MaxTxnOps int `json:"max_txn_ops"`
	// ProgressInterval is the longest time that any node leaves between the progress notifications of a watch. It is 0
	// if that is not known.
	ProgressInterval time.Duration `json:"progress_interval,omitempty"`
}

// Avoids reports whether the requests of the named deviation are not sent.
func (s Setup) Avoids(deviation string) bool { return slices.Contains(s.Avoided, deviation) }

// AllAtLeast reports whether every node always runs that version or a later one.
func (s Setup) AllAtLeast(minimum string) bool {
	return !slices.ContainsFunc(s.Versions, func(v string) bool { return !isAtLeast(v, minimum) })
}

// An Exchange is a request with its answer or error, or a whole watch stream. Times are on the run's clock. Long values
// are abridged, as in the store's history.
type Exchange struct {
	Client string        `json:"client"`
	Name   string        `json:"name,omitempty"` // the Key of its operation
	Method Method        `json:"method,omitempty"`
	Node   string        `json:"node,omitempty"` // "" if the request was never sent
	Call   time.Duration `json:"call,omitempty"`
	Return time.Duration `json:"return,omitempty"`
	Code   codes.Code    `json:"code,omitempty"` // of the error
	Error  string        `json:"error,omitempty"`

	Request  proto.Message  `json:"-"`
	Response proto.Message  `json:"-"` // nil after an error; the parts of a RangeStream are merged
	Stream   []WatchMessage `json:"-"` // of MethodWatch, in place of the two
}

// A WatchMessage is either a request or a response of a watch stream.
type WatchMessage struct {
	Request  *pb.WatchRequest
	Response *pb.WatchResponse
}

// A line is a line of the record. The first of each client has Setup, and its last has Exchanges.
type line struct {
	Exchange
	Format    int    `json:"format,omitempty"`
	Setup     *Setup `json:"setup,omitempty"`
	Exchanges *int   `json:"exchanges,omitempty"`
	encodedPair
	EncodedStream []encodedPair `json:"stream,omitempty"`
}

// An encodedPair has messages in protobuf's wire format. An empty message is not nil.
type encodedPair struct {
	EncodedRequest  []byte `json:"request,omitzero"`
	EncodedResponse []byte `json:"response,omitzero"`
}

// A Recorder writes the lines of one client. It is safe for concurrent use.
type Recorder struct {
	client string
	write  func(line []byte)

	mu        sync.Mutex
	exchanges int
}

// NewRecorder writes the client's first line.
func NewRecorder(client string, s Setup, write func(line []byte)) *Recorder {
	r := &Recorder{client: client, write: write}
	r.writeLine(&line{Format: formatVersion, Setup: &s})
	return r
}

// Add records the exchange. It abridges the values of its messages in place.
func (r *Recorder) Add(x Exchange) {
	l := &line{Exchange: x, encodedPair: encodedPair{encode(x.Request), encode(x.Response)}}
	for _, m := range x.Stream {
		l.EncodedStream = append(l.EncodedStream, encodedPair{encode(m.Request), encode(m.Response)})
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.exchanges++
	r.writeLine(l)
}

// Close writes the client's last line.
func (r *Recorder) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.writeLine(&line{Exchanges: &r.exchanges})
}

func (r *Recorder) writeLine(l *line) {
	l.Client = r.client
	encoded, _ := json.Marshal(l) // no field can fail
	r.write(encoded)
}

// encode returns the abridged message in wire format, or nil if there is none.
func encode(m proto.Message) []byte {
	if m == nil || !m.ProtoReflect().IsValid() {
		return nil
	}
	Walk(m, abridgeValue)
	encoded, _ := proto.MarshalOptions{}.MarshalAppend([]byte{}, m) // it was sent or received, so it is valid
	return encoded
}

// Read calls do for each exchange of the record, and returns the clients' setups by name. It fails if the record has
// lost or gained lines, because a change without a request would be blamed on the store. Unless streams is true, it
// leaves out the messages of watch streams, which are most of the record.
func Read(record io.Reader, streams bool, do func(*Exchange)) (map[string]Setup, error) {
	setups := map[string]Setup{}
	open := map[string]int{} // open counts the exchanges of clients that have not ended
	errAltered := errors.New("it is not what was recorded: it has lost or gained lines")
	_, err := history.EachLine(record, func(l *line) error {
		exchanges, isOpen := open[l.Client]
		_, hasBegun := setups[l.Client]
		switch {
		case l.Setup != nil && l.Format != formatVersion:
			return fmt.Errorf("it has format %d, and this reckon reads format %d", l.Format, formatVersion)
		case l.Setup != nil && !hasBegun:
			setups[l.Client] = *l.Setup
			open[l.Client] = 0
		case l.Setup != nil, !isOpen, l.Exchanges != nil && *l.Exchanges != exchanges:
			return errAltered
		case l.Exchanges != nil:
			delete(open, l.Client)
		default:
			open[l.Client]++
			x, err := l.decode(streams)
			if err != nil {
				return fmt.Errorf("decode request %q of %s: %w", l.Name, l.Client, err)
			}
			do(x)
		}
		return nil
	})
	if err == nil && len(open) > 0 {
		err = fmt.Errorf("the part of %s has no end", slices.Min(slices.Collect(maps.Keys(open))))
	}
	return setups, err
}

func (l *line) decode(streams bool) (*Exchange, error) {
	x := l.Exchange
	if x.Method == MethodWatch {
		if !streams {
			return &x, nil
		}
		var err error
		x.Stream, err = decodeStream(l.EncodedStream)
		return &x, err
	}
	types, known := methods[x.Method]
	if !known {
		return nil, fmt.Errorf("unknown method %q", x.Method)
	}
	x.Request = types.request.ProtoReflect().New().Interface()
	if err := decode(l.EncodedRequest, x.Request); err != nil || l.EncodedResponse == nil {
		return &x, err
	}
	x.Response = x.Method.NewResponse()
	return &x, decode(l.EncodedResponse, x.Response)
}

func decodeStream(pairs []encodedPair) ([]WatchMessage, error) {
	all := make([]WatchMessage, len(pairs))
	for i, pair := range pairs {
		var err error
		if pair.EncodedRequest != nil {
			all[i].Request = new(pb.WatchRequest)
			err = decode(pair.EncodedRequest, all[i].Request)
		} else {
			all[i].Response = new(pb.WatchResponse)
			err = decode(pair.EncodedResponse, all[i].Response)
		}
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// decode drops the fields that a later etcd may add, which the model cannot predict.
func decode(encoded []byte, m proto.Message) error {
	return proto.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(encoded, m)
}
