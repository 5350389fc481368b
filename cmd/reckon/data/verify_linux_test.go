package data

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/data/damage"
)

// output runs a command that must end with the wanted error, and returns what it printed.
func output(t *testing.T, want error, args ...string) string {
	t.Helper()
	var out strings.Builder
	cmd := command(args...)
	cmd.SetOut(&out)
	if err := cmd.ExecuteContext(t.Context()); !errors.Is(err, want) {
		t.Fatalf("%v: got %v, want %v\n%s", args, err, want, &out)
	}
	return out.String()
}

// generateHosts generates three trees of so many regular files, and returns their parent.
func generateHosts(t *testing.T, files int) string {
	config := filepath.Join(t.TempDir(), "hosts.yaml")
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(config, []byte("hosts: [{count: 3}]"), 0o600))
	output(t, nil, "generate", dir, "--config", config, "--module=HugeDirectory", "--size=200KiB", "--no-owners",
		"--symlink-probability=0", "--hole-probability=0", fmt.Sprint("--files=", files))
	return dir
}

func flipByte(path string) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	content[len(content)/2] ^= 1
	return errors.Join(os.Chmod(path, 0o600), os.WriteFile(path, content, 0))
}

// countedKinds adds up the counts in verify's JSON, and checks them against its lists.
func countedKinds(t *testing.T, dir string) map[damage.Kind]int64 {
	all := map[damage.Kind]int64{}
	for line := range strings.Lines(output(t, exitDamaged, "verify", dir, "--cached", "--json")) {
		var r damage.Report
		require.NoError(t, json.Unmarshal([]byte(line), &r))
		var sum int64
		for kind, n := range r.Kinds {
			all[kind] += n
			sum += n
		}
		assert.LessOrEqual(t, len(r.Damage), damage.MaxDamage, "want %d in all", sum)
		assert.Equal(t, int64(len(r.Damage))+r.More, sum, "want %d in all", sum)
	}
	return all
}

func TestTheWorstDamageIsNamedFirst(t *testing.T) {
	steps := []struct { // from the mildest to the worst
		kind  damage.Kind
		plant func(file string) error
	}{
		{damage.Extra, func(file string) error { return os.WriteFile(file+"~", nil, 0o600) }},
		{damage.Content, flipByte},
		{damage.Missing, os.Remove},
	}
	sizes := []int{5, 20, 40}
	if !testing.Short() {
		sizes = append(sizes, damage.MaxDamage/2+20) // it overflows the lists
	}
	for seed, perHost := range sizes {
		rng := rand.New(rand.NewPCG(uint64(seed), 0))
		dir := generateHosts(t, perHost)
		files, err := filepath.Glob(filepath.Join(dir, "host*", "[a-z]*.*"))
		require.NoError(t, err)
		rng.Shuffle(len(files), func(i, j int) { files[i], files[j] = files[j], files[i] })
		spoilAttributes := func(file string) {
			require.NoError(t, errors.Join(os.Chmod(file, 0o607), os.Chtimes(file, time.Time{}, time.Unix(1, 0))))
		}
		for _, file := range files {
			spoilAttributes(file)
		}
		plot := filepath.Join(t.TempDir(), "wrong.svg")
		for i, step := range steps {
			require.NoError(t, step.plant(files[i]))
			out := output(t, exitDamaged, "verify", dir, "--cached", "--plot", plot)
			want := fmt.Sprintf(`^%s~?: %s: `, regexp.QuoteMeta(strings.TrimPrefix(files[i], dir+"/")), step.kind)
			if !regexp.MustCompile(want).MatchString(out) {
				t.Errorf("seed %d: got %.100q, want %s", seed, out, want)
			}
			if got := strings.Contains(out, filepath.Dir(files[i])+": all content is right"); got != (i == 0) {
				t.Errorf("seed %d, %s: content is called right: got %v, want %v", seed, step.kind, got, !got)
			}
		}
		spoilAttributes(files[1])
		left := int64(len(files) - 1)
		want := map[damage.Kind]int64{"missing": 1, "content": 1, "extra": 1, "mode": left, "time": left}
		if got := countedKinds(t, dir); !maps.Equal(got, want) {
			t.Errorf("seed %d: got %v, want %v", seed, got, want)
		}
		svg, err := os.ReadFile(plot)
		require.NoError(t, err)
		for _, want := range []string{filepath.Base(files[1]), "1 missing, 1 content, 1 extra"} {
			if !strings.Contains(string(svg), want) {
				t.Errorf("seed %d: the plot lacks %q", seed, want)
			}
		}
		host := filepath.Join(dir, fmt.Sprint("host", 1+seed%3))
		require.NoError(t, os.RemoveAll(host))
		if seed%2 == 0 {
			require.NoError(t, os.Mkdir(host, 0o700))
		}
		for format, want := range map[string]string{
			"--json=false": host + ": missing: ", "--json": fmt.Sprintf(`{"directory":%q,"ok":false`, host),
		} {
			if out := output(t, exitDamaged, "verify", dir, "--cached", format); !strings.HasPrefix(out, want) {
				t.Errorf("seed %d: got %.200q, want %q first", seed, out, want)
			}
		}
	}
}
