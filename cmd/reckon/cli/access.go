package cli

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	"golang.org/x/term"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// AccessFlags are etcdctl's connection flags.
type AccessFlags struct {
	endpoints      []string
	tls            transport.TLSInfo
	user, password string

	// Only BindAll declares these.
	token         string
	plain         bool
	dial, command time.Duration
	discovery     discovery
}

// A ExistingCluster is what the flags describe.
type ExistingCluster struct {
	Endpoints      []string      // "host:port" or URLs
	TLS            *tls.Config   // nil for none
	User, Password string        // "" for none
	Token          string        // replaces User and Password
	Patience       time.Duration // timeout of one request
}

// Bind declares the flags.
func (a *AccessFlags) Bind(fs *pflag.FlagSet) {
	fs.StringSliceVar(&a.endpoints, "endpoints", []string{"127.0.0.1:2379"}, "etcd's endpoints, comma-separated")
	fs.StringVar(&a.tls.TrustedCAFile, "cacert", "", "verify etcd's certificates by this CA bundle")
	fs.StringVar(&a.tls.CertFile, "cert", "", "this client's certificate")
	fs.StringVar(&a.tls.KeyFile, "key", "", "this client's key")
	fs.BoolVar(&a.tls.InsecureSkipVerify, "insecure-skip-tls-verify", false, "do not verify etcd's certificates (only on a network you trust)")
	fs.StringVar(&a.user, "user", "", "etcd's user, as name or name:password")
	fs.StringVar(&a.password, "password", "", "the user's password (or ETCDCTL_PASSWORD in the environment, where others do not see it)")
}

// BindAll declares the flags of Bind, and the additional ones that users of etcdctl expect.
func (a *AccessFlags) BindAll(fs *pflag.FlagSet) {
	a.Bind(fs)
	fs.StringVar(&a.token, "auth-jwt-token", "", "a token (JWT) in place of a user and a password")
	fs.BoolVar(&a.plain, "insecure-transport", true, "no TLS, where neither an endpoint nor a certificate asks for it")
	flags.SecondsVar(fs, &a.dial, "dial-timeout", 2*time.Second, "how long a connection may take before there is any load")
	flags.SecondsVar(fs, &a.command, "command-timeout", 5*time.Second, "how long an answer may take before there is any load")
	a.discovery.bind(fs)
}

// AccessFromEnviron sets the flags that were not given from etcdctl's environment variables. For example, ETCDCTL_CACERT sets
// --cacert.
func AccessFromEnviron(fs *pflag.FlagSet) (err error) {
	own := pflag.NewFlagSet("", pflag.ContinueOnError)
	new(AccessFlags).BindAll(own)
	own.VisitAll(func(f *pflag.Flag) {
		name := "ETCDCTL_" + strings.ToUpper(strings.ReplaceAll(f.Name, "-", "_"))
		if v := os.Getenv(name); v != "" && !fs.Changed(f.Name) && err == nil && f.Name != "password" { // Cluster reads it
			if set := fs.Set(f.Name, v); set != nil {
				err = fmt.Errorf("%s: %s", name, flags.Plain(set.Error()))
			}
		}
	})
	return err
}

// Cluster returns the cluster that the flags describe.
func (a *AccessFlags) Cluster() (ExistingCluster, error) {
	if found, err := a.discovery.endpoints(); err != nil {
		return ExistingCluster{}, err
	} else if len(found) > 0 {
		a.endpoints = found
	}
	c := ExistingCluster{Endpoints: a.endpoints, User: a.user, Password: a.password, Token: a.token, Patience: a.dial + a.command}
	if c.Token != "" && c.User != "" {
		return c, errors.New("--auth-jwt-token cannot be combined with --user")
	}
	if name, password, ok := strings.Cut(a.user, ":"); ok {
		if a.password != "" {
			return c, errors.New("the password is given twice, in --user and in --password; use only one of them")
		}
		c.User = name
		c.Password = password
	}
	if c.User != "" && c.Password == "" {
		if c.Password = os.Getenv("ETCDCTL_PASSWORD"); c.Password == "" {
			c.Password = promptPassword()
		}
		if c.Password == "" {
			return c, fmt.Errorf("--user %s: want a password, by --user name:password, --password or ETCDCTL_PASSWORD", c.User)
		}
	}
	if c.User == "" && a.password != "" {
		return c, errors.New("--password only applies with --user")
	}
	if (a.tls.CertFile == "") != (a.tls.KeyFile == "") {
		return c, errors.New("--cert and --key: want both or neither")
	}
	for _, point := range a.endpoints {
		if point == "" || strings.ContainsAny(point, " \t") {
			return c, fmt.Errorf("--endpoints %q: want host:port or URLs, comma-separated", redactCredentials(point))
		}
	}
	return c, a.configureTLS(&c)
}

// promptPassword prompts for the password, as etcdctl does. It returns "" if standard input is not a terminal.
func promptPassword() string {
	in := int(os.Stdin.Fd())
	if !term.IsTerminal(in) {
		return ""
	}
	fmt.Fprint(os.Stderr, "Password: ")
	defer fmt.Fprintln(os.Stderr)
	typed, err := term.ReadPassword(in)
	if err != nil {
		return ""
	}
	return string(typed)
}

// configureTLS adds TLS if a flag or an endpoint asks for it.
func (a *AccessFlags) configureTLS(c *ExistingCluster) (err error) {
	wanted := (a.command != 0 && !a.plain) || a.tls.TrustedCAFile != "" || a.tls.CertFile != "" || a.tls.InsecureSkipVerify
	for _, point := range a.endpoints {
		wanted = wanted || strings.HasPrefix(point, "https://")
	}
	if !wanted {
		return nil
	}
	for _, f := range []struct{ flag, file string }{{"cacert", a.tls.TrustedCAFile}, {"cert", a.tls.CertFile}, {"key", a.tls.KeyFile}} {
		if _, err := os.Stat(f.file); f.file != "" && err != nil {
			return fmt.Errorf("--%s: %w", f.flag, err)
		}
	}
	if c.TLS, err = a.tls.ClientConfig(); err != nil {
		return fmt.Errorf("--cacert, --cert, --key: %w", err)
	}
	c.TLS.InsecureSkipVerify = a.tls.InsecureSkipVerify
	if !a.discovery.insecure {
		c.TLS.ServerName = a.discovery.domain
	}
	return nil
}

// An Endpoint is a parsed endpoint of the cluster.
type Endpoint struct {
	URL     string
	Address string      // host:port
	TLS     *tls.Config // nil in plaintext
}

// redactCredentials returns the endpoint without a user and a password.
func redactCredentials(endpoint string) string {
	if _, address, ok := strings.CutLast(endpoint, "@"); ok {
		return "…@" + address
	}
	return endpoint
}

// ParseEndpoints parses the endpoints as etcd's client does. An endpoint without a scheme uses TLS if the flags configure TLS.
func (c ExistingCluster) ParseEndpoints() (all []Endpoint, err error) {
	for _, given := range c.Endpoints {
		wrong := fmt.Errorf("--endpoints %s: want host:port, http://host:port or https://host:port", redactCredentials(given))
		text := given
		if !strings.Contains(given, "://") {
			text = "http://" + given
			if c.TLS != nil {
				text = "https://" + given
			}
		}
		u, err := url.Parse(text)
		if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Hostname() == "" || strings.Trim(u.Path, "/") != "" || u.User != nil {
			return nil, wrong
		}
		if host, port, err := net.SplitHostPort(u.Host); err != nil || host == "" || port == "" {
			return nil, wrong
		}
		e := Endpoint{URL: u.Scheme + "://" + u.Host, Address: net.JoinHostPort(u.Hostname(), u.Port())}
		if u.Scheme == "https" {
			e.TLS = c.TLS
		}
		all = append(all, e)
	}
	return all, nil
}
