// Package pagetest opens pages in a real browser, for tests: whether they work, fit into narrow
// windows, and can be read by everybody.
package pagetest

import (
	"context"
	_ "embed"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// limit is how long a test may take with one page.
const limit = 2 * time.Minute

// A Browser is a running Chromium.
type Browser struct{ ctx context.Context }

// Start starts a browser that ends with the test. Without one the test is skipped; in CI (CI=true in
// the environment) it fails. With -short the test is always skipped.
func Start(t *testing.T) Browser {
	t.Helper()
	if testing.Short() {
		t.Skip("make test-real starts the browser")
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.WSURLReadTimeout(limit))
	if os.Geteuid() == 0 {
		options = append(options, chromedp.NoSandbox) // Chromium has none for root
	}
	ctx, stop := chromedp.NewExecAllocator(context.Background(), options...)
	t.Cleanup(stop)
	ctx, end := chromedp.NewContext(ctx)
	t.Cleanup(end)
	if err := chromedp.Do(ctx); err != nil {
		testenv.Skip(t, "a browser (install chromium): ", err)
	}
	return Browser{ctx}
}

// A Window is how a reader looks at a page.
type Window struct {
	Width  int64 // in CSS pixels
	Dark   bool  // the reader prefers dark pages
	Height int64 // Open sets it to that of the page
}

// Windows returns those in which every page must be readable.
func Windows() map[string]Window {
	return map[string]Window{
		"wide": {Width: 1280}, "wide dark": {Width: 1280, Dark: true},
		"narrow": {Width: 390}, "narrow dark": {Width: 390, Dark: true},
	}
}

// A Page is an open page.
type Page struct {
	t   *testing.T
	ctx context.Context

	mu       sync.Mutex
	problems []string
}

// Open opens the page in a tab of its own, and waits until it is loaded.
func (b Browser) Open(t *testing.T, address string, w Window) *Page {
	t.Helper()
	ctx, end := chromedp.NewContext(b.ctx)
	t.Cleanup(end)
	ctx, stop := context.WithTimeout(ctx, limit)
	t.Cleanup(stop)
	p := &Page{t: t, ctx: ctx}
	p.Do()
	require.NoError(t, chromedp.Listen(ctx, p.hear))
	scheme := "light"
	if w.Dark {
		scheme = "dark"
	}
	call(p, network.Enable, network.EnableParams{})
	call(p, log.Enable, cdp.Empty{})
	w.Height = 900
	p.resize(w)
	call(p, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}})
	p.Do(chromedp.Navigate(address))
	w.Height = Get[int64](p, "document.documentElement.scrollHeight") // what is asked of a point is known within the window only
	p.resize(w)
	return p
}

func call[P, R any](p *Page, command cdp.Command[P, R], params P) {
	p.t.Helper()
	if _, err := chromedp.Call(p.ctx, command, params); err != nil {
		p.t.Fatal(err)
	}
}

func (p *Page) resize(w Window) {
	p.t.Helper()
	call(p, emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{Width: w.Width, Height: w.Height, DeviceScaleFactor: 1, Mobile: w.Width < 600})
}

// hear notes what a page should not do: fail, complain, or ask for anything but itself.
func (p *Page) hear(e any) {
	switch e := e.(type) {
	case *runtime.EventExceptionThrown:
		p.problem("exception: " + e.ExceptionDetails.Text + " " + e.ExceptionDetails.Exception.Description)
	case *runtime.EventConsoleAPICalled:
		if e.Type == runtime.ConsoleAPICalledTypeError || e.Type == runtime.ConsoleAPICalledTypeWarning {
			p.problem("console: " + string(e.Args[0].Value))
		}
	case *log.EventEntryAdded:
		if e.Entry.Level == log.EntryLevelError && !strings.HasSuffix(e.Entry.URL, "/favicon.ico") {
			p.problem("log: " + e.Entry.Text + " " + e.Entry.URL)
		}
	case *network.EventRequestWillBeSent:
		if to := e.Request.URL; e.Type != network.ResourceTypeDocument && !strings.HasPrefix(to, "data:") && !strings.HasSuffix(to, "/favicon.ico") {
			p.problem("the page asks for " + to)
		}
	}
}

func (p *Page) problem(s string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.problems = append(p.problems, s)
}

// Do carries out actions on the page.
func (p *Page) Do(actions ...chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	if err := chromedp.Do(p.ctx, actions...); err != nil {
		p.t.Fatal(err)
	}
}

//go:embed check.js
var check string

// Check wants a page that works and that everybody can use: no error on the console, no request, no
// scrolling sideways, names for all that has a role, texts with enough contrast.
func (p *Page) Check() {
	p.t.Helper()
	wrong := Get[[]string](p, check)
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, w := range append(wrong, p.problems...) {
		if i == 20 {
			p.t.Errorf("and %d more", len(wrong)+len(p.problems)-i)
			break
		}
		p.t.Error(w)
	}
}

// Get returns what a JavaScript expression is.
func Get[T any](p *Page, expression string) T {
	p.t.Helper()
	v, err := chromedp.Run(p.ctx, chromedp.Evaluate[T](expression))
	if err != nil {
		p.t.Fatal(err)
	}
	return v
}

// Picture writes the whole page as a PNG, to be looked at.
func (p *Page) Picture(path string) {
	p.t.Helper()
	b, err := chromedp.Run(p.ctx, chromedp.FullScreenshot(100))
	if err == nil {
		err = os.WriteFile(path, b, 0o666)
	}
	if err != nil {
		p.t.Fatal(err)
	}
}

// Await waits until a JavaScript expression is true, across pages that are being loaded.
func Await(p *Page, expression string) {
	p.t.Helper()
	for {
		_, err := chromedp.Run(p.ctx, chromedp.Poll[bool](expression))
		if err == nil {
			return
		}
		if p.ctx.Err() != nil { // another error is that of a page that was left
			p.t.Fatalf("%s: %v", expression, err)
		}
	}
}
