package compose

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
)

// An Etcd is a service that the cluster replaces.
type Etcd struct {
	Name        string
	Aliases     []string
	ClientPorts []uint16 // on which it serves clients without TLS
	Ports       []Port

	Image        string
	Command, Env []string // they may hold secrets
}

// memberPort is the port on which the cluster's nodes serve clients.
const memberPort = 2379

// addEtcd replaces the service with the cluster, and returns the reasons why it cannot. An etcd with TLS is left out if
// there is another, and nothing refers to it.
func (p *Project) addEtcd(file *types.Project, s types.ServiceConfig, replaced []string) (refusals []string) {
	ports := clientPorts(s)
	if len(ports) == 0 {
		isPlain := func(name string) bool { return len(clientPorts(file.Services[name])) > 0 }
		if isReferenced(file, s, replaced) || !slices.ContainsFunc(replaced, isPlain) {
			return []string{"its client URLs (the cluster serves http, without TLS)"}
		}
		p.note(s.Name, "left out, because it is an etcd with TLS that no service names")
		return nil
	}
	p.Etcd = append(p.Etcd, Etcd{
		Name: s.Name, Aliases: aliases(s), ClientPorts: ports, Ports: publishedPorts(s),
		Image: s.Image, Command: slices.Concat(s.Entrypoint, s.Command), Env: environment(s),
	})
	if names := otherSettings(s); len(names) > 0 {
		p.ConfigAdvice = append(p.ConfigAdvice,
			fmt.Sprintf("service %s: --compose does not apply %s", s.Name, strings.Join(names, ", ")))
	}
	if slices.ContainsFunc(s.Volumes, holdsData) {
		p.note(s.Name, "the cluster starts without the data in its bind mount, while other services see theirs")
	}
	return nil
}

// shortPath returns the path relative to the working directory, if it is below that.
func shortPath(path string) string {
	dir, _ := os.Getwd() // without one, the path stays absolute
	if relative, err := filepath.Rel(dir, path); err == nil && filepath.IsLocal(relative) {
		return relative
	}
	return path
}

var (
	clientURLsFlag = regexp.MustCompile(`-listen-client-urls[=\s]+["']?((?:\$\([^)]*\)|[^\s"'])+)`)
	plainURL       = regexp.MustCompile(`^\s*http://.*:(\d+)[/;\s]*$`)
)

// clientPorts returns the ports on which the service serves clients without TLS.
func clientPorts(s types.ServiceConfig) (ports []uint16) {
	var urls string
	if value := s.Environment["ETCD_LISTEN_CLIENT_URLS"]; value != nil {
		urls = *value
	}
	if match := clientURLsFlag.FindStringSubmatch(commandText(s)); match != nil {
		urls = match[1]
	}
	for url := range strings.SplitSeq(urls, ",") {
		if port, err := strconv.ParseUint(plainURL.ReplaceAllString(url, "$1"), 10, 16); err == nil {
			ports = append(ports, uint16(port))
		} else if urls == "" || (strings.Contains(url, "$") && !strings.HasPrefix(url, "https:")) { // a shell expands it
			ports = append(ports, memberPort)
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

// isReferenced reports whether a service that runs depends on this one, or has its name in its command or environment.
func isReferenced(file *types.Project, s types.ServiceConfig, replaced []string) bool {
	for name, other := range file.Services {
		text := strings.Join(append(environment(other), commandText(other)), " ")
		_, depends := other.DependsOn[s.Name]
		isInText := func(host string) bool { return strings.Contains(text, host) }
		if !slices.Contains(replaced, name) && (depends || slices.ContainsFunc(append(aliases(s), s.Name), isInText)) {
			return true
		}
	}
	return false
}

var (
	flagName = regexp.MustCompile(`\s--?([a-z][a-z0-9-]+)`)
	subshell = regexp.MustCompile(`\$\([^)]*\)`)
	// placementSetting matches the settings that say where a node is, which the cluster has its own of.
	placementSetting = regexp.MustCompile(`^(name|data-dir|initial-cluster.*|.*-(client|peer)-urls)$`)
)

// otherSettings returns the names of the service's flags and variables for etcd, without those that place a node.
func otherSettings(s types.ServiceConfig) (names []string) {
	args, _ := serverArguments(s)
	for _, match := range flagName.FindAllStringSubmatch(" "+subshell.ReplaceAllString(args, ""), -1) {
		if !placementSetting.MatchString(match[1]) {
			names = append(names, "--"+match[1])
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Environment)) {
		setting, isEtcd := strings.CutPrefix(strings.ReplaceAll(strings.ToLower(name), "_", "-"), "etcd-")
		if isEtcd && !placementSetting.MatchString(setting) {
			names = append(names, name)
		}
	}
	return names
}

// holdsData reports whether the volume is a writable directory of the machine that is not known to be empty.
func holdsData(v types.ServiceVolumeConfig) bool {
	if v.Type != types.VolumeTypeBind || v.ReadOnly {
		return false
	}
	entries, err := os.ReadDir(v.Source)
	return len(entries) > 0 || os.IsPermission(err)
}
