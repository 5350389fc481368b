package etcd

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// importArguments returns the system and the flags of a run with these arguments, without etcd's default quota.
func importArguments(t *testing.T, arguments []string, into plan.ImportTarget) ([]string, error) {
	t.Helper()
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	e := newEtcd(fs, "etcd", true, edition{})
	fs.IntVar(&into.Nodes, nodesFlag, 3, "")
	fs.String("wan-regions", "", "")
	require.NoError(t, fs.Parse(arguments))
	given := plan.Flags{}
	fs.Visit(func(f *pflag.Flag) { given[f.Name] = plan.FlagValues(f) })
	system, flags, _, err := e.ImportFlags(given, into)
	all := []string{system}
	for _, name := range slices.Sorted(maps.Keys(flags)) {
		for _, value := range flags[name] {
			if value != defaultQuota.Name+"="+defaultQuota.Value {
				all = append(all, "--"+name+"="+value)
			}
		}
	}
	return all, err
}

type importCase struct{ file, arguments, want string }

// checkImports expects each file to give exactly the wanted run, or an error that contains what follows "error: ".
func checkImports(t *testing.T, into plan.ImportTarget, cases []importCase) {
	t.Helper()
	for _, tc := range cases {
		path := filepath.Join(t.TempDir(), "config")
		require.NoError(t, os.WriteFile(path, []byte(tc.file), 0o600))
		all, err := importArguments(t, append(strings.Fields(tc.arguments), "--etcd-config="+path), into)
		got := strings.ReplaceAll(strings.Join(all, " "), "--etcd-flag=", "")
		if cause, wantsError := strings.CutPrefix(tc.want, "error: "); wantsError {
			assert.ErrorContains(t, err, cause, "%q %s: %s", tc.file, tc.arguments, got)
		} else if err != nil || got != tc.want {
			t.Errorf("%q %s: got %s, %v; want %s", tc.file, tc.arguments, got, err, tc.want)
		}
	}
}

func TestAFlagSettlesWhatAFileLeavesOpen(t *testing.T) {
	const timeout = "T=5000\nx && T=500\netcd --election-timeout $T"
	const wals = "etcd --name a --max-wals 3 &\netcd --name b --data-dir /b"
	checkImports(t, plan.ImportTarget{}, []importCase{
		{timeout, "", "error: on line 2, but has a value from line 1; write one value in the file, " +
			"or choose one value with --failure-timeout"},
		{timeout, "--failure-timeout=5s", "etcd --failure-timeout=5s"},
		{wals, "", "error: --etcd-flag max-wals=VALUE"},
		{wals, "--etcd-flag=n1:max-wals=3", "error: --etcd-flag max-wals=VALUE"},
		{wals, "--etcd-flag=max-wals=4", "etcd max-wals=4"},
		{"x && ETCD_PRE_VOTE=false", "", "error: the system etcd-no-pre-vote"},
		{"x && ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK=true", "", "error: --etcd-flag feature-gates=VALUE"},
		{"EnvironmentFile=-gone\nExecStart=etcd --name a", "", "error: no tuning, and gone on line 1 does not exist"},
		{"EnvironmentFile=-gone\nExecStart=etcd --max-wals 3", "", "etcd max-wals=3"},
	})
}

func TestInitialClusterGivesTheNumberOfNodes(t *testing.T) {
	const five = "initial-cluster: a=u,a=v,b=u,c=u,d=u,e=u"
	checkImports(t, plan.ImportTarget{}, []importCase{
		{five, "", "etcd --number-nodes=5"},
		{five, "--number-nodes=3", "etcd --number-nodes=3"},
		{five, "--wan-regions=x,y,z", "etcd --wan-regions=x,y,z"},
		{"initial-cluster: a=u", "", "etcd"},
		{"etcd --initial-cluster a=u\netcd --initial-cluster a=u,b=u,c=u,d=u", "", "etcd --number-nodes=4"},
		{"etcd --initial-cluster a=u,b=u,c=u,d=u --initial-cluster-state existing", "", "etcd --number-nodes=4"},
	})
}

func TestTwoMembersCountOnlyInANewCluster(t *testing.T) {
	const two = "etcd --initial-cluster a=http://$A:2380,b=http://$B:2380"
	checkImports(t, plan.ImportTarget{}, []importCase{
		{two, "", "etcd --number-nodes=2"},
		{two + " --initial-cluster-state new", "", "etcd --number-nodes=2"},
		{two, "--number-nodes=3", "etcd --number-nodes=3"},
		{two, "--wan-regions=x,y,z", "etcd --wan-regions=x,y,z"},
		{two + " --initial-cluster-state existing", "", "etcd"},
		{two + " --initial-cluster-state $(state)", "", "etcd"},
		{two + ",b=http://$C:2380", "", "etcd"},
		{`etcd --initial-cluster "$(hostname)=u,$(peer 1)=v,c=w"`, "", "etcd"},
		{two + ",$OTHERS", "", "etcd"},
		{two + "$OTHERS", "", "etcd"},
		{"initial-cluster: 'a=u{% for h in hosts %},{{ h }}=u{% endfor %}'", "", "etcd"},
		{"x || C=a=u,b=u\netcd --initial-cluster $C", "", "etcd"},
	})
}

func TestReplicasOfEtcdGiveTheNumberOfNodes(t *testing.T) {
	set := func(replicas, container string) string {
		return "{kind: StatefulSet, spec: {replicas: " + replicas + ", template: {spec: {containers: [" +
			container + "]}}}}"
	}
	const env, member = "\nextraEnvVars: [{name: ETCD_MAX_WALS, value: '3'}]", "{image: etcd}"
	checkImports(t, plan.ImportTarget{}, []importCase{
		{set("5", member), "", "etcd --number-nodes=5"},
		{set("2", member), "", "etcd --number-nodes=2"},
		{set("1", member), "", "etcd"},
		{set("5", member), "--number-nodes=3", "etcd --number-nodes=3"},
		{set("3", "{image: etcd, args: ['--initial-cluster=a=u,b=u']}"), "", "etcd"},
		{set("5", "{image: own, args: [--max-wals=3]}"), "", "etcd max-wals=3 --number-nodes=5"},
		{set("5", "{image: app}") + "\n---\n" + set("3", member), "", "etcd"},
		{"replicaCount: 5" + env, "", "etcd max-wals=3 --number-nodes=5"},
		{"{replicaCount: 2, image: {repository: example/etcd}}", "", "etcd --number-nodes=2"},
		{"{replicaCount: 7, etcd: {replicaCount: 5, grpcProxy: {replicas: 9}}}", "", "etcd --number-nodes=5"},
		{"{replicaCount: 5, etcd: {extraArgs: [max-wals=3], persistence: {size: 8}}}", "", "etcd max-wals=3"},
		{"replicaCount: 5\nimage: {repository: app}" + env, "", "etcd max-wals=3"},
		{"replicaCount: 5\nextraEnvVars: [{name: ETCD_ENDPOINTS, value: e}]", "", "error: no setting of etcd"},
		{"{replicaCount: 2, image: {repository: example/etcd-operator}}", "", "error: no setting of etcd"},
		{"{kind: EtcdCluster, spec: {size: 5, version: 3.5.9}}", "", "etcd snapshot-count=100000 --number-nodes=5"},
		{"{kind: KubeadmControlPlane, spec: {replicas: 5, etcd: {extraArgs: [max-wals=3]}}}", "", "etcd max-wals=3"},
	})
}

func TestAChartDoesNotLoseWhatCannotBeRead(t *testing.T) {
	chart := func(keys string) string { return "etcd: {replicaCount: 3, " + keys + "}" }
	checkImports(t, plan.ImportTarget{}, []importCase{
		{chart("extraEnvVarsCM: a"), "", "error: line 1: etcd.extraEnvVarsCM may hold settings"},
		{chart("extraEnvVarsSecret: a"), "", "error: etcd.extraEnvVarsSecret may hold settings"},
		{"{image: {repository: a/etcd}, existingConfigmap: a}", "", "error: existingConfigmap may hold settings"},
		{chart("existingConfigmap: '', metrics: {extraEnvVarsCM: a}") + "\nextraEnvVarsCM: a", "", "etcd"},
		{chart("election_timeout_ms: 5000"), "", "error: election-timeout: etcd.election_timeout_ms on line 1"},
		{chart("electionTimeoutMs: 5000"), "--failure-timeout=5s", "etcd --failure-timeout=5s"},
		{chart("heartbeat_ms: 500"), "", "error: --etcd-flag heartbeat-interval=VALUE"},
		{chart("quota: 8Gi"), "", "error: --etcd-flag quota-backend-bytes=VALUE"},
		{chart("snapshot: {count: 5}"), "", "error: --etcd-flag snapshot-count=VALUE"},
		{chart("compaction: {retention: 1h}"), "", "error: --etcd-flag auto-compaction-retention=VALUE"},
		{chart("quota: 8Gi, quotaBackendBytes: 9000000"), "", "etcd quota-backend-bytes=9000000"},
		{chart("auth: {client: {secureTransport: true}}"), "", "error: cannot read that key; add --tls"},
		{chart("peerUrlTls: {secretRef: {name: a}}"), "", "error: peer-cert-file: etcd.peerUrlTls.secretRef.name"},
		{chart("tls: {enabled: true}"), "--tls=all", "etcd --tls=all"},
		{chart("tls: {enabled: false}, ingress: {tls: true}, backup: {quota: 1Gi}, quota: ''"), "", "etcd"},
		{"etcd: {tls: true}", "", "error: no setting of etcd"},
	})
}

func TestReplicasAloneGiveAWarning(t *testing.T) {
	for file, want := range map[string]bool{"etcd: {replicas: 3}": true, "etcd: {replicas: 3, maxWals: 3}": false} {
		e := &etcd{preVote: true, configFile: filepath.Join(t.TempDir(), "values.yaml")}
		require.NoError(t, os.WriteFile(e.configFile, []byte(file), 0o600))
		_, _, imported, err := e.ImportFlags(plan.Flags{configFlag: {e.configFile}}, plan.ImportTarget{Nodes: 3})
		require.NoError(t, err)
		got := strings.Join(imported.Warnings, "; ")
		if warns := strings.Contains(got, "found no tuning") && strings.Contains(got, "kubectl logs"); warns != want {
			t.Errorf("%q: got the warnings %q, want one that offers the log: %v", file, got, want)
		}
	}
}

func TestOneRefusalNamesEverySettingAndOffersTheLog(t *testing.T) {
	const script = "etcd --election-timeout $A --max-wals $B --max-txn-ops many --cert-file c --listen-client-urls $C"
	var cases []importCase
	for _, part := range []string{
		"election-timeout: its value", "max-wals: its value", "max-txn-ops=many: ", "add --tls",
		"--failure-timeout DURATION", "--etcd-flag max-wals=VALUE",
	} {
		cases = append(cases, importCase{script, "", "error: " + part})
	}
	for _, file := range []string{script, "", "etcd $(flags)", "etcd:\n  args: {{ a | b }}: c", ". gone\netcd"} {
		cases = append(cases, importCase{file, "", "error: journalctl -u etcd > etcd.log"})
	}
	checkImports(t, plan.ImportTarget{}, cases)
}

func composeFile(commands ...string) string {
	file := "services:\n"
	for i, command := range commands {
		file += fmt.Sprintf("  etcd%d: {command: etcd --max-wals 3 %s}\n", i+1, command)
	}
	return file
}

func TestEachNodeGetsTheTuningOfItsMember(t *testing.T) {
	const slow = "--election-timeout 5000 --heartbeat-interval 500"
	checkImports(t, plan.ImportTarget{}, []importCase{
		{composeFile("", "--pre-vote=false", "--max-wals 9"), "",
			"etcd n1:max-wals=3 n2:max-wals=3 n2:pre-vote=false n3:max-wals=9"},
		{
			composeFile("", slow), "--number-nodes=2",
			"etcd max-wals=3 n1:election-timeout=1000 n1:heartbeat-interval=100 " +
				"n2:election-timeout=5000 n2:heartbeat-interval=500 --failure-timeout=1s --number-nodes=2",
		},
		{composeFile("", "--max-txn-ops 9"), "",
			"error: differ in max-txn-ops, but the run has 3 nodes; add --number-nodes 2"},
		{composeFile("", "--max-txn-ops 9"), "--etcd-flag=max-txn-ops=5", "etcd max-wals=3 max-txn-ops=5"},
		{composeFile("--name a", "--name b"), "", "etcd max-wals=3"},
	})
	checkImports(t, plan.ImportTarget{Simulated: true}, []importCase{
		{composeFile("", "", slow), "", "error: simulated nodes cannot differ"},
		{composeFile("", "", "--max-txn-ops 9"), "", "etcd"},
	})
}

func TestAnOlderImageBringsItsDefaults(t *testing.T) {
	image := func(tag string) string { return "docker run example/etcd:" + tag + " etcd --name a" }
	checkImports(t, plan.ImportTarget{}, []importCase{
		{image("v3.4.16"), "", "etcd-no-pre-vote snapshot-count=100000"},
		{image("v3.4.16") + " --pre-vote --snapshot-count 5", "", "etcd snapshot-count=5"},
		{image("v3.4.16"), "--etcd-binary=/etcd", "etcd --etcd-binary=/etcd"},
		{image("3.5.21-0"), "", "etcd snapshot-count=100000"},
		{image("v3.6.0"), "", "etcd"},
	})
}

func TestTLSIsCertainOrRefused(t *testing.T) {
	var cases []importCase
	for _, urls := range []string{
		"{{ scheme }}://h:1", "http{{ s }}://h:1", "<%= @scheme %>://h:1", "__SCHEME__://h:1", "${SCHEME}://h:1",
		"`scheme`://h:1", "$URL,http://h:1", "http://h:1,{{ url }}", "{{ urls }}",
	} {
		for prefix, flag := range map[string]string{"": "listen-client-urls", "peer-": "listen-peer-urls"} {
			plain := "etcd --" + flag + " '" + urls + "'"
			certified := plain + " --" + prefix + "cert-file c"
			cases = append(cases,
				importCase{certified, "", "error: " + flag + " on line 1 begins with a variable; add --tls"},
				importCase{certified, "--tls=all", "etcd --tls=all"}, importCase{plain, "", "etcd"})
		}
	}
	const secure = "--listen-client-urls https://h:1"
	checkImports(t, plan.ImportTarget{}, append(cases, []importCase{
		{"etcd --cert-file c --listen-client-urls 'http://{{ ip }}:1,http://$IP:2'", "", "etcd"},
		{"etcd --cert-file c --listen-client-urls 'https://h:1,{{ scheme }}://h:2'", "", "etcd --tls=all"},
		{"etcd --name a " + secure + "\netcd --name b --listen-client-urls https://g:1", "", "etcd --tls=all"},
		{"etcd " + secure + " --listen-peer-urls http://h:2", "", "etcd --tls=clients"},
		{"etcd --peer-auto-tls", "", "etcd --tls=peers"},
		{"x && export ETCD_CERT_FILE=c\netcd", "", "error: under a condition on line 1; add --tls"},
		{"etcd " + secure + "\netcd --listen-client-urls http://h:1", "", "error: on line 1 and line 2; add --tls"},
		{composeFile(secure, ""), "", "error: its members differ in listen-client-urls"},
	}...))
}

func TestTheTuningOfReplacedServicesApplies(t *testing.T) {
	into := func(commands ...string) plan.ImportTarget {
		return plan.ImportTarget{Services: func() (all []plan.StoreService) {
			for _, command := range commands {
				all = append(all, plan.StoreService{File: "compose.yaml", Command: strings.Fields(command)})
			}
			return all
		}}
	}
	got, err := importArguments(t, nil, into("etcd --name a"))
	assert.NoError(t, err, "without tuning")
	assert.Equal(t, "[]", fmt.Sprint(got), "without tuning")
	tuned := into("--feature-gates=CompactHashCheck=true", "etcd --feature-gates=CompactHashCheck=true "+
		"--election-timeout 5000 --heartbeat-interval 500 --listen-client-urls http://h:1,https://h:2")
	first, err := importArguments(t, nil, tuned)
	const own = "--etcd-flag=n2:election-timeout=5000"
	require.NoError(t, err, "want the timeout for n2, and no TLS")
	require.Contains(t, first, own, "want the timeout for n2, and no TLS")
	require.NotContains(t, first, "--tls=all", "want the timeout for n2, and no TLS")
	again, err := importArguments(t, first[1:], tuned)
	assert.NoError(t, err, "with the flags of its own plan")
	assert.True(t, slices.Equal(again, first), "with the flags of its own plan: got %q, %v, want %q", again, err, first)
}
