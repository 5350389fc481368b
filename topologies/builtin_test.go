package topologies_test

import (
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

// wanWith returns the layout of wan with the flags, and its notes.
func wanWith(t *testing.T, args string) (reckon.Layout, string) {
	t.Helper()
	w, _ := reckon.Topologies.Lookup("wan")
	fs := pflag.NewFlagSet(w.Name, pflag.ContinueOnError)
	topology := w.New(fs)
	require.NoError(t, fs.Parse(strings.Fields(args)))
	l, err := topology.Layout()
	require.NoError(t, err, args)
	return l, strings.Join(topology.(reckon.Noter).Notes(), "\n")
}

// The first three regions of each cloud are in the eastern United States, in western Europe, and in Tokyo.
func TestCloudMatricesFitTheGlobe(t *testing.T) {
	const kmPerMillisecond = 200 // of light in fibre
	distances := map[link.Path]time.Duration{{From: "n1", To: "n2"}: 5400, {From: "n1", To: "n3"}: 10800, {From: "n2", To: "n3"}: 9200}
	for cloud, regions := range map[string]string{"aws": "19", "gcp": "20", "azure": "47"} {
		l, notes := wanWith(t, "--wan-matrix "+cloud+" --number-nodes "+regions)
		file, err := os.ReadFile("regions_" + cloud + ".csv")
		_, year, _ := strings.Cut(notes, "measured in ")
		if assert.NoError(t, err, "%s: %q; want the year of the date in its file", cloud, notes) {
			if assert.NotEmpty(t, year, "%s: %q; want the year of the date in its file", cloud, notes) {
				assert.True(t, regexp.MustCompile(`\d [A-Z][a-z]+ `+year).Match(file),
					"%s: got the notes %q (%v), want the year of the date in its file", cloud, notes, err)
			}
		}
		for path, km := range distances {
			got, least := l.Links[path].Delay, km*time.Millisecond/kmPerMillisecond
			assert.GreaterOrEqual(t, got, least, "%s, %s: want one to three times %v", cloud, path, least)
			assert.LessOrEqual(t, got, 3*least, "%s, %s: want one to three times %v", cloud, path, least)
		}
		for path, there := range l.Links {
			back := l.Links[path.Back()]
			apart := l.Regions[path.From] != l.Regions[path.To]
			assert.Equal(t, apart, there.Delay > 0,
				"%s, from %s to %s", cloud, l.Regions[path.From], l.Regions[path.To])
			assert.LessOrEqual(t, (there.Delay - back.Delay).Abs(), there.Delay/10+5*time.Millisecond,
				"%s, from %s to %s", cloud, l.Regions[path.From], l.Regions[path.To])
		}
	}
}

func TestRegionsOfACloudGetItsRoundTrips(t *testing.T) {
	for regions, same := range map[string]string{
		"us-east-1,eu-west-1,ap-northeast-1":    "--wan-matrix aws",
		"us-east1,us-east1,europe-west1":        "--wan-matrix gcp",
		"EastUS,westeurope,japaneast":           "--wan-matrix azure",
		"us-east-1,eu-west-1 --link-loss 1":     "--wan-matrix aws",
		"dc1,dc2,dc3":                           "--link-latency 20ms",
		"us-east-1,eu-west-1 --link-latency 1s": "--link-latency 1s",
	} {
		got, _ := wanWith(t, "--wan-regions "+regions)
		want, _ := wanWith(t, "--wan-regions "+regions+" "+same)
		if !maps.Equal(got.Links, want.Links) {
			t.Errorf("%s: got the links %v, want those of %s", regions, got.Links, same)
		}
	}
}

func TestRegionsAreFoundAsPeopleWriteThem(t *testing.T) {
	w, _ := reckon.Topologies.Lookup("wan")
	for _, tc := range []struct{ matrix, regions, clients, want string }{
		{"AWS", "US-EAST-1,eu-west-1", "us-east-1", "us-east-1"},
		{"Azure", "East US,Korea Central", "Korea Central", "koreacentral"},
		{"azure", "East US,East US 2", "eastus2", "eastus2"},
		{"Public-Cloud", "Tokyo,London", "london", "london"},
		{"rtt,a b,ab;a b,,8;ab,8,", "a b,ab", "ab", "ab"},
		{"aws", "us-east-1,ap-northeast-2", "us-east-1", `aws has no times for "ap-northeast-2"; give`},
		{"azure", "eastus,Qatar Central", "eastus", `azure has no times for "Qatar Central"; give`},
		{"public-cloud", "london,tokio", "london", `did you mean "tokyo"`},
	} {
		fs := pflag.NewFlagSet(w.Name, pflag.ContinueOnError)
		topology := w.New(fs)
		args := []string{"--wan-matrix", tc.matrix, "--wan-regions", tc.regions, "--client-regions", tc.clients}
		require.NoError(t, fs.Parse(args))
		l, err := topology.Layout()
		if got := l.Regions["c1"]; got != tc.want {
			assert.ErrorContains(t, err, tc.want, "%q", args)
		}
	}
}

// Earlier releases read --wan-matrix aws as the name of a file.
func TestAFileWinsOverTheCloudOfItsName(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("aws", []byte("rtt,a,b\na,,8\nb,8,\n"), 0o666))
	require.NoError(t, os.Mkdir("gcp", 0o777))
	for name, want := range map[string]string{"aws": "a", "gcp": "us-east1"} {
		if l, _ := wanWith(t, "--number-nodes 2 --wan-matrix "+name); l.Regions["n1"] != want {
			t.Errorf("%s: got n1 in %s, want %s", name, l.Regions["n1"], want)
		}
	}
}
