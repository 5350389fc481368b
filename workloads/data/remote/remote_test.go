package remote

import (
	"bytes"
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/apache/thrift/lib/go/thrift"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/workloads/data/expect"
	"github.com/reckon-bench/reckon/workloads/data/remote/datapb"
	"github.com/reckon-bench/reckon/workloads/data/remote/datathrift"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A client is what a restore needs of either interface.
type client struct {
	list   func(path, after string) (all []Entry, more bool, err error)
	read   func(path string, off int64, n int) ([]byte, error)
	create func(Entry) error
	write  func(path string, off int64, b []byte) error
	set    func(Entry) error
	link   func(path, to string) error
	rename func(path, to string) error
	report func(path string) (ok bool, damage []string, err error)
	wrong  func(error) bool // it is the error of wrong bytes
}

func grpcClient(t *testing.T, s *Server) client {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	g := NewGRPC(s)
	go func() { _ = g.Serve(l) }()
	t.Cleanup(g.Stop)
	conn, err := grpc.NewClient(l.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	t.Cleanup(func() { conn.Close() })
	c := datapb.NewDataClient(conn)
	ctx := t.Context()
	return client{
		list: func(path, after string) (all []Entry, more bool, err error) {
			r, err := c.List(ctx, &datapb.ListRequest{Path: path, After: after, Limit: 7})
			for _, e := range r.GetEntries() {
				x := fromProto(e)
				x.Size = e.Size
				x.ID = e.Id
				x.Links = int(e.Links)
				all = append(all, x)
			}
			return all, r.GetMore(), err
		},
		read: func(path string, off int64, n int) ([]byte, error) {
			r, err := c.Read(ctx, &datapb.ReadRequest{Path: path, Offset: off, Length: int32(n)})
			return r.GetData(), err
		},
		create: func(e Entry) error { _, err := c.Create(ctx, toProto(e)); return err },
		write: func(path string, off int64, b []byte) error {
			_, err := c.Write(ctx, &datapb.WriteRequest{Path: path, Offset: off, Data: b})
			return err
		},
		set: func(e Entry) error { _, err := c.SetAttributes(ctx, toProto(e)); return err },
		link: func(path, to string) error {
			_, err := c.Link(ctx, &datapb.MoveRequest{Path: path, To: to})
			return err
		},
		rename: func(path, to string) error {
			_, err := c.Rename(ctx, &datapb.MoveRequest{Path: path, To: to})
			return err
		},
		report: func(path string) (bool, []string, error) {
			r, err := c.Report(ctx, &datapb.PathRequest{Path: path})
			var all []string
			for _, d := range r.GetDamage() {
				all = append(all, d.Path+": "+d.Kind+": "+d.What)
			}
			return r.GetOk(), all, err
		},
		wrong: func(err error) bool { return status.Code(err) == codes.DataLoss },
	}
}

func thriftClient(t *testing.T, s *Server) client {
	server, socket, err := NewThrift("127.0.0.1:0", s)
	if err == nil {
		err = server.Listen()
	}
	require.NoError(t, err)
	go func() { _ = server.AcceptLoop() }()
	t.Cleanup(func() { _ = server.Stop() })
	transport := thrift.NewTFramedTransportConf(thrift.NewTSocketConf(socket.Addr().String(), nil), nil)
	require.NoError(t, transport.Open())
	t.Cleanup(func() { _ = transport.Close() })
	c := datathrift.NewDataClientFactory(transport, thrift.NewTBinaryProtocolFactoryConf(nil))
	ctx := t.Context()
	return client{
		list: func(path, after string) (all []Entry, more bool, err error) {
			r, err := c.ListDirectory(ctx, path, after, 7)
			if err != nil {
				return nil, false, err
			}
			for _, e := range r.Entries {
				x := fromThrift(e)
				x.Size = e.Size
				x.ID = uint64(e.ID)
				x.Links = int(e.Links)
				all = append(all, x)
			}
			return all, r.More, nil
		},
		read:   func(path string, off int64, n int) ([]byte, error) { return c.Read(ctx, path, off, int32(n)) },
		create: func(e Entry) error { return c.Create(ctx, toThrift(e)) },
		write:  func(path string, off int64, b []byte) error { return c.Write(ctx, path, off, b) },
		set:    func(e Entry) error { return c.SetAttributes(ctx, toThrift(e)) },
		link:   func(path, to string) error { return c.Link(ctx, path, to) },
		rename: func(path, to string) error { return c.Rename(ctx, path, to) },
		report: func(path string) (bool, []string, error) {
			r, err := c.Report(ctx, path)
			if err != nil {
				return false, nil, err
			}
			var all []string
			for _, d := range r.Damage {
				all = append(all, d.Path+": "+d.Kind+": "+d.What)
			}
			return r.Ok, all, nil
		},
		wrong: func(err error) bool {
			var f *datathrift.Failure
			return errors.As(err, &f) && f.Reason == datathrift.Reason_WRONG_BYTES
		},
	}
}

// copyTree restores, through calls alone, what stands below from.
func copyTree(c client, from, to string, links map[uint64]string) error {
	for after, more := "", true; more; {
		all, next, err := c.list(from, after)
		if err != nil {
			return err
		}
		more = next
		for _, e := range all {
			name := e.Path[strings.LastIndexByte(e.Path, '/')+1:]
			after = name
			source := e.Path
			x := e
			x.Path = to + "/" + name
			if first := links[e.ID]; e.Kind == tree.File && first != "" {
				if err := c.link(first, x.Path); err != nil {
					return err
				}
				continue
			}
			final := x.Path
			if e.Kind == tree.File {
				links[e.ID] = final
				x.Path = final + ".part"
			}
			if err := c.create(x); err != nil {
				return err
			}
			if e.Kind == tree.Directory {
				if err := copyTree(c, source, x.Path, links); err != nil {
					return err
				}
			}
			if e.Kind != tree.File {
				continue
			}
			const piece = 100_000
			for off := int64(0); off < e.Size; off += piece {
				b, err := c.read(source, off, piece)
				if err == nil {
					err = c.write(x.Path, off, b)
				}
				if err != nil {
					return err
				}
			}
			if err := c.set(x); err != nil { // its time, after the last write
				return err
			}
			if err := c.rename(x.Path, final); err != nil {
				return err
			}
		}
	}
	return nil
}

func TestRestoreByCalls(t *testing.T) {
	tr, err := tree.New(tree.Spec{Seed: 3, Size: 2 << 20, Files: 60, Directories: 5, Fanout: 2, Symlinks: stream.DrawOne / 10, HardLinks: stream.DrawOne / 2, Xattrs: stream.DrawOne / 3, Change: stream.DrawOne / 5}, 2)
	require.NoError(t, err)
	v, err := tr.At(2)
	require.NoError(t, err)
	for name, connect := range map[string]func(*testing.T, *Server) client{"gRPC": grpcClient, "Thrift": thriftClient} {
		t.Run(name, func(t *testing.T) {
			r, err := expect.New(v, ".", expect.Options{Spool: t.TempDir()})
			require.NoError(t, err)
			s := &Server{}
			s.AddView("/gen2", v)
			require.NoError(t, s.AddRestore("/restore2", r))
			c := connect(t, s)
			require.NoError(t, copyTree(c, "/gen2", "/restore2", map[uint64]string{}))
			ok, wrong, err := c.report("/restore2")
			require.True(t, ok, "%v", wrong)
			require.NoError(t, err, "%v", wrong)
			// A wrong write fails, and is reported with where its bytes come from.
			var large string
			for e := range v.Entries(0) {
				if v.Size(e) > 20_000 {
					large = e.Name
				}
			}
			b, err := c.read("/gen2/"+large, 10_001, 5000)
			require.NoError(t, err)
			require.Len(t, b, 5000)
			if err := c.write("/restore2/"+large, 100, b); !c.wrong(err) {
				t.Errorf("a wrong write is %v", err)
			}
			ok, wrong, err = c.report("/restore2")
			assert.False(t, ok)
			assert.NoError(t, err)
			assert.Contains(t, strings.Join(wrong, "\n"), "at offset 10001")
			err = c.write("/gen2/"+large, 0, []byte("x"))
			assert.ErrorContains(t, err, "only read", "a write to a generation is %v", err)
			_, err = c.read("/gen9/x", 0, 1)
			assert.ErrorContains(t, err, "served are /gen2, /restore2", "a path that is not served is %v", err)
			b, err = c.read("/gen2/"+large, 1<<40, 10)
			assert.NoError(t, err, "behind the end are %d bytes, %v", len(b), err)
			assert.True(t, bytes.Equal(b, nil), "behind the end are %d bytes, %v", len(b), err)
		})
	}
}

// small serves a generation at /gen0, and a restore with the files a, b and c at /restore0.
func small(t *testing.T) *Server {
	t.Helper()
	tr, err := tree.New(tree.Spec{Seed: 3, Size: 1 << 16, Files: 8, Directories: 2, Fanout: 2}, 0)
	require.NoError(t, err)
	v, err := tr.At(0)
	require.NoError(t, err)
	r, err := expect.New(v, ".", expect.Options{Spool: t.TempDir()})
	require.NoError(t, err)
	s := &Server{}
	s.AddView("/gen0", v)
	require.NoError(t, s.AddRestore("/restore0", r))
	for _, name := range []string{"a", "b", "c"} {
		require.NoError(t, s.Create(Entry{Path: "/restore0/" + name, Kind: tree.File}))
	}
	return s
}

// What no kernel would let through is an error, and ends nothing.
func TestMistakesAreRefused(t *testing.T) {
	s := small(t)
	if err := s.Rename("/restore0/a", "/restore0/b/x"); !errors.Is(err, expect.ErrNotDir) {
		t.Errorf("a rename to below a file: %v", err)
	}
	if _, err := s.Stat("/restore0/a"); err != nil {
		t.Errorf("it is gone: %v", err)
	}
	calls := thriftData{s}
	for _, err := range []error{calls.Create(t.Context(), nil), calls.SetAttributes(t.Context(), nil)} {
		assert.ErrorContains(t, err, "does not exist", "a call without its entry")
	}
}

// A client that removes or renames what it was shown still sees all that follows.
func TestListGoesOnAfterANameThatIsGone(t *testing.T) {
	s := small(t)
	require.NoError(t, s.Remove("/restore0/a"))
	all, more, err := s.List("/restore0", "a", 0)
	if assert.NoError(t, err) {
		assert.False(t, more)
		if assert.Len(t, all, 2) {
			assert.Equal(t, "/restore0/b", all[0].Path)
			assert.Equal(t, "/restore0/c", all[1].Path)
		}
	}
	if _, _, err := s.List("/gen0", "a", 0); !errors.Is(err, expect.ErrNotExist) {
		t.Errorf("after a name that a generation never had: %v", err)
	}
}
