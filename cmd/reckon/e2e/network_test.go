package e2e_test

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/validity"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// networkRun makes a run of etcd in which n1 leads at first, and expects it to be valid. The timeline may be "".
func networkRun(t *testing.T, arguments, timeline string, more ...string) (dir string, s results.Summary) {
	t.Helper()
	return networkRunWith(t, nil, arguments, timeline, more...)
}

// networkRunWith is networkRun with further environment variables.
func networkRunWith(t *testing.T, env []string, arguments, timeline string, more ...string) (
	dir string, s results.Summary,
) {
	t.Helper()
	command := append(strings.Fields("etcd simple "+arguments+" --link-latency 12ms"), more...)
	if !slices.Contains(command, "--leader") {
		command = append(command, "--leader", "n1")
	}
	if timeline != "" {
		command = append(command, "--faults", timeline)
	}
	return validRun(t, env, command)
}

// validRun makes a real run with further environment variables, and expects it to be valid.
func validRun(t *testing.T, env, command []string) (dir string, s results.Summary) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "run")
	var out []byte
	var err error
	resultstest.Real(t.Logf, dir, func() int {
		run := exec.Command(commandLink(t), append(command, "--result-location", dir)...)
		run.Env = append(os.Environ(), env...)
		if out, err = run.CombinedOutput(); err != nil {
			needRoot(t, run, string(out))
		}
		return run.ProcessState.ExitCode()
	})
	text, readErr := os.ReadFile(filepath.Join(dir, "summary.json"))
	require.NoError(t, err, "%v: %v\n%s", command, err, out)
	require.NoError(t, readErr, "%v: %v\n%s", command, readErr, out)
	if err := json.Unmarshal(text, &s); err != nil {
		t.Fatalf("%v: %v\n%s", command, err, out)
	}
	return dir, s
}

// idleClient holds one idle connection to the client port of each node. When one ends, it logs that.
const idleClient = `: >"$1"
for n in 1 2 3; do
	(
		exec 3<>/dev/tcp/10.1.0.$n/2379
		printf 'GET /version HTTP/1.1\r\nHost: etcd\r\n\r\n' >&3
		cat <&3 >/dev/null
		echo "n$n" >>"$1"
	) &
done
sleep 600
`

// idleClientFlags returns the flags that run idleClient, and the file in which it logs.
func idleClientFlags(t *testing.T) (flags []string, log string) {
	script := filepath.Join(t.TempDir(), "client")
	log = filepath.Join(t.TempDir(), "ended")
	require.NoError(t, os.WriteFile(script, []byte(idleClient), 0o666))
	return []string{"--app", "bash " + script + " " + log, "--app-rules=false"}, log
}

// All nodes close the client's connections. It learns that only from n1, the control, whose connection was not dropped.
func TestDroppedConnectionsStaySilent(t *testing.T) {
	t.Parallel()
	needHosts(t)
	flags, log := idleClientFlags(t)
	networkRun(t, "app --duration 7s", "drop-connections from=app to=n2,n3 at=2s; reset target=all at=5s", flags...)
	if ended, err := os.ReadFile(log); string(ended) != "n1\n" {
		t.Errorf("the client saw its connections to %q end (%v), want only n1", ended, err)
	}
}

// n2 loses power, and n3, the control, is killed.
func TestPowerCutClosesNoConnection(t *testing.T) {
	expectSilentPowerCut(t, "leader target=n3 at=6s for=500ms")
}

// The kernels of WSL2 and Docker Desktop lack SOCK_DESTROY. The control resets the idle connection to n3.
func TestPowerCutAndResetWithoutSockDestroy(t *testing.T) {
	expectSilentPowerCut(t, "reset target=n3 at=6s", "RECKON_TEST_SOCK_DESTROY=off")
}

// expectSilentPowerCut cuts the power of n2, and expects that an idle client notices only the control's fault on n3.
func expectSilentPowerCut(t *testing.T, control string, env ...string) {
	t.Parallel()
	needHosts(t)
	flags, log := idleClientFlags(t)
	dir, _ := networkRunWith(t, env, "app --duration 8s --pcap",
		"power-cut target=n2 at=2s for=500ms; "+control, flags...)
	if ended, err := os.ReadFile(log); string(ended) != "n3\n" {
		t.Errorf("the idle client saw its connections to %q end (%v), want only n3", ended, err)
	}
	type ends = [2]netip.AddrPort // n2's end and the peer's
	old := map[ends]bool{}
	closed := map[ends]bool{}
	asked := map[ends]bool{}
	cut := false
	resets := 0
	for _, s := range readSegments(t, filepath.Join(dir, "pcap", "n2.pcapng")) {
		cut = cut || strings.Contains(s.comments, "injected power-cut")
		connection := ends{s.from, s.to}
		switch {
		case s.from.Addr() != netip.MustParseAddr("10.1.0.2"):
			asked[ends{s.to, s.from}] = cut
		case !cut || s.flags&flagSYN != 0:
			old[connection] = !cut
			closed[connection] = closed[connection] || s.flags&flagFIN != 0
		case !old[connection]:
		case closed[connection]: // etcd closed it before the cut, and the kernel may keep it in TIME_WAIT
		case s.flags&flagRST != 0 && asked[connection]:
			resets++
		default:
			t.Errorf("after its power cut, n2 sent a segment with the flags %#x from %v to %v (in reply: %t), "+
				"want only resets in reply", s.flags, s.from, s.to, asked[connection])
		}
	}
	if resets == 0 {
		t.Error("no peer that sent on an old connection got a reset")
	}
}

// Flags of a TCP segment (RFC 9293, section 3.1).
const flagFIN, flagSYN, flagRST = 1, 2, 4

// A segment is a captured TCP segment, with the comments on it and on the other packets since the previous segment.
type segment struct {
	from, to netip.AddrPort
	flags    byte
	comments string
}

func readSegments(t *testing.T, pcapng string) (all []segment) {
	const packetBlock, lengthAt, frameAt, ethernet, protocolTCP = 6, 20, 28, 14, 6
	file, err := os.ReadFile(pcapng)
	require.NoError(t, err)
	for comments := ""; len(file) > 0; {
		block := file[:binary.LittleEndian.Uint32(file[4:])]
		if file = file[len(block):]; binary.LittleEndian.Uint32(block) != packetBlock {
			continue
		}
		comments += string(block[frameAt+binary.LittleEndian.Uint32(block[lengthAt:]):])
		ip := block[frameAt+ethernet:]
		if ip[9] != protocolTCP {
			continue
		}
		tcp := ip[20:]
		end := func(addr, port []byte) netip.AddrPort {
			return netip.AddrPortFrom(netip.AddrFrom4([4]byte(addr)), binary.BigEndian.Uint16(port))
		}
		all = append(all, segment{end(ip[12:], tcp), end(ip[16:], tcp[2:]), tcp[13], comments})
		comments = ""
	}
	return all
}

// A follower forwards writes on Raft's connections, which it has to every node. Keep-alives need another connection to
// the leader. An idle one from the cluster's start can stay open for 10 s, so the test resets n1's connections to the
// next leader. Only Raft dials again before new connections are refused.
func TestNodeThatCannotDialLosesLeases(t *testing.T) {
	t.Parallel()
	needHosts(t)
	for direction, wantLost := range map[string]bool{"from=n1 to=nodes": true, "from=nodes to=n1": false} {
		t.Run(direction, func(t *testing.T) {
			t.Parallel()
			_, s := networkRun(t,
				"uniform,lease --balance sticky --rate 20 --lease-ttl 8s --failure-timeout 3s --duration 23s",
				"reset at=4s from=n1 to=n3; refuse at=6s for=16s "+direction+"; move-leader at=8s target=n3",
				"--leader", "n2")
			if l := s.Findings.Leases; (l != nil && l.N > 0) != wantLost {
				t.Errorf("got leases %+v, want some lost: %t", l, wantLost)
			}
			if why := answers.seen(s); why != "" {
				t.Error(why)
			}
		})
	}
}

// The entry with a name in place of the role is the control.
func TestRepeatedFaultFollowsTheLeader(t *testing.T) {
	t.Parallel()
	needHosts(t)
	_, s := networkRun(t, "uniform --rate 20 --duration 11s --fault-every 5s --fault-for 4s --etcd-verify all",
		"pause at=1s; slow-link at=1s target=n1 latency=1ms")
	hitN1 := map[string][]bool{}
	for _, k := range s.Injections {
		hitN1[k.Fault] = append(hitN1[k.Fault], strings.Contains(k.Detail, "n1"))
	}
	if got := fmt.Sprint(hitN1); got != "map[pause:[true false] slow-link:[true true]]" {
		t.Errorf("whether each injection hit n1: %s", got)
	}
}

// The leader has more to send than its rate allows. With --link-rate, the control, each follower gets that rate.
func TestHostRateLimitsTheLeader(t *testing.T) {
	t.Parallel()
	needHosts(t)
	const rate = 4e6
	limits := []string{"--host-rate 4mbit", "--link-rate 4mbit"}
	if testenv.Exhaustive() {
		limits = append(limits, "--host-rate 4mbit --number-nodes 5", "--host-rate 4mbit --number-nodes 9")
	}
	for _, limit := range limits {
		t.Run(limit, func(t *testing.T) {
			t.Parallel()
			path, _ := networkRun(t, "uniform none --duration 6s --failure-timeout 3s --balance sticky --rate 50 "+
				"--write-ratio 1 --payload-size 8000 --max-key 3 "+limit, "")
			dir, err := results.Open(path)
			require.NoError(t, err)
			h, _, err := dir.History()
			require.NoError(t, err)
			sent := sentBy(h, "n1")
			shared := strings.HasPrefix(limit, "--host-rate")
			t.Logf("the leader sent %.3f Mbit/s", sent/1e6)
			if within := math.Abs(sent/rate-1) < 0.05; within != shared {
				t.Errorf("within 5 %% of the rate: %v", within)
			}
			p, _, err := dir.PlanAgain()
			require.NoError(t, err)
			p.Options.HostRate = rate
			if found := fmt.Sprint(validity.Violated(p, h)); strings.Contains(found, "--host-rate allows") == shared {
				t.Errorf("as a record of --host-rate, it violates %s", found)
			}
		})
	}
}

// sentBy returns the median of the host's sampled rates, in bits a second.
func sentBy(h *history.History, host string) float64 {
	samples := link.ReadTraffic(h)
	total := make([]float64, len(samples.To))
	for path, rates := range samples.Rates {
		for i, kBPerSecond := range rates {
			if path.From == host {
				total[i] += 8000 * kBPerSecond
			}
		}
	}
	slices.Sort(total)
	return total[len(total)/2]
}
