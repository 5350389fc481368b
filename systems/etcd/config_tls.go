package etcd

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/systems/etcd/internal/config"
)

// chooseTLS sets --tls by the file's certificates and URLs. A file that says nothing of peers is an excerpt, since
// every member of a cluster needs a peer URL. Its peers get TLS if its clients have it.
func (t *translation) chooseTLS() error {
	clients := t.tlsUseOf("", "listen-client-urls")
	peers := t.tlsUseOf("peer-", "listen-peer-urls")
	if len(t.services) > 0 { // the other services use plain HTTP
		clients = tlsUse{}
	}
	t.tls.scope = noTLS
	if given := t.flags["tls"]; len(given) > 0 {
		t.tls.scope = given[len(given)-1]
	}
	switch {
	case !clients.on && !peers.on:
	case t.simulated:
		t.unmodelled = append(t.unmodelled, "TLS")
	case t.isGiven("tls"):
		t.overridden = append(t.overridden, "TLS")
	case clients.on && clients.off:
		return clients.openError()
	case peers.on && peers.off:
		return peers.openError()
	default:
		t.tls.scope = allTLS
		if !clients.on {
			t.tls.scope = peersTLS
		} else if !peers.on && peers.hasURLs {
			t.tls.scope = clientsTLS
		}
		t.set("tls", t.tls.scope)
	}
	return nil
}

// A tlsUse says whether clients or peers may have TLS, and whether they may lack it.
type tlsUse struct {
	on, off bool
	hasURLs bool
	why     string // both are possible
}

func (u tlsUse) openError() error {
	return fmt.Errorf("it leaves open whether etcd has TLS: %s; add --tls %s, %s, %s or %s",
		u.why, allTLS, clientsTLS, peersTLS, noTLS)
}

func (t *translation) tlsUseOf(prefix, urlsFlag string) (u tlsUse) {
	u.why = "its members differ in " + urlsFlag
	for _, m := range t.config.Members {
		urls := m.Setting(urlsFlag)
		files := m.Setting(prefix + "cert-file")
		automatic := m.Setting(prefix + "auto-tls")
		mayHave := files.Value() != ""
		mayLack := false
		for _, value := range automatic.Values {
			on, err := strconv.ParseBool(cmp.Or(value, "false")) // a variable may be either
			mayHave = mayHave || on || err != nil
			mayLack = mayLack || (!on && slices.Contains(files.Values, ""))
		}
		for _, s := range []config.Setting{automatic, files, urls} {
			if len(s.Values) > 1 {
				u.why = s.Name + ": " + s.Problem
			}
		}
		for _, list := range urls.Values {
			switch {
			case strings.Contains(list, "https://"):
				u.on = true
			case hasVariableScheme(list):
				u.on = u.on || mayHave
				u.off = true
				u.why = fmt.Sprintf("it has certificates, and %s on %s begins with a variable", urlsFlag, urls.Place())
			case strings.Contains(list, "://"):
				u.off = true
			default:
				u.on = u.on || mayHave
				u.off = u.off || mayLack
			}
			u.hasURLs = u.hasURLs || strings.Contains(list, "://")
		}
	}
	return u
}

var (
	// variableURL matches a list of URLs of which one begins with a variable of a shell or of a template.
	variableURL = regexp.MustCompile(`(^|,)\s*[$\x60{<%@]`)
	// plainScheme matches each scheme that is written out, in a list of URLs.
	plainScheme = regexp.MustCompile(`(?i)(^|[,\s"'\[])(http|unix)s?://`)
)

// hasVariableScheme reports whether the scheme of one of the URLs is filled in later.
func hasVariableScheme(urls string) bool {
	return variableURL.MatchString(urls) || strings.Count(urls, "://") > len(plainScheme.FindAllString(urls, -1))
}
