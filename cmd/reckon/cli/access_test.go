package cli

import (
	"crypto/tls"
	"net"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Endpoints mean what they mean to etcdctl: a scheme decides about TLS, and without one the certificates do.
func TestEach(t *testing.T) {
	secure := &tls.Config{}
	for _, c := range []struct {
		given string
		tls   *tls.Config
		url   string // "" where it is refused
	}{
		{"10.0.0.1:2379", nil, "http://10.0.0.1:2379"},
		{"10.0.0.1:2379", secure, "https://10.0.0.1:2379"},
		{"http://10.0.0.1:2379", secure, "http://10.0.0.1:2379"},
		{"https://etcd-1.etcd:2379/", secure, "https://etcd-1.etcd:2379"},
		{"[::1]:2379", nil, "http://[::1]:2379"},
		{"10.0.0.1", nil, ""}, {"ftp://10.0.0.1:2379", nil, ""}, {"http://a:b@10.0.0.1:2379", nil, ""}, {"http://10.0.0.1:2379/v3", nil, ""}, {"unix:///run/etcd", nil, ""},
	} {
		all, err := ExistingCluster{Endpoints: []string{c.given}, TLS: c.tls}.ParseEndpoints()
		switch {
		case (err != nil) != (c.url == ""):
			t.Errorf("%s: %v", c.given, err)
		case err == nil && (all[0].URL != c.url || (all[0].TLS != nil) != (c.url[:5] == "https")):
			t.Errorf("%s: %+v, want %s", c.given, all[0], c.url)
		}
	}
}

// A flag that is given wins over etcdctl's variable, which wins over the default.
func TestFromEnviron(t *testing.T) {
	t.Setenv("ETCDCTL_ENDPOINTS", "a:1,b:2")
	t.Setenv("ETCDCTL_USER", "root:secret")
	t.Setenv("ETCDCTL_COMMAND_TIMEOUT", "9s")
	var a AccessFlags
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	a.BindAll(fs)
	require.NoError(t, fs.Parse([]string{"--user", "me:mine"}))
	require.NoError(t, AccessFromEnviron(fs))
	c, err := a.Cluster()
	assert.NoError(t, err)
	assert.Equal(t, []string{"a:1", "b:2"}, c.Endpoints)
	assert.Equal(t, "me", c.User)
	assert.Equal(t, "mine", c.Password)
	assert.Equal(t, 11.0, c.Patience.Seconds())
}

// What is wrong with an endpoint is said without the password that it has.
func TestEndpointWithPassword(t *testing.T) {
	for _, given := range []string{"http://me:secret@10.0.0.1:2379", "me:secret@10.0.0.1", "http://me:secret@%zz"} {
		_, err := (ExistingCluster{Endpoints: []string{given}}).ParseEndpoints()
		if assert.Error(t, err, given) {
			assert.NotContains(t, err.Error(), "secret", given)
		}
	}
	a := AccessFlags{endpoints: []string{"http://me:secret@10.0.0.1 :2379"}}
	_, err := a.Cluster()
	if assert.Error(t, err) {
		assert.NotContains(t, err.Error(), "secret")
	}
}

func FuzzEach(f *testing.F) {
	for _, s := range []string{"10.0.0.1:2379", "https://[fe80::1%25eth0]:2379", "http://:2379", "%zz:1"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, given string) {
		all, err := ExistingCluster{Endpoints: []string{given}}.ParseEndpoints()
		if err != nil {
			return
		}
		host, port, err := net.SplitHostPort(all[0].Address)
		assert.NoError(t, err, "%q", given)
		assert.NotEmpty(t, host, "%q", given)
		assert.NotEmpty(t, port, "%q", given)
	})
}
