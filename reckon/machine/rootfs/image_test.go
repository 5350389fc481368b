package rootfs

import (
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func inspectOutput(config string) []byte {
	return []byte(`[{"Id": "sha256:1", "Os": "linux", "Architecture": "` + runtime.GOARCH + `"` + config + `}]`)
}

// Docker 29 omits the empty fields that earlier engines print as null.
func TestImageWithoutVariablesIsDecoded(t *testing.T) {
	for _, config := range []string{``, `, "Config": null`, `, "Config": {}`, `, "Config": {"Env": null}`} {
		got, err := decodeImage(inspectOutput(config))
		assert.NoError(t, err, "%q", config)
		assert.Equal(t, "sha256:1", got.ID, "%q", config)
		assert.Nil(t, got.Config.Env, "%q", config)
	}
}

func TestImageForAnotherPlatformIsRefused(t *testing.T) {
	_, err := decodeImage([]byte(`[{"Os": "windows", "Architecture": "amd64"}]`))
	if assert.Error(t, err) {
		assert.True(t, strings.HasPrefix(err.Error(), "it is for windows/amd64; want "), "got %v", err)
	}
}

func TestUnpackedImageKeepsItsConfiguration(t *testing.T) {
	found, err := decodeImage(inspectOutput(
		`, "Config": {"Env": ["A=1\n2"], "Cmd": ["kv"], "Healthcheck": {"Interval": 2000000000}}`))
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, saveConfig(dir, found.Config))
	want := ImageConfig{Env: []string{"A=1\n2"}, Cmd: []string{"kv"}, Healthcheck: &Healthcheck{Interval: 2 * time.Second}}
	if got := Unpacked(filepath.Join(dir, "root")).Image; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func FuzzDecodeImage(f *testing.F) {
	f.Add(inspectOutput(`, "Config": {"Env": ["A=b"]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		if got, err := decodeImage(data); err == nil && got.Architecture != runtime.GOARCH {
			t.Errorf("accepted an image for %q", got.Architecture)
		}
	})
}
