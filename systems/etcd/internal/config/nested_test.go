package config

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestALiteralSettingOfEtcdIsUsed(t *testing.T) {
	const env = "env: [{name: ETCD_MAX_WALS, value: '3'}]"
	checkReadsThree(t,
		"etcd: {maxWals: 3}", "a: {etcd: {config: {max_wals: '3', snapshotCount: ''}}}", "maxWals: 3\nlogLevel: info",
		"{image: {repository: example/etcd}, config: {maxWals: 3}}", "{image: {tag: 3.6.4}, args: [--max-wals=3]}",
		"etcd: {command: [etcd, --max-wals=3]}", "etcd: {maxWals: 1, "+env+"}",
		"etcd: {maxWals: 3, backup: {maxWals: 1}, operator: {maxWals: 2}}",
		"{a: {etcd: {maxWals: 3}}, b: {etcd: {dataDir: /d, replicas: 3}}}",
		"{x: &x {maxWals: 3}, etcd: {<<: *x}}",
		"{kind: EtcdCluster, spec: {pod: {"+env+"}}}", "{kind: Etcd, spec: {logLevel: Normal, etcd: {maxWals: 3}}}",
		"{kind: List, items: [{kind: EtcdCluster, spec: {etcdOptions: [--max-wals=3]}, status: {maxWals: 1}}]}",
		"{kind: EtcdCluster, spec: {containers: [{name: etcd, "+env+"}, {name: a, args: [--max-wals=1]}]}}",
		"{kind: Pod, spec: {containers: [{image: own, "+env+"}]}}",
		"services: {db: {image: own, command: --max-wals=3}}",
	)
	checkFiles(t, map[string]string{"{etcd: {replicaCount: 5}, other: 1}": ""})
	const unread = "in a place that reckon cannot read"
	checkParts(t, map[string]string{
		"etcd: {autoCompactionMode: revision}":                           "auto-compaction-mode=revision",
		"other: {autoCompactionMode: revision}":                          unread,
		"{image: {repository: app}, maxWals: 3, etcd: {args: [a=b]}}":    unread,
		"{kind: EtcdBackup, spec: {maxWals: 3}}":                         unread,
		"{kind: Pod, spec: {containers: [{image: a, " + env + "}, {}]}}": unread,
		"etcd:\n  maxWals: 3\n  config:\n    maxWals: 1":                 "different values on line 4 and line 2",
		"etcd: {maxWals: $N}":                                            "has a variable",
		"snapshot-count: 5\nmaxWals: 3":                                  "maxWals=3 snapshot-count=5",
	})
}

func TestNotesNameTheLinesOfSettings(t *testing.T) {
	for file, want := range map[string]string{
		"# maxWals is\nbackup: {maxWals: 1}\netcd:\n  maxWals: 3":               "etcd.maxWals on line 4",
		"x: &x\n  - a\n  - maxWals: 3\netcd: *x":                                "etcd.1.maxWals on line 3",
		"# --max-wals\nkind: Pod\nspec: {containers: [{args: [--max-wals=3]}]}": "max-wals on line 3",
	} {
		c, err := Parse([]byte(file), knownFlags(), around)
		got := strings.Join(c.Notes, "; ")
		assert.NoError(t, err, "%q", file)
		assert.Contains(t, got, want, "%q", file)
	}
}

func TestTheTagOfAnotherImageIsNoVersionOfEtcd(t *testing.T) {
	for image, want := range map[string]string{"a/etcd-fips:3.4.1": "a/etcd-fips:3.4.1", "a/store:3.4.1": ""} {
		file := "{kind: Pod, spec: {containers: [{image: '" + image + "', args: [--max-wals=3]}]}}"
		c, err := Parse([]byte(file), knownFlags(), around)
		if assert.NoError(t, err, image) {
			assert.Equal(t, want, c.Members[0].Image, image)
		}
	}
}
