package compose

import (
	"reflect"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
)

// refusedKeys need the machine, the Docker engine or another container.
var refusedKeys = strings.Fields(`privileged devices device_cgroup_rules gpus use_api_socket volumes_from
	external_links provider models pre_start post_start pid uts net`)

// knownKeys are honoured, or make no difference to a service.
var knownKeys = strings.Fields(`name image build command entrypoint environment env_file user working_dir volumes
	tmpfs configs secrets depends_on healthcheck restart scale deploy container_name hostname networks links
	extra_hosts profiles extends expose labels label_file annotations logging pull_policy platform attach develop`)

// classifyKeys returns the service's settings that cannot be honoured, and those that the run does without.
func classifyKeys(s types.ServiceConfig) (refused, ignored []string) {
	for _, key := range presentKeys(reflect.ValueOf(s)) {
		switch {
		case key == "network_mode":
			if s.NetworkMode != "bridge" && s.NetworkMode != "default" {
				refused = append(refused, "network_mode: "+s.NetworkMode)
			}
		case key == "ipc" && s.Ipc != "private" && s.Ipc != "shareable":
			refused = append(refused, "ipc: "+s.Ipc)
		case slices.Contains(refusedKeys, key):
			refused = append(refused, key)
		case !slices.Contains(knownKeys, key):
			ignored = append(ignored, key)
		}
	}
	if s.Deploy != nil {
		if reserved := s.Deploy.Resources.Reservations; reserved != nil && len(reserved.Devices) > 0 {
			refused = append(refused, "reserved devices")
		} else if reserved != nil || s.Deploy.Resources.Limits != nil {
			ignored = append(ignored, "deploy.resources")
		}
	}
	for _, network := range s.Networks {
		if network != nil && network.Ipv4Address != "" {
			return refused, append(ignored, "ipv4_address")
		}
	}
	return refused, ignored
}

// presentKeys returns the YAML keys of the struct's fields that are not empty.
func presentKeys(v reflect.Value) (keys []string) {
	for field, value := range v.Fields() {
		key, _, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		isCollection := value.Kind() == reflect.Map || value.Kind() == reflect.Slice
		switch {
		case field.Anonymous:
			keys = append(keys, presentKeys(value)...)
		case value.IsZero(), isCollection && value.Len() == 0, key == "-", key == "#extensions":
		default:
			keys = append(keys, key)
		}
	}
	return keys
}
