package compose

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// etcdServices returns the services to replace: the named ones, or else those that run etcd from an image of etcd.
func etcdServices(file *types.Project, named []string) ([]string, error) {
	all := file.ServiceNames()
	for _, name := range named {
		if !slices.Contains(all, name) {
			return nil, fmt.Errorf("--compose-etcd: %w", flags.Suggest("service", name, all))
		}
	}
	if len(named) > 0 {
		return named, nil
	}
	found := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return !runsEtcd(file.Services[name]) })
	if len(found) == 0 {
		return nil, fmt.Errorf("no service has an image of etcd; name the one to replace with --compose-etcd (%s)",
			strings.Join(all, ", "))
	}
	return found, nil
}

var (
	etcdImage      = regexp.MustCompile(`(^|/)(etcd|etcd-(amd64|arm64)|[^/]*-etcd)(:[^/@]*)?(@.*)?$`)
	etcdWord       = regexp.MustCompile(`(^|[\s/])etcd(\s|$)`)
	clientURLsFlag = regexp.MustCompile(`-listen-client-urls[=\s]+["']?([^\s"']+)`)
)

// runsEtcd reports whether the service is an etcd server. An image of etcd is also used to run etcdctl.
func runsEtcd(s types.ServiceConfig) bool {
	if !etcdImage.MatchString(s.Image) {
		return false
	}
	args := slices.Concat(s.Entrypoint, s.Command)
	if len(args) > 0 && path.Base(args[0]) == "etcdctl" {
		return false
	}
	line := strings.Join(args, " ")
	return !strings.Contains(line, "etcdctl") || etcdWord.MatchString(line)
}

// etcdRefusals returns why the cluster cannot stand in for the service. Members serve plain HTTP on port 2379.
func etcdRefusals(s types.ServiceConfig) []string {
	var urls string
	if value := s.Environment["ETCD_LISTEN_CLIENT_URLS"]; value != nil {
		urls = *value
	}
	line := strings.Join(slices.Concat(s.Entrypoint, s.Command), " ")
	if match := clientURLsFlag.FindStringSubmatch(line); match != nil {
		urls = match[1]
	}
	usable := func(url string) bool {
		return strings.HasPrefix(url, "http://") && strings.HasSuffix(strings.TrimRight(url, "/ "), ":2379")
	}
	// The shell may expand a variable to any URL.
	if urls == "" || strings.Contains(urls, "$") || slices.ContainsFunc(strings.Split(urls, ","), usable) {
		return nil
	}
	return []string{fmt.Sprintf("the client URL %s (the cluster serves http on port 2379)", urls)}
}
