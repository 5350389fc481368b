package kube

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// The values of the API server's --storage-media-type that reckon decodes.
const protobufType, jsonType = "application/vnd.kubernetes.protobuf", "application/json"

// values returns all values that were given for the component's flag, in order.
func (f Flags) values(component, name string) (all []string) {
	for _, flag := range f {
		// Kubernetes' programs accept underscores for dashes.
		if flag.Component == component && strings.ReplaceAll(flag.Name, "_", "-") == name {
			all = append(all, flag.Value)
		}
	}
	return all
}

// value returns the last value of the component's flag, or else the default.
func (f Flags) value(component, name, byDefault string) string {
	if all := f.values(component, name); len(all) > 0 {
		return all[len(all)-1]
	}
	return byDefault
}

// EtcdPrefix returns what all keys of the API servers begin with. It ends with a slash.
func (f Flags) EtcdPrefix() string {
	return strings.TrimSuffix(path.Join("/", f.value(APIServer, "etcd-prefix", "/registry")), "/") + "/"
}

// CheckStorage returns an error for flags under which reckon could not read the load's ConfigMaps from etcd.
func (f Flags) CheckStorage() error {
	media := cmp.Or(f.value(APIServer, "storage-media-type", ""), protobufType)
	if media != protobufType && media != jsonType {
		return fmt.Errorf("--kube-flag apiserver:storage-media-type=%s: reckon cannot decode that in etcd; use %s or %s",
			media, protobufType, jsonType)
	}
	for override := range strings.SplitSeq(strings.Join(f.values(APIServer, "etcd-servers-overrides"), ","), ",") {
		if strings.HasPrefix(override, "/configmaps#") {
			return fmt.Errorf("--kube-flag apiserver:etcd-servers-overrides=%s: reckon checks ConfigMaps in the run's "+
				"own etcd; override only other resources", override)
		}
	}
	file := f.value(APIServer, "encryption-provider-config", "")
	if file == "" {
		return nil
	}
	switch encrypted, err := encryptsConfigMaps(file); {
	case err != nil:
		return fmt.Errorf("--kube-flag apiserver:encryption-provider-config: %w", err)
	case encrypted:
		return fmt.Errorf("--kube-flag apiserver:encryption-provider-config=%s: it encrypts ConfigMaps, which reckon "+
			"must read in etcd; encrypt only other resources, such as secrets", file)
	}
	return nil
}

// encryptsConfigMaps reads an EncryptionConfiguration. The first entry that matches a resource applies to it, and the
// first provider of that entry writes.
func encryptsConfigMaps(file string) (bool, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return false, err
	}
	var config struct {
		Resources []struct {
			Resources []string
			Providers []map[string]any
		}
	}
	if yaml.Unmarshal(text, &config) != nil {
		return false, fmt.Errorf("%s is not an EncryptionConfiguration in YAML or JSON", file)
	}
	matches := func(name string) bool {
		return slices.Contains([]string{"configmaps", "configmaps.", "*.", "*.*"}, name)
	}
	for _, entry := range config.Resources {
		if slices.ContainsFunc(entry.Resources, matches) && len(entry.Providers) > 0 {
			_, plain := entry.Providers[0]["identity"]
			return !plain, nil
		}
	}
	return false, nil
}
