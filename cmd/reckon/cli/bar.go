package cli

import (
	"fmt"
	"io"
	"os"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"
)

// An Amount is a number of files and bytes.
type Amount struct{ Files, Bytes int64 }

// Bar shows a progress bar labelled what until hide is called. It does nothing unless out is a terminal. It calls
// progress ten times a second; all is zero until the total is known.
func Bar(out *os.File, what string, progress func() (done, all Amount)) (hide func()) {
	if !term.IsTerminal(int(out.Fd())) {
		return func() {}
	}
	stop := make(chan struct{})
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		draw(out, what, progress, stop)
	}()
	return func() { close(stop); <-stopped }
}

// draw keeps the bar up to date until stop is closed, and then removes it.
func draw(out io.Writer, what string, progress func() (done, all Amount), stop <-chan struct{}) {
	var bar *progressbar.ProgressBar
	for {
		done, all := progress()
		if bar == nil && all.Files > 0 {
			bar = newBar(out, all)
		}
		if bar != nil {
			at := done.Bytes
			if all.Bytes == 0 {
				at = done.Files
			}
			bar.Describe(fmt.Sprintf("%s %d/%d files", what, done.Files, all.Files))
			_ = bar.Set64(at) // a bar that cannot be drawn is no loss
		}
		select {
		case <-stop:
			if bar != nil {
				_ = bar.Clear()
			}
			return
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// newBar returns a bar that shows bytes, their rate and the time left. If there are no bytes, it counts files.
func newBar(out io.Writer, all Amount) *progressbar.ProgressBar {
	options := []progressbar.Option{
		progressbar.OptionSetWriter(out), progressbar.OptionSetWidth(20), progressbar.OptionClearOnFinish(),
		progressbar.OptionSetPredictTime(true), progressbar.OptionShowCount(), progressbar.OptionThrottle(50 * time.Millisecond),
	}
	if all.Bytes == 0 {
		return progressbar.NewOptions64(all.Files, append(options, progressbar.OptionShowIts(), progressbar.OptionSetItsString("files"))...)
	}
	return progressbar.NewOptions64(all.Bytes, append(options, progressbar.OptionShowBytes(true), progressbar.OptionUseIECUnits(true), progressbar.OptionShowTotalBytes(true))...)
}
