package e2e_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/clitest"
	"github.com/reckon-bench/reckon/cmd/reckon/matrix"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// job is what of deploy/observe/job.yaml decides how its container runs.
type job struct {
	Metadata struct{ Name string }
	Spec     struct {
		Template struct {
			Spec struct {
				NodeSelector map[string]string `yaml:"nodeSelector"`
				HostNetwork  bool              `yaml:"hostNetwork"`
				Containers   []struct {
					Args            []string
					SecurityContext struct {
						RunAsUser                int  `yaml:"runAsUser"`
						AllowPrivilegeEscalation bool `yaml:"allowPrivilegeEscalation"`
						ReadOnlyRootFilesystem   bool `yaml:"readOnlyRootFilesystem"`
						Capabilities             struct{ Drop []string }
					} `yaml:"securityContext"`
					VolumeMounts []struct {
						Name      string
						MountPath string `yaml:"mountPath"`
						ReadOnly  bool   `yaml:"readOnly"`
					} `yaml:"volumeMounts"`
				}
				Volumes []struct {
					Name     string
					HostPath *struct{ Path string } `yaml:"hostPath"`
				}
			}
		}
	}
}

// perZone returns the Jobs that the loop in the manifest's first lines gives to kubectl: those of zones a and b.
func perZone(t *testing.T) []job {
	t.Helper()
	text, err := os.ReadFile(testenv.Path("deploy/observe/job.yaml"))
	loop := regexp.MustCompile(`(?s)for zone in .*?done`).Find(text)
	cmd := exec.Command("sh", "-c", strings.ReplaceAll(string(loop), "\n#", "\n"))
	cmd.Dir = testenv.Path()
	out, failed := cmd.Output()
	err = cmp.Or(err, failed)
	require.NoError(t, err)
	jobs := make([]job, 2)
	documents := yaml.NewDecoder(bytes.NewReader(out))
	for i, zone := range []string{"a", "b"} {
		err := documents.Decode(&jobs[i])
		pod := jobs[i].Spec.Template.Spec
		require.NoError(t, err, zone)
		require.Equal(t, "reckon-observe-"+zone, jobs[i].Metadata.Name,
			"the Job of zone %s is %+v, %v", zone, jobs[i], err)
		require.Len(t, pod.Containers, 1, "the Job of zone %s is %+v, %v", zone, jobs[i], err)
		require.True(t, pod.HostNetwork, "the Job of zone %s is %+v, %v", zone, jobs[i], err)
		require.Equal(t, zone, pod.NodeSelector["topology.kubernetes.io/zone"],
			"the Job of zone %s is %+v, %v", zone, jobs[i], err)
	}
	return jobs
}

// options returns Docker's for the Job's container: with its user, rights and mounts. node is the directory that stands
// for the node's root.
func (j job) options(node string) (options, args []string) {
	pod := j.Spec.Template.Spec
	c := pod.Containers[0]
	// For who tests without being root, the keys are their own, as root's are on a node.
	options = []string{"--user", strconv.Itoa(cmp.Or(c.SecurityContext.RunAsUser, os.Getuid()))}
	if c.SecurityContext.ReadOnlyRootFilesystem {
		options = append(options, "--read-only")
	}
	if !c.SecurityContext.AllowPrivilegeEscalation {
		options = append(options, "--security-opt", "no-new-privileges")
	}
	for _, capability := range c.SecurityContext.Capabilities.Drop {
		options = append(options, "--cap-drop", capability)
	}
	for _, m := range c.VolumeMounts {
		for _, v := range pod.Volumes {
			switch {
			case v.Name != m.Name:
			case v.HostPath == nil: // emptyDir
				options = append(options, "--tmpfs", m.MountPath)
			case m.ReadOnly:
				options = append(options, "-v", filepath.Join(node, v.HostPath.Path)+":"+m.MountPath+":ro")
			default:
				options = append(options, "-v", filepath.Join(node, v.HostPath.Path)+":"+m.MountPath)
			}
		}
	}
	return options, c.Args
}

// start starts the Job on the node of that member, whose root is that directory. Only its load is shorter, and its
// patience as the machine needs it.
func (j job) start(c *containers, member int, node string, slow int) (container string) {
	c.t.Helper()
	err := os.CopyFS(filepath.Join(node, "etc/kubernetes/pki/etcd"), os.DirFS(c.pki.dir))
	require.NoError(c.t, err)
	require.NoError(c.t, os.MkdirAll(filepath.Join(node, "var/lib/reckon"), 0o755))
	options, args := j.options(node)
	shorter := []string{
		fmt.Sprintf("--duration=%ds", 20*slow), fmt.Sprintf("--failure-timeout=%ds", slowMachine), "--command-timeout=30s",
	}
	hostNetwork := []string{"--network", "container:" + c.names[member]}
	return c.start(slices.Concat(hostNetwork, options, []string{c.image}, args, shorter)...)
}

// The Job for kubeadm's control planes runs in reckon's image with the arguments, user, rights and mounts of its
// manifest, on the nodes of two zones, one of which is cut off for a while. Each run is valid by itself; joined, they
// say for whom the cluster was down, whatever the nodes' clocks show.
func TestObserveJob(t *testing.T) {
	c := inContainers(t, "")
	jobs := perZone(t)
	c.pki.issue("healthcheck-client", "kube-etcd-healthcheck-client", time.Hour)
	all := filepath.Join(t.TempDir(), "nodes")
	zones := []string{filepath.Join(all, "zone-a"), filepath.Join(all, "zone-b")}
	var from, to time.Time
	slow := slowness(t)
	if status := resultstest.Real(t.Logf, all, func() (status int) {
		defer func() { slow = slowMachine }()
		from, to, status = c.cutsOff(jobs, zones, slow)
		return status
	}); status != 0 {
		t.Fatalf("exit status %d, want 0", status)
	}
	for _, zone := range zones {
		c.untouched(zone)
		if sum, _ := c.recorded(zone); sum.Verdict != results.StatusValid {
			t.Errorf("%s is %s", zone, sum.Verdict)
		}
	}

	for _, ahead := range []time.Duration{0, time.Hour} {
		setClock(t, zones[1], ahead)
		both := c.merge(zones...)
		const late = 1 // second, until Docker or a client notes what happened
		cut := func(o matrix.JointOutage) bool {
			return o.At[0] < from.Sub(both.From).Seconds()+late && o.At[1] > to.Sub(both.From).Seconds()-late
		}
		a := both.Parts[0]
		b := both.Parts[1]
		if slices.ContainsFunc(a.Outages, cut) || !slices.ContainsFunc(b.Outages, cut) {
			t.Errorf("zone-b alone was cut off, from %v to %v: %+v", from.Sub(both.From), to.Sub(both.From), both.Parts)
		}
		if math.Abs(b.Ahead-float64(ahead.Milliseconds())) > b.Uncertainty+50 { // wall clocks are slewed
			t.Errorf("a clock that is ahead by %v is said to be by %v ms, give or take %v",
				ahead, b.Ahead, b.Uncertainty)
		}
		c.says(both.Answer, "Outage ", " for zone-b", ". 0 of ", " acknowledged writes lost")
	}
}

// cutsOff runs the Job on two nodes, cuts the second off, and fetches the runs into the zones' directories. It returns
// from when to when that was, and the worst exit status.
func (c *containers) cutsOff(jobs []job, zones []string, slow int) (from, to time.Time, status int) {
	a := c.leader()
	b := (a + 1) % len(c.names)
	pods := []string{jobs[0].start(c, a, zones[0]+".node", slow), jobs[1].start(c, b, zones[1]+".node", slow)}
	latest := func(zone string) string { return filepath.Join(zone+".node", "var/lib/reckon/latest") }
	for i, zone := range zones {
		if err := clitest.AwaitMatch(filepath.Join(latest(zone), results.EventsFile), `"load"`); err != nil {
			c.t.Fatal(err, docker(c.t, "logs", pods[i]))
		}
	}
	docker(c.t, "network", "disconnect", c.network, c.names[b])
	from = time.Now()
	time.Sleep(8 * time.Second) // for so long it is away
	to = time.Now()
	docker(c.t, "network", "connect", "--ip", c.addresses[b], c.network, c.names[b])
	for i, zone := range zones {
		status = max(status, c.wait(pods[i]))
		require.NoError(c.t, os.CopyFS(zone, os.DirFS(latest(zone))))
		if sum, h := c.recorded(zone); inLoad(h, to) > sum.Duration { // Docker was too slow for the load
			status = results.StatusInconclusive.Exit()
		}
	}
	return from, to, status
}

// setClock makes the record that of a machine whose clock was ahead by so much more.
func setClock(t *testing.T, run string, ahead time.Duration) {
	t.Helper()
	file := filepath.Join(run, results.EventsFile)
	text, err := os.ReadFile(file)
	epoch := regexp.MustCompile(`"unix_s":([0-9.e+]+)`).FindSubmatch(text)
	require.NoError(t, err, "%s has no time of day", file)
	require.NotNil(t, epoch, "%s has no time of day", file)
	was, err := strconv.ParseFloat(string(epoch[1]), 64)
	moved := strings.Replace(string(text), string(epoch[0]), fmt.Sprintf(`"unix_s":%f`, was+ahead.Seconds()), 1)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, []byte(moved), 0o644))
}

// merge joins the runs, all of which are valid.
func (s *staging) merge(runs ...string) (j matrix.Joint) {
	s.t.Helper()
	both := filepath.Join(s.t.TempDir(), "both")
	out, err := s.reckon(append([]string{"merge", "--output", both}, runs...)...).CombinedOutput()
	s.t.Logf("%s", out)
	require.NoError(s.t, err)
	text, err := os.ReadFile(filepath.Join(both, matrix.JointFile))
	require.NoError(s.t, err)
	err = json.Unmarshal(text, &j)
	require.NoError(s.t, err, "%s", text)
	require.Len(s.t, j.Parts, len(runs), "%s", text)
	return j
}
