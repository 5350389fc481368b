package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"go.etcd.io/etcd/client/pkg/v3/srv"
)

// discovery finds the endpoints by DNS, as etcdctl does: a domain takes the place of --endpoints.
type discovery struct {
	domain, name string
	insecure     bool // endpoints without TLS count too
}

func (d *discovery) bind(fs *pflag.FlagSet) {
	fs.StringVar(&d.domain, "discovery-srv", "", "find the endpoints by this domain's SRV records, in place of --endpoints")
	fs.StringVar(&d.name, "discovery-srv-name", "", "the suffix of the service in those records")
	fs.BoolVar(&d.insecure, "insecure-discovery", true, "take records of endpoints without TLS too; without them, certificates must be for the domain")
}

// endpoints returns the sorted endpoints in the domain's SRV records, or nil if no domain is set.
func (d *discovery) endpoints() (all []string, err error) {
	if d.domain == "" {
		return nil, nil
	}
	found, err := srv.GetClient("etcd-client", d.domain, d.name)
	if err != nil {
		return nil, fmt.Errorf("--discovery-srv %s: %w", d.domain, err)
	}
	for _, s := range found.Endpoints {
		if !d.insecure && strings.HasPrefix(s, "http://") {
			fmt.Fprintf(os.Stderr, "note: %s is left out, as --insecure-discovery is off\n", s)
			continue
		}
		host, port, _ := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(s, "https://"), "http://"), ".:") // names in DNS end with a dot
		if port != "" {
			s = s[:strings.Index(s, "//")+2] + host + ":" + port
		}
		all = append(all, s)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("--discovery-srv %s: it has no endpoint with TLS", d.domain)
	}
	slices.Sort(all) // DNS answers come in any order, and n1 must be the same node in every run
	return all, nil
}
