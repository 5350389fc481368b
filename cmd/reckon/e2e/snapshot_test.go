package e2e_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/systems"
)

// secret is in every key and value of the snapshot. It is short enough to survive where the record abridges a value.
const secret = "s3cr3tXq7"

// A cluster that starts from a snapshot replaces a member, is valid, and leaves the secret in no file of the result.
func TestRunFromSnapshot(t *testing.T) {
	needHosts(t)
	t.Parallel()
	megabytes := testenv.Scaled(2, 1000)
	snapshot, revision := secretSnapshot(t, megabytes)
	before := fileHash(t, snapshot)

	dir, output, status := runFromSnapshot(t, snapshot, "uniform,watch", "replace-member",
		"--fault-at", "5s", "--fault-for", "1s", "--duration", "8s", "--etcd-flag", "log-level=debug")
	if status != 0 {
		t.Fatalf("exit status %d\n%s", status, output)
	}
	t.Log(output)
	d, err := results.Open(dir)
	require.NoError(t, err)
	s, err := d.ReadSummary()
	require.NoError(t, err)
	assert.Equal(t, results.StatusValid, s.Verdict)
	if assert.NotEmpty(t, s.Injections) {
		assert.True(t, s.Injections[0].Verified)
	}
	p, err := d.ReadPlan()
	require.NoError(t, err)
	data := p.Prepared.Data
	assert.GreaterOrEqual(t, data.Revision, revision,
		"the members started with %+v; the snapshot has %d MB at revision %d", data, megabytes, revision)
	assert.GreaterOrEqual(t, data.Bytes, int64(megabytes)*1e6,
		"the members started with %+v; the snapshot has %d MB at revision %d", data, megabytes, revision)
	if len(filesWith(t, d.Path(results.LogsDir), "received and saved database snapshot")) == 0 {
		t.Error("the new member was sent no database")
	}
	files := filesWith(t, dir, encodings(secret)...)
	assert.Empty(t, files, "the secret is in the output or in %v", files)
	assert.NotContains(t, output, secret, "the secret is in the output or in %v", files)
	if fileHash(t, snapshot) != before {
		t.Error("the snapshot was changed")
	}
}

// The data of a run that is not valid is usually kept as evidence. That of a snapshot is kept only on request.
func TestSnapshotDataIsKeptOnlyOnRequest(t *testing.T) {
	needHosts(t)
	t.Parallel()
	snapshot, _ := secretSnapshot(t, 1)
	for _, keep := range []bool{false, true} {
		dir := filepath.Join(t.TempDir(), "run")
		run := exec.Command("interrupting", filepath.Join(dir, "events.jsonl"), `"subject":"load"`, commandLink(t),
			"etcd", "simple", "uniform", "none", "--number-nodes", "1", "--from-snapshot", snapshot,
			"--keep-data="+strconv.FormatBool(keep), "--result-location", dir)
		output, _ := run.CombinedOutput()
		if status := run.ProcessState.ExitCode(); status != 3 && status != 4 { // inconclusive on a busy machine
			t.Fatalf("exit status %d\n%s", status, output)
		}
		files := filesWith(t, dir, encodings(secret)...)
		outside := func(path string) bool { return !strings.HasPrefix(path, filepath.Join(dir, results.ScratchDir)) }
		assert.Equal(t, keep, len(files) > 0, "--keep-data=%v", keep)
		assert.False(t, slices.ContainsFunc(files, outside), "--keep-data=%v: the secret is in %v", keep, files)
		if bytes.Contains(output, []byte("private data is kept in "+dir)) != keep {
			t.Errorf("--keep-data=%v: the output is\n%s", keep, output)
		}
	}
}

func runFromSnapshot(t *testing.T, snapshot string, args ...string) (dir, output string, status int) {
	dir = filepath.Join(t.TempDir(), "run")
	slow := slowness(t)
	args = slices.Concat([]string{"etcd", "simple"}, args, []string{"--from-snapshot", snapshot, "--result-location", dir})
	status = resultstest.Real(t.Logf, dir, func() int {
		run := exec.Command(commandLink(t), patient(args, slow)...)
		slow = max(slow, slowMachine)
		printed, _ := run.CombinedOutput()
		output = string(printed)
		return run.ProcessState.ExitCode()
	})
	return dir, output, status
}

// secretSnapshot saves a snapshot of a real etcd, and returns its file and revision. That etcd has a compacted
// history, authentication, a lease that would expire during a run, and keys with the names that the load uses.
func secretSnapshot(t *testing.T, megabytes int) (path string, revision int64) {
	host := "http://" + testenv.LoopbackNet(t) + "1"
	ctx := t.Context()
	server := exec.Command(commandLink(t), "--data-dir", t.TempDir(), "--unsafe-no-fsync", "--bcrypt-cost", "4",
		"--listen-client-urls", host+":2379", "--advertise-client-urls", host+":2379", "--listen-peer-urls", host+":2380",
		"--initial-advertise-peer-urls", host+":2380", "--initial-cluster", "default="+host+":2380")
	server.Args[0] = systems.EtcdRole
	require.NoError(t, server.Start())
	defer func() {
		_ = server.Process.Kill()
		_ = server.Wait()
	}()
	config := clientv3.Config{Endpoints: []string{host + ":2379"}, Logger: zap.NewNop()}
	c, err := clientv3.New(config)
	require.NoError(t, err)
	defer c.Close()
	put := func(key, value string, options ...clientv3.OpOption) {
		answer, err := c.Put(ctx, key, value, options...)
		require.NoError(t, err)
		revision = answer.Header.Revision
	}
	for i := range megabytes * 20 {
		put(fmt.Sprintf("%s/%d", secret, i), strings.Repeat(secret+" ", 5000))
	}
	for _, key := range []string{"0", "1", "w0/1", "/reckon/0"} {
		put(key, secret)
	}
	const ttl = 5 // seconds
	lease, err := c.Grant(ctx, ttl)
	require.NoError(t, err)
	put(secret+"/leased", secret, clientv3.WithLease(lease.ID))
	_, compactErr := c.Compact(ctx, revision)
	_, userErr := c.UserAdd(ctx, "root", secret)
	_, roleErr := c.UserGrantRole(ctx, "root", "root")
	_, authErr := c.AuthEnable(ctx)
	require.NoError(t, errors.Join(compactErr, userErr, roleErr, authErr))

	config.Username = "root"
	config.Password = secret
	root, err := clientv3.New(config)
	require.NoError(t, err)
	defer root.Close()
	stream, err := root.SnapshotWithVersion(ctx)
	require.NoError(t, err)
	f, err := os.Create(filepath.Join(t.TempDir(), "snapshot.db"))
	require.NoError(t, err)
	_, err = io.Copy(f, stream.Snapshot)
	require.NoError(t, errors.Join(err, f.Close()))
	return f.Name(), revision
}

// encodings returns the text as it is, in hexadecimal, and in base64 at each of its three alignments.
func encodings(text string) []string {
	all := []string{text, hex.EncodeToString([]byte(text))}
	for skip := range 3 {
		rest := text[skip:]
		all = append(all, base64.StdEncoding.EncodeToString([]byte(rest[:len(rest)/3*3])))
	}
	return all
}

// filesWith returns the files below dir that contain one of the texts.
func filesWith(t *testing.T, dir string, texts ...string) (paths []string) {
	require.NoError(t, filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		if slices.ContainsFunc(texts, func(text string) bool { return bytes.Contains(content, []byte(text)) }) {
			paths = append(paths, path)
		}
		return err
	}))
	return paths
}

func fileHash(t *testing.T, path string) string {
	f, err := os.Open(path)
	require.NoError(t, err)
	defer f.Close()
	hash := sha256.New()
	_, err = io.Copy(hash, f)
	require.NoError(t, err)
	return string(hash.Sum(nil))
}
