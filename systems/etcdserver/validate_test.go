package etcdserver

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/plan"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// planError returns the refusal of a run with these flags, each as name=value, or "<nil>".
func planError(args ...string) string {
	given := plan.Flags{}
	fault := "none"
	for _, arg := range args {
		name, value, _ := strings.Cut(arg, "=")
		given[name] = append(given[name], value)
		if name == "to-setting" {
			fault = "reconfigure"
		}
	}
	_, err := plan.New(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: fault}, given)
	return fmt.Sprint(err)
}

func TestSettingsThatEtcdRefusesAreNotPlanned(t *testing.T) {
	for _, setting := range []string{
		"auto-compaction-retention=1d", "auto-compaction-retention=-1", "auto-compaction-mode=daily",
		"compact-hash-check-time=0s", "tls-min-version=1.2", "cipher-suites=NONE", "enable-log-rotation=true",
		"feature-gates=LeaseCheckpointPersist=true", "listen-metrics-urls=http://metrics.invalid:2381",
	} {
		for _, option := range []string{"etcd-flag", "to-setting"} {
			want := "--" + option + " " + setting + ": etcd would not start on n1"
			if got := planError("tls=all", option+"="+setting, option+"=max-wals=3"); !strings.Contains(got, want) {
				t.Errorf("got %s, want %s", got, want)
			}
		}
	}
}

func TestEachNodeIsValidatedWithAllItsSettings(t *testing.T) {
	const (
		persist    = "feature-gates=LeaseCheckpointPersist=true"
		checkpoint = "feature-gates=LeaseCheckpoint=true"
	)
	for args, want := range map[string]string{
		"etcd-flag=auto-compaction-retention=24h to-setting=auto-compaction-retention=7": "<nil>",
		"etcd-flag=" + checkpoint + " to-setting=" + persist:                             "<nil>",
		"number-nodes=1 etcd-flag=" + persist + " etcd-flag=n1:" + checkpoint:            "<nil>",
		"etcd-flag=" + persist + " etcd-flag=n1:" + checkpoint:                           "not start on n2",

		"tls=all etcd-flag=n3:tls-max-version=TLS1.2 to-setting=tls-min-version=TLS1.3": "not start on n3",

		"etcd-flag=log-level=loud": "--etcd-flag log-level=loud: etcd would not start",
		"etcd-flag=log-format=xml": "--etcd-flag log-format=xml: etcd would not start",
	} {
		if got := planError(strings.Fields(args)...); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", args, got, want)
		}
	}
}

func TestARefusedSettingOfAFileNamesTheFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "etcd.yaml")
	require.NoError(t, os.WriteFile(file, []byte("auto-compaction-retention: 1d\n"), 0o600))
	want := "etcd.yaml: auto-compaction-retention=1d: etcd would not start"
	if got := planError("etcd-config=" + file); !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := planError("etcd-config="+file, "etcd-flag=auto-compaction-retention=24h"); got != "<nil>" {
		t.Errorf("with another value on the command line: got %s, want no refusal", got)
	}
}

func TestValidationOpensNoLogFile(t *testing.T) {
	log := filepath.Join(t.TempDir(), "etcd.log")
	planError("etcd-flag=log-outputs=" + log)
	if _, err := os.Stat(log); !os.IsNotExist(err) {
		t.Errorf("got %v, want no such file", err)
	}
}

// etcd parses the retention just before it opens its data directory, which here is a file.
func TestRetentionsAreParsedAsByTheServer(t *testing.T) {
	for _, retention := range []string{"", "0", "7", "+7", "-7", "1.5", "1.5h", "-1h", "1d", "1h30m", " 1", "1e3"} {
		cfg := embed.NewConfig()
		cfg.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
		cfg.ListenPeerUrls = nil
		cfg.ListenClientUrls = nil
		cfg.Dir = os.DevNull
		cfg.AutoCompactionRetention = retention
		_, theirs := embed.StartEtcd(cfg)
		isRefused := strings.Contains(fmt.Sprint(theirs), "CompactionRetention")
		if ours := validateRetention(retention); (ours != nil) != isRefused {
			t.Errorf("%q: the plan says %v, the server %v", retention, ours, theirs)
		}
	}
}
