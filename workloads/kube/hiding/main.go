// Command hiding is a faulty API server, for tests of the watch check. It is a proxy that drops one event from each
// watch of ConfigMaps. It is installed as kube-apiserver, with the real program beside it as real-apiserver.
package main

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// droppedEvent is the number of the event that each watch loses.
const droppedEvent = 20

// watchedPath is the path that the load's clients watch.
const watchedPath = "/api/v1/namespaces/default/configmaps"

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run() error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	program := filepath.Join(filepath.Dir(self), "real-apiserver")
	if slices.Contains(os.Args, "--version") {
		out, err := exec.Command(program, "--version").CombinedOutput()
		fmt.Print(string(out))
		return err
	}
	args := slices.Clone(os.Args[1:])
	host := ""
	port := ""
	for i, arg := range args {
		if value, ok := strings.CutPrefix(arg, "--bind-address="); ok {
			host = value
		}
		if value, ok := strings.CutPrefix(arg, "--secure-port="); ok {
			port = value
			args[i] = "--secure-port=1" + value
		}
	}
	server := exec.Command(program, args...)
	server.Args[0] = "kube-apiserver"
	server.Stdout = os.Stdout
	server.Stderr = os.Stderr
	server.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := server.Start(); err != nil {
		return err
	}
	go serve(host+":"+port, &url.URL{Scheme: "https", Host: host + ":1" + port})
	return server.Wait()
}

// serve runs a reverse proxy for the real server.
func serve(addr string, target *url.URL) {
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.FlushInterval = -1
	proxy.Transport = &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, MaxIdleConnsPerHost: 64}
	proxy.ModifyResponse = func(r *http.Response) error {
		if r.Request.URL.Path == watchedPath && r.Request.URL.Query().Has("watch") {
			r.Body = dropEvent(r.Body)
		}
		return nil
	}
	certSource := httptest.NewUnstartedServer(nil) // only for its certificate
	certSource.StartTLS()
	defer certSource.Close()
	s := &http.Server{Addr: addr, Handler: proxy, TLSConfig: &tls.Config{Certificates: certSource.TLS.Certificates}}
	fmt.Fprintln(os.Stderr, s.ListenAndServeTLS("", ""))
	os.Exit(1)
}

// dropEvent returns the stream, in which each event is a line, without one of them.
func dropEvent(events io.ReadCloser) io.ReadCloser {
	out, in := io.Pipe()
	go func() {
		lines := bufio.NewReader(events)
		for n := 1; ; n++ {
			line, err := lines.ReadBytes('\n')
			if n != droppedEvent || bytes.Contains(line, []byte(`"BOOKMARK"`)) {
				if _, writeErr := in.Write(line); writeErr != nil {
					err = writeErr
				}
			}
			if err != nil {
				in.CloseWithError(err)
				events.Close()
				return
			}
		}
	}()
	return out
}
