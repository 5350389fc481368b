package etcd

import (
	"context"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

var write, read = reckon.Op{Kind: history.Write}, reckon.Op{Kind: history.Read}

// TestEveryErrorIsDecided has a row for each error that etcd can answer, and reads etcd's source to
// be sure of it: an error that is new in some version fails here until someone has read what it
// means.
func TestEveryErrorIsDecided(t *testing.T) {
	const unknown, failed = history.Unknown, history.Failed
	rows := map[string]struct {
		err  error
		want history.Outcome // of a write that was sent
	}{
		"ErrGRPCRequestTooManyRequests":  {rpctypes.ErrGRPCRequestTooManyRequests, failed},
		"ErrGRPCRequestTooLarge":         {rpctypes.ErrGRPCRequestTooLarge, failed},
		"ErrGRPCInvalidAuthToken":        {rpctypes.ErrGRPCInvalidAuthToken, failed},
		"ErrGRPCEmptyKey":                {rpctypes.ErrGRPCEmptyKey, failed},
		"ErrGRPCNotCapable":              {rpctypes.ErrGRPCNotCapable, failed},
		"ErrGRPCNotSupportedForLearner":  {rpctypes.ErrGRPCNotSupportedForLearner, failed},
		"ErrGRPCInvalidClientAPIVersion": {rpctypes.ErrGRPCInvalidClientAPIVersion, failed},
		"ErrGRPCNoLeader":                {rpctypes.ErrGRPCNoLeader, failed},
		"ErrGRPCPermissionDenied":        {rpctypes.ErrGRPCPermissionDenied, failed},
		"ErrGRPCAuthOldRevision":         {rpctypes.ErrGRPCAuthOldRevision, failed},
		"ErrGRPCUserEmpty":               {rpctypes.ErrGRPCUserEmpty, failed},

		// On its way when the wait for it ended.
		"ErrGRPCTimeout":                    {rpctypes.ErrGRPCTimeout, unknown},
		"ErrGRPCTimeoutDueToLeaderFail":     {rpctypes.ErrGRPCTimeoutDueToLeaderFail, unknown},
		"ErrGRPCTimeoutDueToConnectionLost": {rpctypes.ErrGRPCTimeoutDueToConnectionLost, unknown},
		"ErrGRPCTimeoutWaitAppliedIndex":    {rpctypes.ErrGRPCTimeoutWaitAppliedIndex, unknown},
		"ErrGRPCLeaderChanged":              {rpctypes.ErrGRPCLeaderChanged, unknown},
		"ErrGRPCStopped":                    {rpctypes.ErrGRPCStopped, unknown},
		"ErrGRPCCanceled":                   {rpctypes.ErrGRPCCanceled, unknown},
		"ErrGRPCDeadlineExceeded":           {rpctypes.ErrGRPCDeadlineExceeded, unknown},
		// Applied all the same, perhaps.
		"ErrGRPCNoSpace": {rpctypes.ErrGRPCNoSpace, unknown},
		"ErrGRPCCorrupt": {rpctypes.ErrGRPCCorrupt, unknown},
	}
	for _, name := range []string{ // those that no put of ours can meet: nobody has to trust them
		"ErrGRPCKeyNotFound", "ErrGRPCValueProvided", "ErrGRPCLeaseProvided", "ErrGRPCTooManyOps", "ErrGRPCDuplicateKey", "ErrGRPCInvalidSortOption",
		"ErrGRPCCompacted", "ErrGRPCFutureRev", "ErrGRPCLeaseNotFound", "ErrGRPCLeaseExist", "ErrGRPCLeaseTTLTooLarge", "ErrGRPCWatchCanceled",
		"ErrGRPCMemberExist", "ErrGRPCPeerURLExist", "ErrGRPCMemberNotEnoughStarted", "ErrGRPCMemberBadURLs", "ErrGRPCMemberNotFound", "ErrGRPCMemberNotLearner",
		"ErrGRPCLearnerNotReady", "ErrGRPCTooManyLearners", "ErrGRPCClusterIDMismatch", "ErrGRPCClusterIdMismatch",
		"ErrGRPCRootUserNotExist", "ErrGRPCRootRoleNotExist", "ErrGRPCUserAlreadyExist", "ErrGRPCUserNotFound", "ErrGRPCRoleAlreadyExist", "ErrGRPCRoleNotFound",
		"ErrGRPCRoleEmpty", "ErrGRPCAuthFailed", "ErrGRPCPermissionNotGiven", "ErrGRPCRoleNotGranted", "ErrGRPCPermissionNotGranted", "ErrGRPCAuthNotEnabled",
		"ErrGRPCInvalidAuthMgmt", "ErrGRPCNotLeader", "ErrGRPCUnhealthy", "ErrGRPCBadLeaderTransferee",
		"ErrGRPCWrongDowngradeVersionFormat", "ErrGRPCInvalidDowngradeTargetVersion", "ErrGRPCClusterVersionUnavailable", "ErrGRPCDowngradeInProcess", "ErrGRPCNoInflightDowngrade",
	} {
		rows[name] = struct {
			err  error
			want history.Outcome
		}{}
	}
	for _, name := range rpctypesErrors(t) {
		row, ok := rows[name]
		if !ok {
			t.Errorf("%s has no row: decide whether it means that a put had no effect", name)
		}
		delete(rows, name)
		if row.err == nil {
			continue
		}
		for how, err := range map[string]error{"as gRPC answers it": row.err, "as etcd's client makes of it": rpctypes.Error(row.err)} {
			if got := outcome(write, true, err); got != row.want {
				t.Errorf("a write that met %s %s is %v, want %v", name, how, got, row.want)
			}
			if got := outcome(read, true, err); got != history.Failed {
				t.Errorf("a read that met %s %s is %v, want failed", name, how, got)
			}
			for _, verb := range []history.Verb{history.Grant, history.Revoke} {
				if got := outcome(reckon.Op{Kind: history.Write, Verb: verb}, true, err); got != row.want {
					t.Errorf("a %v that met %s %s is %v, want %v", verb, name, how, got, row.want)
				}
			}
			want := history.Unknown // one that a member passed on may have had its effect before
			if slices.Contains([]string{"ErrGRPCNotCapable", "ErrGRPCNotSupportedForLearner", "ErrGRPCInvalidClientAPIVersion"}, name) {
				want = history.Failed
			}
			if got := outcome(reckon.Op{Kind: history.Write, Verb: history.KeepAlive}, true, err); got != want {
				t.Errorf("a keep-alive that met %s %s is %v, want %v", name, how, got, want)
			}
		}
	}
	for name := range rows {
		t.Errorf("%s has a row, and etcd has it no more", name)
	}
}

// rpctypesErrors returns the names of all errors in etcd's rpctypes, from its source.
func rpctypesErrors(t *testing.T) (names []string) {
	t.Helper()
	dir, err := exec.Command("go", "list", "-f", "{{.Dir}}", "go.etcd.io/etcd/api/v3/v3rpc/rpctypes").Output()
	require.NoError(t, err)
	f, err := parser.ParseFile(token.NewFileSet(), filepath.Join(strings.TrimSpace(string(dir)), "error.go"), nil, 0)
	require.NoError(t, err)
	ast.Inspect(f, func(n ast.Node) bool {
		if v, ok := n.(*ast.ValueSpec); ok && strings.HasPrefix(v.Names[0].Name, "ErrGRPC") {
			names = append(names, v.Names[0].Name)
		}
		return true
	})
	if len(names) < 50 {
		t.Fatalf("found only %d errors in %s", len(names), strings.TrimSpace(string(dir)))
	}
	return names
}

func TestOtherErrors(t *testing.T) {
	for _, row := range []struct {
		name string
		sent bool
		err  error
		want history.Outcome // of a write
	}{
		{"no error", true, nil, history.OK},
		{"the time is up, and it was sent", true, context.DeadlineExceeded, history.Unknown},
		{"the time is up, and it never was", false, context.DeadlineExceeded, history.Failed},
		{"cancelled, and it was sent", true, context.Canceled, history.Unknown},
		{"the connection broke under it", true, status.Error(codes.Unavailable, "error reading from server: EOF"), history.Unknown},
		{"raft had no leader to send it to", true, status.Error(codes.Unknown, "raft proposal dropped"), history.Failed},
		{"raft is stopping", true, status.Error(codes.Unknown, "raft: stopped"), history.Unknown},
		{"too long for the server", true, status.Error(codes.ResourceExhausted, "grpc: received message larger than max (2000001 vs. 2000000)"), history.Failed},
		{"too long for the client", true, status.Error(codes.ResourceExhausted, "trying to send message larger than max (2097200 vs. 2097152)"), history.Failed},
		{"full for some other reason", true, status.Error(codes.ResourceExhausted, "stream quota"), history.Unknown},
		{"an error from anywhere", true, errors.New("?"), history.Unknown},
	} {
		if got := outcome(write, row.sent, row.err); got != row.want {
			t.Errorf("%s: %v, want %v", row.name, got, row.want)
		}
		if got := outcome(read, row.sent, row.err); row.err != nil && got != history.Failed {
			t.Errorf("%s: a read is %v, want failed", row.name, got)
		}
	}
}
