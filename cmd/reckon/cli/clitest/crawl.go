package clitest

import (
	"bufio"
	"errors"
	"html"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// CrawlResults follows every link and image of reckon serve for the directory, and of reckon site with and without
// records. It expects each crawl to reach the files, whose paths are below the directory.
func CrawlResults(t *testing.T, reckon, dir string, files ...string) {
	t.Helper()
	crawls := map[string]map[string]string{"serve": CrawlServer(t, reckon, dir, "")}
	for _, records := range []string{"--records=false", "--records"} {
		out := filepath.Join(t.TempDir(), "site")
		if text, err := pagesCommand(t, reckon, "site", dir, records, "--output", out).CombinedOutput(); err != nil {
			t.Fatalf("site %s: %v: %s", records, err, text)
		}
		crawls["site "+records] = CrawlFiles(t, out, "index.html")
	}
	for command, reached := range crawls {
		for _, file := range files {
			if _, ok := reached["/run/"+file]; !ok {
				t.Errorf("%s: no link leads to %s", command, file)
			}
		}
	}
}

// CrawlFiles follows all relative links from a page below the directory. It returns the content of each by its path.
func CrawlFiles(t *testing.T, dir, page string) map[string]string {
	t.Helper()
	return crawl(t, &http.Client{Transport: http.NewFileTransport(http.Dir(dir))}, "file:///"+page)
}

// CrawlServer is CrawlFiles for a page of reckon serve.
func CrawlServer(t *testing.T, reckon, dir, page string) map[string]string {
	t.Helper()
	serve := pagesCommand(t, reckon, "serve", dir, "--listen", "127.0.0.1:0")
	stdout, err := serve.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, serve.Start())
	defer func() { _ = serve.Wait() }() // it was killed
	defer func() { _ = serve.Process.Kill() }()
	address, err := bufio.NewReader(stdout).ReadString('\n')
	require.NoError(t, err)
	return crawl(t, http.DefaultClient, strings.TrimSpace(address)+page)
}

func pagesCommand(t *testing.T, reckon string, args ...string) *exec.Cmd {
	cmd := exec.Command(reckon, args...)
	cmd.Env = append(os.Environ(), "RECKON_TEST_FIGURES=svg", "XDG_CACHE_HOME="+t.TempDir())
	return cmd
}

var relativeLink = regexp.MustCompile(`(?:href|src)="([^"#:]+)[#"]`)

func crawl(t *testing.T, client *http.Client, start string) map[string]string {
	t.Helper()
	first, err := url.Parse(start)
	require.NoError(t, err)
	pages := map[string]string{}
	for queue := []*url.URL{first}; len(queue) > 0; queue = queue[1:] {
		at := queue[0]
		if _, seen := pages[at.RequestURI()]; seen {
			continue
		}
		response, err := client.Get(at.String())
		require.NoError(t, err)
		body, err := io.ReadAll(response.Body)
		if err := errors.Join(err, response.Body.Close()); err != nil || response.StatusCode != http.StatusOK {
			t.Errorf("%s: got %s and %v, want 200: %.200s", at, response.Status, err, body)
		}
		pages[at.RequestURI()] = string(body)
		for _, m := range relativeLink.FindAllStringSubmatch(string(body), -1) {
			to, err := response.Request.URL.Parse(html.UnescapeString(m[1])) // after any redirect
			require.NoError(t, err)
			if m[1] != "../" { // a list of files; it leaves the results in the end
				queue = append(queue, to)
			}
		}
	}
	return pages
}
