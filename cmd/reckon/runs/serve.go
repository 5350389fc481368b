package runs

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/results/study/site"
)

// tokenVariable holds the token that readers must present. If it is unset, serve generates a token for any address
// other than loopback.
const tokenVariable = "RECKON_TOKEN"

func newServe(group string) *cobra.Command {
	var listen string
	c := &cobra.Command{
		Use: "serve [DIR]", Short: "Serve a local page of all recorded runs: filter, compare, track over time", GroupID: group,
		Long: `serve shows the runs and matrices below a directory (runs) as a page, until interrupted. It changes nothing, and answers only
this machine. Where --listen names another address, readers need a token: the one in ` + tokenVariable + `, or one that is printed.`,
		Example: `  reckon serve
  reckon serve runs --listen 127.0.0.1:0     any free port
  reckon serve runs --listen :8080           other machines too, with a token`,
		RunE: func(cmd *cobra.Command, args []string) error {
			dir, err := directoryArg(args)
			if err != nil {
				return err
			}
			done := cli.Announce(os.Stderr, cli.Patience, "reading the runs in "+dir)
			s, err := site.New(dir)
			done()
			if err != nil {
				return err
			}
			l, err := net.Listen("tcp", listen)
			if errors.Is(err, syscall.EADDRINUSE) {
				return fmt.Errorf("--listen %s: the port is in use; --listen 127.0.0.1:0 takes a free one", listen)
			} else if err != nil {
				return fmt.Errorf("--listen %s: want HOST:PORT, as in 127.0.0.1:8090: %w", listen, err)
			}
			local := l.Addr().(*net.TCPAddr).IP.IsLoopback()
			token := os.Getenv(tokenVariable)
			if token == "" && !local {
				token = rand.Text()
			}
			address := url.URL{Scheme: "http", Host: publicAddress(l.Addr().(*net.TCPAddr)), Path: "/"}
			if token != "" && os.Getenv(tokenVariable) == "" {
				address.RawQuery = url.Values{"token": {token}}.Encode()
			}
			fmt.Fprintln(cmd.OutOrStdout(), address.String())
			h := s.Handler()
			if local {
				h = requireLocalHost(h)
			}
			if token != "" {
				h = requireToken(token, h)
			}
			ctx, stop := signal.NotifyContext(context.Background(), proc.Interrupts()...)
			defer stop()
			// A second interrupt ends the process at once.
			context.AfterFunc(ctx, func() { time.AfterFunc(proc.InterruptWindow, stop) })
			return serve(ctx, l, h)
		},
	}
	c.Flags().StringVar(&listen, "listen", "127.0.0.1:8090", "the address to listen at; port 0 takes any that is free")
	return c
}

// publicAddress returns the address for readers on other machines. It replaces a wildcard IP with the host name.
func publicAddress(a *net.TCPAddr) string {
	if name, err := os.Hostname(); err == nil && a.IP.IsUnspecified() {
		return net.JoinHostPort(name, strconv.Itoa(a.Port))
	}
	return a.String()
}

// serve serves HTTP until ctx ends. It then cancels the requests and waits for them, so that they can remove their
// temporary files.
func serve(ctx context.Context, l net.Listener, h http.Handler) error {
	var serving sync.RWMutex
	defer serving.Lock()
	tracked := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if serving.TryRLock() {
			defer serving.RUnlock()
			h.ServeHTTP(w, r)
		}
	})
	server := &http.Server{Handler: tracked, ReadHeaderTimeout: 10 * time.Second, MaxHeaderBytes: 64 << 10}
	defer server.Close()
	context.AfterFunc(ctx, func() { server.Close() })
	if err := server.Serve(l); ctx.Err() == nil {
		return cli.HarnessError(err)
	}
	return nil
}

// requireLocalHost refuses requests whose Host header is not localhost or a loopback address. Otherwise a foreign page
// could read the runs through DNS rebinding.
func requireLocalHost(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host, _, err := net.SplitHostPort(r.Host)
		if err != nil {
			host = r.Host
		}
		if ip := net.ParseIP(strings.Trim(host, "[]")); host != "localhost" && (ip == nil || !ip.IsLoopback()) {
			http.Error(w, "403: this page is for its own machine: ask for 127.0.0.1 or localhost", http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// tokenCookie keeps the token in a reader's browser.
const tokenCookie = "reckon-token"

// requireToken refuses requests without the token. It accepts a bearer token, a cookie or a query parameter. For the
// last, it sets the cookie and redirects to the URL without the token.
func requireToken(token string, next http.Handler) http.Handler {
	want := sha256.Sum256([]byte(token))
	matches := func(given string) bool { // hashing makes the comparison's time independent of the length
		got := sha256.Sum256([]byte(given))
		return subtle.ConstantTimeCompare(got[:], want[:]) == 1
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		if query.Has("token") && matches(query.Get("token")) {
			http.SetCookie(w, &http.Cookie{
				Name: tokenCookie, Value: url.QueryEscape(token), Path: "/",
				HttpOnly: true, SameSite: http.SameSiteLaxMode,
			})
			query.Del("token")
			to := url.URL{Path: r.URL.Path, RawQuery: query.Encode()}
			w.Header().Set("Referrer-Policy", "no-referrer")
			http.Redirect(w, r, "/"+strings.TrimLeft(to.String(), "/"), http.StatusSeeOther)
			return
		}
		given, _ := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
		if c, err := r.Cookie(tokenCookie); err == nil && given == "" {
			given, _ = url.QueryUnescape(c.Value)
		}
		if query.Has("token") || !matches(given) {
			http.Error(w, "401: the token is wrong or missing: open the address that reckon serve printed", http.StatusUnauthorized)
			return
		}
		next.ServeHTTP(w, r)
	})
}
