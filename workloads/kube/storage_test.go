package kube

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestEtcdPrefix(t *testing.T) {
	t.Parallel()
	for flag, want := range map[string]string{
		"scheduler:v=2": "/registry/", "apiserver:etcd-prefix=k8s/": "/k8s/", "apiserver:etcd_prefix=/a/b": "/a/b/",
		"apiserver:etcd-prefix=": "/",
	} {
		var flags Flags
		err := flags.Set(flag)
		assert.NoError(t, err, flag)
		assert.Equal(t, want, flags.EtcdPrefix(), flag)
	}
}

func TestUnreadableStorageIsRefused(t *testing.T) {
	t.Parallel()
	encryption := func(entries string) string {
		file := filepath.Join(t.TempDir(), "encryption.yaml")
		require.NoError(t, os.WriteFile(file, []byte("resources: ["+entries+"]"), 0o600))
		return "encryption-provider-config=" + file
	}
	const all = `{resources: ["*.*"], providers: [{aescbc: {}}, {identity: {}}]}`
	for _, c := range []struct{ flag, want string }{
		{"storage-media-type=application/json", ""},
		{"storage-media-type=application/yaml", "cannot decode"},
		{"etcd-servers-overrides=/events#http://n1:2379", ""},
		{"etcd-servers-overrides=/events#http://n1:2379,/configmaps#http://n2:2379", "only other resources"},
		{encryption(`{resources: [secrets], providers: [{aescbc: {}}]}`), ""},
		{encryption(`{resources: [secrets, configmaps], providers: [{kms: {}}]}`), "encrypts ConfigMaps"},
		{encryption(all), "encrypts ConfigMaps"},
		{encryption(`{resources: [configmaps], providers: [{identity: {}}]}, ` + all), ""},
		{encryption("{"), "is not an EncryptionConfiguration"},
		{"encryption-provider-config=" + filepath.Join(t.TempDir(), "missing"), "missing"},
	} {
		var flags Flags
		require.NoError(t, flags.Set("apiserver:"+c.flag))
		err := flags.CheckStorage()
		assert.Equal(t, c.want == "", err == nil, c.flag)
		assert.Contains(t, fmt.Sprint(err), c.want, c.flag)
	}
}
