package program

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

// toyClient keeps each key in a file. MODE is how it is wrong.
const toyClient = `
while read -r line; do
	id=$(echo "$line" | sed 's/.*"id":\([0-9]*\).*/\1/')
	key=$(echo "$line" | sed 's/.*"key":"\([^"]*\)".*/\1/')
	value=$(echo "$line" | sed -n 's/.*"value":"\([^"]*\)".*/\1/p')
	case $2 in
	text) echo "connected to $1" ;;
	id) id=$((id + 50)) ;;
	ends) exit 1 ;;
	silent) continue ;;
	leaderless) case $line in *'"read"'*) echo "{\"id\":$id,\"outcome\":\"failed\",\"error\":\"not the leader\"}"; continue ;; esac ;;
	slash) case $key in */*) echo "{\"id\":$id,\"outcome\":\"failed\",\"error\":\"404\"}"; continue ;; esac ;;
	words) value=${value%% *} ;;
	refused) echo "{\"id\":$id,\"outcome\":\"failed\",\"error\":\"no such bucket\"}"; continue ;;
	esac
	key=$(echo "$key" | tr / _)
	answer=
	case $line in
	*'"write"'*) [ "$2" = forgets ] || echo "$value" >"$3/$key" ;;
	*) [ -e "$3/$key" ] && answer=",\"value\":\"$(cat "$3/$key")\"" ;;
	esac
	[ "$2" = null ] && [ -z "$answer" ] && answer=',"value":"nil"'
	target=",\"target\":\"$1\""
	[ "$2" = targetless ] && target=
	echo "{\"id\":$id,\"outcome\":\"ok\"$answer$target}"
done`

// Each mistake of a description is named with its key.
func TestProgramTry(t *testing.T) {
	member := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"leader": true, "ready": true, "role": "primary"}`)
	}))
	t.Cleanup(member.Close) // after the parallel tests
	address := member.Listener.Addr().String()
	script := filepath.Join(t.TempDir(), "client.sh")
	require.NoError(t, os.WriteFile(script, []byte(toyClient), 0o666))
	right := statusFields{URL: member.URL, Ready: "ready", Leader: "leader"}
	with := func(change func(*statusFields)) statusFields {
		s := right
		change(&s)
		return s
	}
	for _, c := range []struct {
		status             statusFields
		target, mode, want string
	}{
		{right, address, "", ""},
		{statusFields{}, address, "", ""},
		{with(func(s *statusFields) { s.URL = "http://127.0.0.1:1/" }), address, "", "status.url: n1 does not answer: dial tcp 127.0.0.1:1: connect: connection refused; it accepts connections at " + address},
		{with(func(s *statusFields) { s.Leader = "leadr" }), address, "", `status.leader: the answer has no "leadr"; it has leader, ready, role (answer of n1: ` + "`{"},
		{with(func(s *statusFields) { s.Leader = "role" }), address, "", `status.leader: "role" is "primary": want true or false, or role=VALUE`},
		{with(func(s *statusFields) { s.Leader = "role=master" }), address, "", `status.leader: according to "role=master", no node is the leader; n1 answers ` + "`{"},
		{with(func(s *statusFields) { s.Ready = "role=up" }), address, "", `status.ready: according to "role=up", these nodes are not ready: n1 (` + "`{"},
		{with(func(s *statusFields) { s.Term = "epoch" }), address, "", `status.term: "epoch" is missing, want a number`},
		{statusFields{Command: []string{"sleep", "60"}}, address, "", "status.command: n1 does not answer: timed out after 500ms, the limit for this --failure-timeout: sleep: signal: killed"},
		{right, address, "peerless", "peer is missing: one entry of {peers}"},
		{right, "127.0.0.1:1", "", "target: nothing accepts connections at 127.0.0.1:1"},
		{right, address, "text", "client: a write of \"reckon/serves\" through all members: unknown: the client program printed `connected to"},
		{right, address, "id", "the client program answered with id 51, but was only sent ids 1 to 1"},
		{right, address, "ends", "the client program ended"},
		{statusFields{URL: member.URL}, address, "targetless", "client: its answers must name their target"},
		{right, address, "forgets", `client: it read "" through n1, want "n1 1": either the store did not replicate`},
		{right, address, "null", `client: it read "nil" through all members, want "": a key that does not exist`},
		{right, address, "refused", `client: a write of "reckon/serves" through all members: failed: no such bucket`},
		{right, address, "slash", `client: a write of "reckon/serves" through all members: failed: 404`},
		{right, address, "words", `client: it read "n1" through n1, want "n1 1"`},
		{right, address, "leaderless", `client: a read of "reckon/serves" through n1: failed: not the leader; a run's final reads go through one member each`},
		{right, address, "silent", `client: it gave no answer to a write of "reckon/serves" through all members`},
	} {
		t.Run(c.want, func(t *testing.T) {
			t.Parallel()
			answer := time.Minute
			electionTimeout := time.Minute
			if c.mode == "silent" {
				answer = time.Second
			}
			peer := "{addr}"
			if c.mode == "peerless" {
				peer = ""
			}
			if len(c.status.Command) > 0 {
				electionTimeout = time.Second
			}
			members := []reckon.Member{{Name: "n1"}}
			if c.mode == "targetless" { // which matters where there are several
				members = append(members, reckon.Member{Name: "n2"})
			}
			p := &program{electionTimeout: electionTimeout, description: description{
				Command: []string{"kv", "--peers={peers}"}, Peer: peer, Status: c.status, Target: c.target,
				Client: []string{"sh", script, "{targets}", c.mode, t.TempDir()},
			}}
			err := Try(t.Context(), p, Trial{
				Members: members, Client: "c1", Dial: func(string) reckon.Dial { return systemtest.Direct },
				Listens: func(string) []netip.AddrPort { return []netip.AddrPort{netip.MustParseAddrPort(address)} },
				Say:     func(string) {}, Patient: 100 * time.Millisecond, Answer: answer,
			})
			got := fmt.Sprint(err)
			assert.Contains(t, got, c.want)
			assert.False(t, c.want == "" && err != nil, "got %s", got)
		})
	}
}
