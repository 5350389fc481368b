package conditions

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

func write(t *testing.T, content string, names ...string) {
	t.Helper()
	for _, name := range names {
		require.NoError(t, os.WriteFile(name, []byte(content), 0o666))
	}
}

func TestNamedFilesAreInputs(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "a", "app.py", "out.log", "leader", "my regions.csv", "etcd")
	got := slices.Sorted(maps.Keys(NamedInputs(plan.Flags{
		"app": {"python3 app.py --log out.log"}, "fault-target": {"leader"}, "wan-matrix": {"my regions.csv"},
		"etcd-binary": {"./etcd"}, "write-ratio": {"0.5"}, "node-dirs": {"."},
	})))
	if want := []string{"./etcd", "my regions.csv"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOtherProgramsAreNoticed(t *testing.T) {
	t.Chdir(t.TempDir())
	runWith := func(version, program string) results.PlanFile {
		write(t, program, "etcd")
		return results.PlanFile{
			Versions: map[string]string{"reckon": version},
			Prepared: &reckon.Prepared{Path: "etcd", SHA256: sumOf("etcd")},
		}
	}
	first := runWith("v1", "a")
	second := runWith("v2", "b")
	got := (InputSums{}).Changed(first)
	assert.Equal(t, []string{"etcd"}, got, "want etcd for the first run only")
	assert.Empty(t, InputSums{}.Changed(second), "want etcd for the first run only")
	want := []string{
		"The runs had different versions of etcd: 2 with SHA-256 3e23e816, 1 with SHA-256 ca978112.",
		"The runs had different versions of reckon: 1 with v1, 2 with v2.",
	}
	if got := MixedInputs([]results.PlanFile{first, second, second}); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := MixedInputs([]results.PlanFile{second, second}); len(got) > 0 {
		t.Errorf("equal runs have the notes %q", got)
	}
}

func TestAMergeNamesTheFilesThatItCannotCompare(t *testing.T) {
	run := func(private map[string]string) results.PlanFile {
		f := results.PlanFile{
			Flags:    plan.Flags{"from-snapshot": {"large.db"}},
			Import:   &plan.Import{File: "values.yaml"},
			Prepared: &reckon.Prepared{Data: &reckon.Dataset{SHA256: "da7a"}},
		}
		f.Origin.Inputs = map[string]string{"trace.csv": "7ace"}
		f.Origin.Withheld = map[string]string{"values.yaml": "", "large.db": ""}
		maps.Copy(f.Origin.Withheld, private)
		return OnlyInputs(f)
	}
	got := Uncompared([]results.PlanFile{
		run(map[string]string{"app.sh": "", "kept.sh": "1", "once.sh": ""}),
		run(map[string]string{"app.sh": "2", "kept.sh": "1"}),
	})
	if want := "The runs have no hash of app.sh. "; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want it to begin with %q", got, want)
	}
	if got := Uncompared([]results.PlanFile{run(nil), run(nil)}); got != "" {
		t.Errorf("with only comparable files: got %q, want nothing", got)
	}
}

func TestSettingsShowAnEditedConfiguration(t *testing.T) {
	run := func(timeout string) results.PlanFile {
		return OnlyInputs(results.PlanFile{
			Flags:  plan.Flags{"failure-timeout": {timeout}},
			Import: &plan.Import{File: "values.yaml", FlagsBefore: plan.Flags{"failure-timeout": {"1s"}}},
		})
	}
	for timeout, want := range map[string][]string{"2s": nil, "3s": {"The runs had different versions of values.yaml."}} {
		if got := MixedInputs([]results.PlanFile{run("2s"), run(timeout)}); !slices.Equal(got, want) {
			t.Errorf("2s and %s: got %q, want %q", timeout, got, want)
		}
	}
}

func TestMixedInputsNamesTheVersionsOfAnExtension(t *testing.T) {
	run := func(module string) results.PlanFile {
		return results.PlanFile{Versions: map[string]string{"reckon": "v1", "extension": module}}
	}
	want := []string{"The runs had different versions of reckon: 1 with v1 in my a, 1 with v1 in my b."}
	if got := MixedInputs([]results.PlanFile{run("my a"), run("my b")}); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
