package app

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// A parameter is a value that an instance gets from the run.
type parameter struct {
	placeholder string
	variable    string // of etcdctl; "" for none. If parameters share one, it gets the value of the first.
	value       string // "" if the run has none
}

type parameters []parameter

// parametersOf returns what the instance on the host needs to reach the cluster.
func parametersOf(env worker.Env, host string) parameters {
	var ca, cert, key string
	if slices.ContainsFunc(env.Setting.Endpoints, func(url string) bool { return strings.HasPrefix(url, "https:") }) {
		ca = env.Certificates.CA()
		cert = env.Certificates.Certificate(host)
		key = env.Certificates.Key(host)
	}
	var addresses []string
	for _, url := range env.Setting.Endpoints {
		addresses = append(addresses, addressOf(url))
	}
	return parameters{
		{"{endpoints}", "ETCDCTL_ENDPOINTS", strings.Join(env.Setting.Endpoints, ",")},
		{"{endpoint}", "ETCDCTL_ENDPOINTS", leaderEndpoint(env)},
		{"{addresses}", "ETCDCTL_ENDPOINTS", strings.Join(addresses, ",")},
		{"{host}", "", host},
		{"{ip}", "", env.Addrs[host].String()},
		{"{cacert}", "ETCDCTL_CACERT", ca},
		{"{cert}", "ETCDCTL_CERT", cert},
		{"{key}", "ETCDCTL_KEY", key},
		{"{user}", "ETCDCTL_USER", env.User},
		{"{password}", "ETCDCTL_PASSWORD", env.Password},
	}
}

// leaderEndpoint returns the URL of the node that leads when the load begins. A fault on the leader then always affects
// a program that takes only one endpoint.
func leaderEndpoint(env worker.Env) string {
	endpoints := env.Setting.Endpoints
	if len(endpoints) == 0 {
		return ""
	}
	return endpoints[max(0, slices.Index(env.Setting.Nodes, env.Leader()))]
}

// addressOf returns the host and port of an endpoint.
func addressOf(endpoint string) string { return urlScheme.ReplaceAllString(endpoint, "") }

// isGivenIn reports whether the arguments have the parameter: as its placeholder, or as a flag of etcdctl.
func (p parameter) isGivenIn(args []string) bool {
	flag := "--" + strings.ToLower(strings.TrimPrefix(p.variable, "ETCDCTL_"))
	return slices.ContainsFunc(args, func(arg string) bool {
		name, _, _ := strings.Cut(arg, "=")
		return strings.Contains(arg, p.placeholder) || (name == flag && path.Base(args[0]) == "etcdctl")
	})
}

// expand replaces the placeholders in the text.
func (ps parameters) expand(text string) string {
	var pairs []string
	for _, p := range ps {
		pairs = append(pairs, p.placeholder, p.value)
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// expandPlaceholders returns the command with its placeholders replaced. A value that no argument uses is passed in the
// environment instead. It is never passed both ways, because etcdctl refuses a flag together with its variable.
func (ps parameters) expandPlaceholders(c reckon.Command) reckon.Command {
	var args, env []string
	passed := map[string]bool{} // by variable
	for _, p := range ps {
		passed[p.variable] = passed[p.variable] || p.isGivenIn(c.Args)
	}
	for _, p := range ps {
		if p.variable != "" && p.value != "" && !passed[p.variable] {
			env = append(env, p.variable+"="+p.value)
			passed[p.variable] = true
		}
	}
	for _, arg := range c.Args {
		args = append(args, ps.expand(arg))
	}
	for _, variable := range c.Env {
		if _, _, isReference := parseReference(variable); !isReference { // ${user} is no placeholder
			variable = ps.expand(variable)
		}
		env = append(env, variable)
	}
	c.Args = args
	c.Env = env
	return c
}

// placeholder also matches a shell's ${name} and curl's %{name}, so that they can be told apart.
var placeholder = regexp.MustCompile(`[$%]?\{[a-z]+\}`)

// checkPlaceholders returns an error if the text has an unknown placeholder.
func checkPlaceholders(text string) error {
	var known []string
	for _, p := range parametersOf(worker.Env{}, "") {
		known = append(known, p.placeholder)
	}
	for _, p := range placeholder.FindAllString(text, -1) {
		if p[0] == '{' && !slices.Contains(known, p) {
			return fmt.Errorf("unknown placeholder %s%s; known: %s", p, flags.DidYouMean(p, known), strings.Join(known, ", "))
		}
	}
	return nil
}
