package compose

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// etcdServices returns the services to replace: the named ones, or else those that most likely run an etcd server.
func etcdServices(file *types.Project, named []string) ([]string, error) {
	all := file.ServiceNames()
	if err := checkNames("--compose-etcd", named, all); err != nil || len(named) > 0 {
		return named, err
	}
	for _, enough := range []int{2, 1} {
		found := slices.DeleteFunc(slices.Clone(all), func(name string) bool {
			return isJob(file, name) || signsOfEtcd(file.Services[name]) < enough
		})
		if enough == 1 && !runSameProgram(file, found) {
			return nil, fmt.Errorf("cannot tell which of %s run etcd; name those to replace with --compose-etcd",
				strings.Join(found, ", "))
		}
		if len(found) > 0 {
			return found, nil
		}
	}
	return nil, fmt.Errorf("no service seems to run etcd; name the one to replace with --compose-etcd (%s)",
		strings.Join(all, ", "))
}

// runSameProgram reports whether the services have the same image and command.
func runSameProgram(file *types.Project, names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool {
		first := file.Services[names[0]]
		s := file.Services[name]
		return s.Image != first.Image || commandText(s) != commandText(first)
	})
}

// checkNames returns an error if the flag names an unknown service.
func checkNames(flag string, names, known []string) error {
	for _, name := range names {
		if !slices.Contains(known, name) {
			return fmt.Errorf("%s: %w", flag, flags.Suggest("service", name, known))
		}
	}
	return nil
}

var (
	etcdImage    = regexp.MustCompile(`(^|/|coreos-)etcd(-amd64|-arm64)?(:[^/@]*)?(@.*)?$`)
	relatedImage = regexp.MustCompile(`-etcd(:[^/@]*)?(@.*)?$`)
	etcdName     = regexp.MustCompile(`(?i)^etcd([-_]?(server|node|member))?[-_]?\d*$`)
	// etcdCommand matches etcd as a command of a script, and captures its arguments.
	etcdCommand  = regexp.MustCompile(`(?:^|[;&|(\n]|\s-\w*c\s|\bexec\s)\s*(?:\S*/)?etcd(?:$|[;&\n]|[ \t]([^;&|\n]*))`)
	proxyCommand = regexp.MustCompile(`^\s*(grpc-proxy|gateway)\b`)
)

// signsOfEtcd counts how many of the service's image, name, command and settings are those of an etcd server. One alone
// is weak: etcd's image also runs scripts, and a load balancer may have its name.
func signsOfEtcd(s types.ServiceConfig) (n int) {
	args, startsEtcd := serverArguments(s)
	isServer := startsEtcd || (etcdName.MatchString(s.Name) && etcdImage.MatchString(s.Image))
	if proxyCommand.MatchString(args) || (!isServer && strings.Contains(commandText(s), "etcdctl")) {
		return 0
	}
	for _, sign := range []bool{
		etcdImage.MatchString(s.Image) || relatedImage.MatchString(s.Image),
		etcdName.MatchString(s.Name),
		startsEtcd,
	} {
		if sign {
			n++
		}
	}
	if n > 0 && (s.Environment["ETCD_LISTEN_CLIENT_URLS"] != nil || clientURLsFlag.MatchString(commandText(s))) {
		n++ // alone it says nothing, because services share files of variables
	}
	return n
}

// serverArguments returns what the service's command passes to etcd, and whether it starts etcd at all.
func serverArguments(s types.ServiceConfig) (args string, startsEtcd bool) {
	text := commandText(s)
	if match := etcdCommand.FindStringSubmatch(text); match != nil {
		return match[1], true
	}
	if text == "" || text[0] == '-' { // the image's own program runs
		return text, etcdImage.MatchString(s.Image)
	}
	return "", false
}

// commandText returns the service's entrypoint and command as one text, with continued lines joined.
func commandText(s types.ServiceConfig) string {
	return strings.ReplaceAll(strings.Join(slices.Concat(s.Entrypoint, s.Command), " "), "\\\n", " ")
}
