package fleet

import (
	"context"
	"errors"
	"math"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

func TestOpIDsAreNotThoseOfScripts(t *testing.T) {
	for _, year := range []int{2026, 2034, 2040} {
		now := time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC)
		caller := new(Caller)
		first := caller.nextOpID(now)
		for range 100_000 {
			id := caller.nextOpID(now)
			require.LessOrEqual(t, id, now.AddDate(-1, 0, 0).Unix(),
				"%d: want one of 32 bits that is no recent Unix time", year)
			require.LessOrEqual(t, id, int64(math.MaxInt32),
				"%d: want one of 32 bits that is no recent Unix time", year)
		}
		for id, want := range map[int64]time.Time{first: now, now.Unix(): now, now.UnixMicro(): {}, 5: {}} {
			if got := (Generation{OpID: strconv.FormatInt(id, 10)}).When(now.Add(time.Hour)); !got.Equal(want) {
				t.Errorf("%d: operation %d: got the time %v, want %v", year, id, got, want)
			}
		}
	}
}

func TestCallerWithoutPermissionDoesNotRetry(t *testing.T) {
	c := newCluster(t, 1)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	admin := c.client()
	must := func(_ any, err error) { t.Helper(); c.must(err) }
	for _, name := range []string{"root", "guest", "tester"} {
		must(admin.RoleAdd(ctx, name))
		must(admin.UserAdd(ctx, name, "secret"))
		must(admin.UserGrantRole(ctx, name, name))
	}
	must(admin.RoleGrantPermission(ctx, "tester", root, clientv3.GetPrefixRangeEnd(root),
		clientv3.PermissionType(clientv3.PermReadWrite)))
	must(admin.AuthEnable(ctx))
	for user, want := range map[string]error{
		"": rpctypes.ErrUserEmpty, "guest": rpctypes.ErrPermissionDenied, "tester": nil,
	} {
		caller, err := Call(ctx, Etcd{Endpoints: c.endpoints(), User: user, Password: "secret"})
		c.must(err)
		if _, err := caller.Await(ctx, 0); !errors.Is(err, want) {
			t.Errorf("user %q: got %v, want %v", user, err, want)
		}
		caller.Close()
	}
}
