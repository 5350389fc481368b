package compose

import (
	"reflect"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/moby/sys/capability"
)

// refusedKeys need the machine, the Docker engine or another container.
var refusedKeys = strings.Fields(`devices device_cgroup_rules gpus use_api_socket volumes_from
	external_links provider models pre_start post_start pid uts net`)

// knownKeys are honoured, or make no difference to a service.
var knownKeys = strings.Fields(`name image build command entrypoint environment env_file user working_dir volumes
	tmpfs configs secrets depends_on healthcheck restart scale deploy container_name hostname networks links
	extra_hosts profiles extends expose labels label_file annotations logging pull_policy platform attach develop
	privileged cap_add cap_drop group_add init tty stdin_open`)

// classifyKeys returns the service's settings that cannot be honoured, and those that the run does without.
func classifyKeys(s types.ServiceConfig, c Config) (refused, ignored []string) {
	for _, key := range presentKeys(reflect.ValueOf(s)) {
		switch {
		case key == "network_mode":
			if s.NetworkMode != "bridge" && s.NetworkMode != "default" {
				refused = append(refused, "network_mode: "+s.NetworkMode)
			}
		case key == "ipc" && s.Ipc != "private" && s.Ipc != "shareable":
			refused = append(refused, "ipc: "+s.Ipc)
		case key == "ports" && (c.HasApp || c.HasSetup):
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
	for _, name := range slices.Concat(s.CapAdd, s.CapDrop) {
		if !isCapability(name) {
			refused = append(refused, "the unknown capability "+name)
		}
	}
	return refused, append(ignored, ignoredOptions(s, c)...)
}

func isCapability(written string) bool {
	name := capabilityNames([]string{written})[0]
	return name == "ALL" || slices.ContainsFunc(capability.ListKnown(), func(c capability.Cap) bool {
		return strings.EqualFold(c.String(), name)
	})
}

// ignoredOptions returns what the run does without, in the settings that it otherwise honours.
func ignoredOptions(s types.ServiceConfig, c Config) (ignored []string) {
	add := func(option string, isSet bool) {
		if isSet && !slices.Contains(ignored, option) {
			ignored = append(ignored, option)
		}
	}
	for _, network := range s.Networks {
		add("ipv4_address", network != nil && network.Ipv4Address != "")
	}
	for _, dependency := range s.DependsOn {
		add("required: false", !dependency.Required)
	}
	for _, addresses := range s.ExtraHosts {
		add(hostGateway, !c.HasApp && slices.Contains(addresses, hostGateway))
	}
	for _, spec := range s.Tmpfs {
		add("the options of tmpfs", strings.Contains(spec, ":"))
	}
	for _, v := range s.Volumes {
		add("the options of tmpfs", v.Tmpfs != nil)
	}
	for _, secret := range s.Secrets {
		add("the owner and mode of secrets", secret.UID+secret.GID != "" || secret.Mode != nil)
	}
	for _, config := range s.Configs {
		add("the owner and mode of configs", config.UID+config.GID != "" || config.Mode != nil)
	}
	return ignored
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
