package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/apache/thrift/lib/go/thrift"

	"github.com/reckon-bench/reckon/workloads/data/expect"
	"github.com/reckon-bench/reckon/workloads/data/remote/datathrift"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// Limit how long Stop waits for clients to disconnect. By default it waits forever.
func init() { thrift.ServerStopTimeout = time.Second }

// NewThrift returns a server of the interface in data.thrift at the address, over framed transport
// and in the binary protocol. It listens once Listen or Serve is called.
func NewThrift(address string, s *Server) (*thrift.TSimpleServer, *thrift.TServerSocket, error) {
	socket, err := thrift.NewTServerSocket(address)
	if err != nil {
		return nil, nil, fmt.Errorf("serve Thrift: %w", err)
	}
	c := &thrift.TConfiguration{MaxMessageSize: 2 * maxBytes, MaxFrameSize: 2 * maxBytes}
	transport := thrift.NewTFramedTransportFactoryConf(connectionFactory{}, c)
	protocol := thrift.NewTBinaryProtocolFactoryConf(c)
	server := thrift.NewTSimpleServer4(datathrift.NewDataProcessor(thriftData{s}), socket, transport, protocol)
	server.SetLogContext(context.Background()) // for logging the errors of clients
	return server, socket, nil
}

// connectionFactory wraps each client's transport in a connection.
type connectionFactory struct{}

func (connectionFactory) GetTransport(t thrift.TTransport) (thrift.TTransport, error) {
	return connection{t}, nil
}

// A connection reports io.EOF instead of an error after the server has closed it.
type connection struct{ thrift.TTransport }

func (c connection) Read(b []byte) (int, error) {
	n, err := c.TTransport.Read(b)
	if errors.Is(err, net.ErrClosed) {
		err = io.EOF
	}
	return n, err
}

// thriftData adapts a Server to the Thrift interface.
type thriftData struct{ s *Server }

// thriftError converts err to the exception that data.thrift specifies.
func thriftError(err error) error {
	if err == nil {
		return nil
	}
	f := &datathrift.Failure{Reason: datathrift.Reason_FAILED, Message: err.Error()}
	for _, r := range []struct {
		err    error
		reason datathrift.Reason
	}{
		{expect.ErrNotExist, datathrift.Reason_NOT_FOUND},
		{expect.ErrExist, datathrift.Reason_EXISTS},
		{expect.ErrInvalid, datathrift.Reason_INVALID},
		{expect.ErrIsDir, datathrift.Reason_INVALID},
		{expect.ErrNotDir, datathrift.Reason_INVALID},
		{expect.ErrNotEmpty, datathrift.Reason_NOT_POSSIBLE},
		{errReadOnly, datathrift.Reason_NOT_POSSIBLE},
		{expect.ErrWrong, datathrift.Reason_WRONG_BYTES},
	} {
		if errors.Is(err, r.err) {
			f.Reason = r.reason
		}
	}
	return f
}

func toThrift(e Entry) *datathrift.Entry {
	return &datathrift.Entry{
		Path: e.Path, Kind: datathrift.Kind(e.Kind), Size: e.Size,
		Mode: int32(e.Mode), UID: int32(e.UID), Gid: int32(e.GID),
		Modified: e.Modified, Target: e.Target, Xattrs: e.Xattrs, Links: int32(e.Links), ID: int64(e.ID),
	}
}

func fromThrift(e *datathrift.Entry) Entry {
	if e == nil { // the client sent no entry
		return Entry{}
	}
	return Entry{
		Path: e.Path, Kind: tree.Kind(e.Kind), Mode: uint32(e.Mode), UID: uint32(e.UID), GID: uint32(e.Gid),
		Modified: e.Modified, Target: e.Target, Xattrs: e.Xattrs,
	}
}

func (t thriftData) Stat(_ context.Context, path string) (*datathrift.Entry, error) {
	e, err := t.s.Stat(path)
	if err != nil {
		return nil, thriftError(err)
	}
	return toThrift(e), nil
}

func (t thriftData) ListDirectory(_ context.Context, path, after string, limit int32) (*datathrift.Listing, error) {
	all, more, err := t.s.List(path, after, int(limit))
	if err != nil {
		return nil, thriftError(err)
	}
	l := &datathrift.Listing{More: more, Entries: []*datathrift.Entry{}}
	for _, e := range all {
		l.Entries = append(l.Entries, toThrift(e))
	}
	return l, nil
}

func (t thriftData) Read(_ context.Context, path string, off int64, n int32) ([]byte, error) {
	b, err := t.s.Read(path, off, int(n))
	return b, thriftError(err)
}

func (t thriftData) Create(_ context.Context, e *datathrift.Entry) error {
	return thriftError(t.s.Create(fromThrift(e)))
}

func (t thriftData) Write(_ context.Context, path string, off int64, b []byte) error {
	return thriftError(t.s.Write(path, off, b))
}

func (t thriftData) Truncate(_ context.Context, path string, size int64) error {
	return thriftError(t.s.Truncate(path, size))
}

func (t thriftData) SetAttributes(_ context.Context, e *datathrift.Entry) error {
	return thriftError(t.s.SetAttributes(fromThrift(e)))
}

func (t thriftData) Link(_ context.Context, path, to string) error {
	return thriftError(t.s.Link(path, to))
}

func (t thriftData) Rename(_ context.Context, path, to string) error {
	return thriftError(t.s.Rename(path, to))
}

func (t thriftData) Remove(_ context.Context, path string) error {
	return thriftError(t.s.Remove(path))
}

func (t thriftData) Report(_ context.Context, path string) (*datathrift.Report, error) {
	r, err := t.s.Report(path)
	if err != nil {
		return nil, thriftError(err)
	}
	out := &datathrift.Report{
		Ok: r.OK(), Files: r.Files, Directories: r.Directories, Bytes: r.Bytes, More: r.More,
		Damage: []*datathrift.Damage{},
	}
	for _, d := range r.Damage {
		out.Damage = append(out.Damage, &datathrift.Damage{
			Path: d.Path, Kind: string(d.Kind), What: d.What, Offset: d.Off, Length: d.Len,
		})
	}
	return out, nil
}
