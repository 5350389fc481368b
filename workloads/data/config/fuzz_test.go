package config

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

// FuzzParse reads configuration files: what is taken describes trees that can be made.
func FuzzParse(f *testing.F) {
	text, err := os.ReadFile("testdata/article.yaml")
	require.NoError(f, err)
	f.Add(text)
	f.Add([]byte("hosts:\n- count: 2\n  parameters: {size: 1e30GiB, files: -1}\n"))
	f.Add([]byte("hosts: &a\n- *a\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		c, err := Parse(text, nil)
		if err != nil {
			return
		}
		require.NotEmpty(t, c.Hosts, "%q has %d hosts", text, len(c.Hosts))
		require.LessOrEqual(t, len(c.Hosts), MaxHosts, "%q has %d hosts", text, len(c.Hosts))
		for _, h := range c.Hosts {
			err := h.Spec.Validate()
			require.NoError(t, err, "%q makes %+v", text, h.Spec)
		}
	})
}
