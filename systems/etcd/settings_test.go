package etcd

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// reconfigured returns an etcd with these values of --etcd-flag, and these new settings.
func reconfigured(t *testing.T, initial, settings string) *etcd {
	t.Helper()
	e := newEtcd(pflag.NewFlagSet("", pflag.ContinueOnError), "etcd", true, edition{})
	var later flags.Assignments
	for list, values := range map[*flags.Assignments]string{&e.flags: initial, &later: settings} {
		require.NoError(t, list.Replace(strings.Fields(values)))
	}
	e.SetNewSettings(later)
	return e
}

func TestOnlyAReconfiguredMemberHasTheNewSettings(t *testing.T) {
	e := reconfigured(t, "n1:election-timeout=2000", "election-timeout=3000")
	for isReconfigured, want := range map[bool]string{false: "--election-timeout=2000", true: "--election-timeout=3000"} {
		m := reckon.Member{Name: "n1", Addr: netip.MustParseAddr("10.1.0.1"), Reconfigured: isReconfigured}
		got := slices.DeleteFunc(e.Command(m, nil).Args, func(arg string) bool { return !strings.Contains(arg, "election") })
		if !slices.Equal(got, []string{want}) {
			t.Errorf("reconfigured %t: got %v, want %s", isReconfigured, got, want)
		}
	}
}

func TestLimitsCoverOldAndNewSettings(t *testing.T) {
	e := reconfigured(t, "", "election-timeout=3000 max-request-bytes=5000 auto-compaction-retention=1s")
	assert.Equal(t, 3*time.Second, e.maxElectionTimeout())
	assert.Equal(t, 5000, e.maxRequestBytes())
	assert.True(t, e.autoCompacts())
	if got := reconfigured(t, "", "election-timeout=500").maxElectionTimeout(); got != time.Second {
		t.Errorf("with a shorter new timeout: got %v, want 1s", got)
	}
}

func TestNewSettingsAreChecked(t *testing.T) {
	for _, tc := range []struct{ initial, settings, want string }{
		{"", "election-timeout=500 pre-vote=false feature-gates=InitialCorruptCheck=true,CompactHashCheck=true", "<nil>"},
		{"", "election-timeout=499", "at least five times"},
		{"n2:heartbeat-interval=200", "election-timeout=900", "at least five times"},
		{"", "election-timeout=50001", "from 1 to 50000"},
		{"", "heartbeat-interval=1s", "from 1 to 50000"},
		{"", "election-timeout=3000,heartbeat-interval=300", "a comma does not separate"},
		{"", "snapshot-cont=5", `did you mean "snapshot-count"`},
		{"", "data-dir=/", "not possible"},
		{"", "auth-token=jwt", "may be a secret"},
		{"", "n1:snapshot-count=5", "all nodes get the same"},
		{"log-level=warn", "snapshot-count=5", "add --to-setting log-level=info"},
		{"log-level=warn", "log-level=info", "<nil>"},
		{"n2:log-format=console", "snapshot-count=5", "use --to-setting log-format=json"},
		{"", "log-format=console", "use --to-setting log-format=json"},
		{"log-format=console", "log-format=json", "<nil>"},
	} {
		if got := fmt.Sprint(reconfigured(t, tc.initial, tc.settings).checkNewSettings()); !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %s, want %s", tc.settings, got, tc.want)
		}
	}
}

func TestNewSettingsAreVerifiedInTheLog(t *testing.T) {
	const (
		args  = `{"msg":"Running: ","args":["etcd","--max-txn-ops=500","--snapshot-count=7"]}` + "\n"
		start = `{"msg":"starting an etcd server","election-timeout":"3s","snapshot-count":5,"pre-vote":true}` + "\n"
	)
	for _, tc := range []struct{ settings, log, want string }{
		{"election-timeout=3050 snapshot-count=5", args + start, "its log has election-timeout=3s, snapshot-count=5"},
		{"max-txn-ops=500", "not JSON\n" + args + start, "its log has max-txn-ops=500"},
		{"election-timeout=2000", args + start, "was to run with election-timeout=2s, and its log has 3s"},
		{"snapshot-count=7", args + start, "and its log has 5"},
		{"pre-vote=false", args + start, "and its log has true"},
		{"max-txn-ops=400", args + start, "does not show max-txn-ops=400"},
		{"max-txn-ops=500", args, "does not say that it has started"},
	} {
		m := reckon.Member{Name: "n1", Addr: netip.MustParseAddr("10.1.0.1"), Reconfigured: true}
		seen, err := reconfigured(t, "", tc.settings).LoggedSettings(m, []byte(tc.log))
		if got := fmt.Sprint(seen, err); !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %s, want %s", tc.settings, got, tc.want)
		}
	}
}

func FuzzStartLog(f *testing.F) {
	f.Add([]byte(`{"msg":"Running: ","args":["a"]}` + "\n" + `{"msg":"starting an etcd server","x":1}`))
	f.Fuzz(func(t *testing.T, log []byte) {
		if s := readStartLog(log); s.settings != nil && len(s.settings) == 0 {
			t.Errorf("%q: got a start without even its message", log)
		}
	})
}
