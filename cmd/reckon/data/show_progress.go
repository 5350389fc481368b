package data

import (
	"fmt"
	"os"
	"time"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/workloads/data/disk"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// showProgress shows a progress bar until hide is called, if out is a terminal.
func showProgress(out *os.File, what string, p *disk.Progress) (hide func()) {
	return cli.Bar(out, what, func() (done, all cli.Amount) {
		done.Files, done.Bytes = p.Done()
		all.Files, all.Bytes = p.All()
		return done, all
	})
}

// showTotals describes the size of a tree.
func showTotals(t tree.Totals) string {
	return fmt.Sprintf("%d directories, %d names (%d symbolic links, %d files), %s",
		t.Directories, t.Files, t.Symlinks, t.Inodes, showSize(t.Bytes))
}

// showTook formats the time since begin, followed by the throughput if bytes is positive.
func showTook(begin time.Time, bytes int64) string {
	d := time.Since(begin)
	s := d.Round(time.Millisecond).String()
	if bytes > 0 && d > 0 {
		s += ", " + showSize(int64(float64(bytes)/d.Seconds())) + "/s"
	}
	return s
}

// showSize formats a number of bytes with a binary unit and three significant digits.
func showSize(n int64) string {
	x := float64(n)
	unit := "B"
	for _, u := range []string{"KiB", "MiB", "GiB", "TiB", "PiB"} {
		if x < 1024 {
			break
		}
		x = x / 1024
		unit = u
	}
	if unit == "B" {
		return fmt.Sprintf("%d B", n)
	}
	if x >= 100 { // %.3g would print 1000 with an exponent
		return fmt.Sprintf("%.0f %s", x, unit)
	}
	return fmt.Sprintf("%.3g %s", x, unit)
}
