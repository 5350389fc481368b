package etcd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
	"golang.org/x/mod/semver"
	"google.golang.org/grpc"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/external"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

var _ admin.Prefiller = (*etcd)(nil)

// dataSource has the flags that give members data before they start.
type dataSource struct {
	snapshot filePath
	size     uint64 // bytes
}

func (d *dataSource) bind(fs *pflag.FlagSet) {
	fs.Var(&d.snapshot, "from-snapshot",
		"start the cluster from an etcdctl snapshot or a member's db file. The file is not changed, and its keys "+
			"and values do not appear in the results")
	flags.SizeVar(fs, &d.size, "database-size", 0, "start the cluster with a database of this size, such as 2GiB")
}

// filePath is the value of a flag that names a file. It is absolute, so that a rerun finds the file.
type filePath string

func (p *filePath) Type() string   { return "file" }
func (p *filePath) String() string { return string(*p) }

func (p *filePath) Set(s string) error {
	if s == "" {
		return errors.New("want the name of a file")
	}
	path, err := filepath.Abs(s)
	*p = filePath(path)
	return err
}

// String returns the flag that was given, for messages.
func (d dataSource) String() string {
	if d.snapshot != "" {
		return "--from-snapshot " + string(d.snapshot)
	}
	return "--database-size " + flags.Size(d.size)
}

// checkDataSource returns the errors that are known without reading a file.
func (e *etcd) checkDataSource(s reckon.Setting) error {
	switch {
	case e.data == dataSource{}:
		return nil
	case e.data.snapshot != "" && e.data.size > 0:
		return errors.New("--from-snapshot and --database-size both give the cluster its data; use one of them")
	case s.Simulated:
		return fmt.Errorf("%s: simulated members have no database file", e.data)
	}
	return e.checkQuota(int64(e.data.size))
}

// checkQuota returns an error if a member with a database of that size would accept no write.
func (e *etcd) checkQuota(bytes int64) error {
	for _, member := range e.configurations() {
		limit, err := strconv.ParseInt(e.flagOf(member, "quota-backend-bytes"), 0, 64)
		if err != nil { // not given
			limit = runQuotaBytes
		}
		// etcd takes 0 for its default, and a negative quota for none.
		if limit = cmp.Or(limit, defaultQuotaBytes); limit > 0 && bytes >= limit {
			return fmt.Errorf("%s: a database of %s leaves no room in the quota of %s; raise it, as in "+
				"--etcd-flag quota-backend-bytes=%d", e.data, human.Size(float64(bytes)), human.Size(float64(limit)),
				max(2*bytes, defaultQuotaBytes))
		}
	}
	return nil
}

// HasUserData reports whether the cluster starts from a snapshot.
func (e *etcd) HasUserData() bool { return e.data.snapshot != "" }

// Dataset reads the whole snapshot. It refuses one that is damaged, from a newer etcd, or too large for the quota.
func (e *etcd) Dataset(ctx context.Context) (*reckon.Dataset, error) {
	if e.data == (dataSource{}) {
		return nil, nil
	}
	s := summaryOfFilled(int64(e.data.size))
	if e.HasUserData() {
		var err error
		if s, err = inspectDatabase(ctx, string(e.data.snapshot)); err != nil {
			return nil, fmt.Errorf("%s: %w", e.data, err)
		}
	}
	running := minorVersion(e.knownVersion())
	if semver.IsValid("v"+running) && semver.Compare("v"+s.Version, "v"+running) > 0 {
		return nil, fmt.Errorf("%s: it is from etcd %s, which etcd %s cannot read; use the system %s@v%[2]s",
			e.data, s.Version, running, e.name)
	}
	return &reckon.Dataset{Bytes: s.Bytes, Revision: s.Revision, SHA256: s.SHA256, Prefix: s.Prefix}, e.checkQuota(s.Bytes)
}

// dataset returns what the members started with: for an empty store, its revision alone.
func (e *etcd) dataset() reckon.Dataset {
	if e.program.Data == nil {
		return reckon.Dataset{Revision: reckon.FirstRevision}
	}
	return *e.program.Data
}

// WriteDataset copies the snapshot, or fills a database.
func (e *etcd) WriteDataset(ctx context.Context, file string, progress func(bytes int64)) error {
	if e.HasUserData() {
		return copySnapshot(ctx, file, string(e.data.snapshot), e.dataset().SHA256, progress)
	}
	return fillDatabase(ctx, file, int64(e.data.size), progress)
}

// Prefill runs etcdutl snapshot restore. The raft log then begins with a snapshot, so that a member that joins later
// is sent the whole database.
func (e *etcd) Prefill(file string, m reckon.Member, peers []reckon.Member) reckon.Command {
	c := e.restoreCommand(file, m, peers, "reckon")
	c.Args = append(c.Args, "--skip-hash-check") // the file is a plain database
	return c
}

// loggedKey matches the field in which etcd logs a key when it finds its index broken (server/storage/mvcc).
var loggedKey = regexp.MustCompile(`"key": ?"(?:[^"\\]|\\.)*"`)

// loggedRequest matches a request that etcd logs or traces because it was slow, from its first key to the end of the
// quoted string. Before etcd 3.4, lines of the debug log end with a request that is not quoted. The reads of
// datasetIndex.Compare begin and end at keys of the dataset.
var loggedRequest = regexp.MustCompile(`\b(key:\\"|range_begin:)((?:[^"\\]|\\.)*)|request content = .*range_end:.*`)

// Redact removes keys from a line of etcd's log. It keeps the requests of the load. etcd logs no stored value.
func (e *etcd) Redact(line []byte) []byte {
	line = loggedRequest.ReplaceAllFunc(line, func(request []byte) []byte {
		parts := loggedRequest.FindSubmatch(request)
		if prefix := e.dataset().Prefix; prefix != "" && bytes.HasPrefix(parts[2], []byte(prefix)) {
			return request
		}
		return []byte("(hidden)")
	})
	return loggedKey.ReplaceAll(line, []byte(`"key":"(hidden)"`))
}

// loadLeaseBase is added to the load's lease IDs to keep them apart from those of a snapshot. Every process of a run
// must use the same value.
const loadLeaseBase = 0x7ec0 * leaseIDSpan

// prefixOptions confine a client to the dataset's prefix, so that it can neither read nor change the user's keys.
func (e *etcd) prefixOptions() []grpc.DialOption {
	prefix := e.dataset().Prefix
	if prefix == "" {
		return nil
	}
	return (&guest{access: external.Access{Prefix: prefix}, base: loadLeaseBase, permanent: true}).options()
}

// ownChange strips the dataset's prefix from a change and applies mapChange. own is false for a change that is part of
// the dataset.
func (e *etcd) ownChange(c history.Change, stored string) (_ history.Change, own bool) {
	d := e.dataset()
	if c.Key, own = strings.CutPrefix(c.Key, d.Prefix); !own || c.Revision <= d.Revision {
		return history.Change{}, false
	}
	if e.mapChange != nil {
		return e.mapChange(c, stored)
	}
	return c, true
}
