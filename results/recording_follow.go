package results

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// followEvery is how often Follow looks for new operations: about as often as they are written.
const followEvery = 200 * time.Millisecond

// FollowRecording calls do for each operation of a run that is being recorded, as soon as its line is complete. It returns when
// ctx ends or do returns an error.
func FollowRecording(ctx context.Context, d *Dir, do func(*history.Op) error) error {
	var (
		f     *os.File
		lines []byte // read, but not yet passed to do
		block = make([]byte, 1<<18)
	)
	for {
		var err error
		if f == nil {
			if f, err = OpenRegular(d.Path(OpsFile)); err == nil {
				defer f.Close()
			} else if !errors.Is(err, fs.ErrNotExist) {
				return fmt.Errorf("follow operations: %w", err)
			}
		}
		n := 0
		if f != nil {
			if n, err = f.Read(block); err != nil && err != io.EOF {
				return fmt.Errorf("follow operations: %w", err)
			}
		}
		lines = append(lines, block[:n]...)
		end := bytes.LastIndexByte(lines, '\n') + 1
		ops, _, err := history.ReadOps(bytes.NewReader(lines[:end]))
		if err != nil {
			return fmt.Errorf("follow operations: %s: %w", d.Path(OpsFile), err)
		}
		lines = append(lines[:0], lines[end:]...)
		for i := range ops {
			if err := do(&ops[i]); err != nil {
				return err
			}
		}
		if n == len(block) {
			continue // there is more
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(followEvery):
		}
	}
}
