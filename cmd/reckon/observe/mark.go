package observe

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/reckon/observe"
	"github.com/reckon-bench/reckon/results"
)

// socketName is where in its directory a run that observes a cluster takes marks.
const socketName = "marks.socket"

// markWithin bounds one mark, which waits for the load to begin.
const markWithin = 2 * time.Minute

// longestMark is how long a mark may be, in bytes: it stands in a sentence.
const longestMark = 200

// A request is a mark, or the end of the last one.
type request struct {
	Text string `json:"text,omitempty"`
	End  bool   `json:"end,omitempty"`
}

// NewMark returns the command that marks what people do to a cluster that is observed.
func NewMark(group string) *cobra.Command {
	var end bool
	cmd := &cobra.Command{
		Use: "mark RUN WHAT | mark RUN --end", Short: "Record your own action in a run of reckon observe", GroupID: group,
		Long: `mark notes in the record of a run that reckon observe makes at the moment that you break something now, or with --end, that it is
over. The report shades that time and shows its effect. The command returns once the mark is recorded, so a script marks first and acts then.`,
		Example: `  reckon mark runs/latest "cut the link to dc2" && ssh router cut-dc2
  reckon mark runs/latest --end`,
		RunE: func(_ *cobra.Command, args []string) error {
			r := request{End: end}
			switch {
			case len(args) == 0 || end && len(args) > 1 || !end && len(args) != 2:
				return errors.New(`want a run and what you do, as in: reckon mark runs/latest "cut the link to dc2"; or a run and --end`)
			case !end:
				r.Text = strings.Join(strings.Fields(args[1]), " ")
				if r.Text == "" || len(r.Text) > longestMark {
					return fmt.Errorf("want a short description of what you do, at most %d bytes", longestMark)
				}
			}
			return send(args[0], r)
		},
	}
	cmd.Flags().BoolVar(&end, "end", false, "what was marked last is over")
	return cmd
}

// socket returns a path of the run's socket that is short enough for one, however long the run's is, and
// what keeps it valid.
func socket(run string) (path string, keep *os.File, err error) {
	keep, err = os.Open(run)
	if err != nil {
		return "", nil, err
	}
	return fmt.Sprintf("/proc/self/fd/%d/%s", keep.Fd(), socketName), keep, nil
}

func send(run string, r request) error {
	dir, err := results.Open(run)
	if err != nil {
		return err
	}
	path, keep, err := socket(dir.Path())
	if err != nil {
		return err
	}
	defer keep.Close()
	conn, err := net.Dial("unix", path)
	if err != nil {
		return fmt.Errorf("%s takes no marks: only a run of reckon observe does, while its load lasts", run)
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(markWithin)) // it has one
	if err := json.NewEncoder(conn).Encode(r); err != nil {
		return err
	}
	answer, err := io.ReadAll(conn)
	switch {
	case err != nil:
		return fmt.Errorf("mark %s: %w", run, err)
	case len(answer) == 0:
		return fmt.Errorf("mark %s: the run ended", run)
	case string(answer) != taken:
		return errors.New(strings.TrimSpace(string(answer)))
	}
	return nil
}

const taken = "ok\n"

// listen takes marks for the run until unlisten is called.
func listen(s *observe.Stay, dir *results.Dir) (unlisten func(), err error) {
	path, keep, err := socket(dir.Path())
	if err != nil {
		return nil, err
	}
	l, err := net.Listen("unix", path)
	if err != nil {
		keep.Close()
		return nil, fmt.Errorf("take marks for %s: %w", dir, err)
	}
	ctx, stop := context.WithCancel(context.Background())
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return // closed below
			}
			go answer(ctx, s, conn)
		}
	}()
	return func() { stop(); l.Close(); keep.Close() }, nil
}

// answer takes one mark.
func answer(ctx context.Context, s *observe.Stay, conn net.Conn) {
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, markWithin)
	defer cancel()
	_ = conn.SetDeadline(time.Now().Add(markWithin)) // it has one
	var r request
	line, err := bufio.NewReader(io.LimitReader(conn, 4*longestMark)).ReadBytes('\n')
	if err == nil {
		err = json.Unmarshal(line, &r)
	}
	switch {
	case err != nil:
	case r.End:
		err = s.EndMark()
	default:
		err = s.Mark(ctx, r.Text)
	}
	say := taken
	if err != nil {
		say = err.Error() + "\n"
	}
	_, _ = io.WriteString(conn, say) // who does not wait for the answer does not need it
}
