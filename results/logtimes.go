package results

import (
	"cmp"
	"fmt"
	"io"
	"os"

	"github.com/reckon-bench/reckon/reckon/history"
)

// logTimesSuffix ends the name of the file beside a log that says when its bytes arrived.
const logTimesSuffix = ".times"

var _ history.Recorder = (*Dir)(nil)

// LogTimes opens logs/NAME.times for appending, and returns the size of logs/NAME.log. Call Log first.
func (d *Dir) LogTimes(name string) (times io.WriteCloser, logSize int64, err error) {
	log, err := os.Stat(d.Path(LogsDir, name+".log"))
	if err := cmp.Or(checkFileName(name), err); err != nil {
		return nil, 0, fmt.Errorf("open log: %w", err)
	}
	f, err := os.OpenFile(d.Path(LogsDir, name+logTimesSuffix), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o666)
	if err != nil {
		return nil, 0, fmt.Errorf("open log: %w", err)
	}
	return f, log.Size(), nil
}
