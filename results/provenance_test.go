package results

import (
	"os"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// A record names the etcd that is built in by the version of its module.
func TestBuiltInEtcd(t *testing.T) {
	mod, err := os.ReadFile(testenv.Path("go.mod"))
	require.NoError(t, err)
	if got := ThisVersions()["etcd_built_in"]; !strings.Contains(string(mod), "\tgo.etcd.io/etcd/server/v3 v"+got+"\n") {
		t.Errorf("%s is not the version of go.etcd.io/etcd/server/v3 in go.mod", got)
	}
}

func TestBuildVersions(t *testing.T) {
	commit := []debug.BuildSetting{{Key: "vcs.revision", Value: "abc123"}}
	dirty := append(commit, debug.BuildSetting{Key: "vcs.modified", Value: "true"})
	stock := func(version string, settings []debug.BuildSetting) debug.BuildInfo {
		return debug.BuildInfo{Main: debug.Module{Path: modulePath, Version: version}, Settings: settings}
	}
	users := func(replace *debug.Module, settings []debug.BuildSetting) debug.BuildInfo {
		return debug.BuildInfo{
			Main: debug.Module{Path: "example.com/my", Version: "v9.0.0"}, Settings: settings,
			Deps: []*debug.Module{
				{Path: "example.com/other", Version: "v7.0.0"}, {Path: modulePath, Version: "v1.2.0", Replace: replace},
			},
		}
	}
	directory := &debug.Module{Version: "(devel)"}
	fork := &debug.Module{Version: "v1.2.1"}
	for _, tc := range []struct {
		name                       string
		info                       debug.BuildInfo
		linked, release, extension string
	}{
		{"installed", stock("v1.2.0", nil), unreleased, "v1.2.0", ""},
		{"checkout", stock("v1.2.0", dirty), unreleased, "abc123-dirty", ""},
		{"directory", stock("(devel)", nil), unreleased, unreleased, ""},
		{"linked", stock("v1.2.0", dirty), "v1.3.0", "v1.3.0", ""},
		{"dependency", users(nil, dirty), unreleased, "v1.2.0", "example.com/my abc123-dirty"},
		{"installed extension", users(nil, nil), unreleased, "v1.2.0", "example.com/my v9.0.0"},
		{"replaced by a directory", users(directory, commit), unreleased, unreleased, "example.com/my abc123"},
		{"replaced and linked", users(directory, commit), "v1.3.0", "v1.3.0", "example.com/my abc123"},
		{"replaced by a fork", users(fork, commit), unreleased, "v1.2.1", "example.com/my abc123"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			release, extension := buildVersions(&tc.info, tc.linked)
			assert.Equal(t, tc.release, release)
			assert.Equal(t, tc.extension, extension)
		})
	}
}

// A user who changes a fault must still be able to check its earlier runs.
func TestRunOfAnotherExtensionIsOfAnotherVersion(t *testing.T) {
	f := PlanFile{Versions: ThisVersions(), PlanVersion: PlanVersion}
	assert.True(t, f.IsOfThisVersion(),
		"got the versions %v, want those of this program, without an extension", f.Versions)
	assert.Empty(t, f.Versions["extension"], "want those of this program, without an extension")
	f.Versions["extension"] = "example.com/my abc123"
	if f.IsOfThisVersion() {
		t.Error("another program's run is of this version")
	}
}
