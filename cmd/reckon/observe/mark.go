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

// socketName is the Unix socket, in the run's directory, on which reckon observe accepts marks.
const socketName = "marks.socket"

// markTimeout bounds one request. It is long because a mark waits for the load to begin.
const markTimeout = 2 * time.Minute

// maxMarkBytes bounds the text of a mark, which the report quotes within a sentence.
const maxMarkBytes = 200

// A markRequest starts a mark, or ends the latest one.
type markRequest struct {
	Text string `json:"text,omitempty"`
	End  bool   `json:"end,omitempty"`
}

// NewMark returns reckon mark, which records a user's action on an observed cluster.
func NewMark(group string) *cobra.Command {
	var end bool
	cmd := &cobra.Command{
		Use: "mark RUN WHAT | mark RUN --end", Short: "Record your own action in a run of reckon observe", GroupID: group,
		Long: `mark notes in the record of a run that reckon observe makes at the moment that you break something now, or with --end, that it is
over. The report shades that time and shows its effect. The command returns once the mark is recorded, so a script marks first and acts then.`,
		Example: `  reckon mark runs/latest "cut the link to dc2" && ssh router cut-dc2
  reckon mark runs/latest --end`,
		RunE: func(_ *cobra.Command, args []string) error {
			r := markRequest{End: end}
			wantArgs := 2
			if end {
				wantArgs = 1
			}
			switch {
			case len(args) != wantArgs:
				return errors.New(`want a run and what you do, as in: reckon mark runs/latest "cut the link to dc2"; or a run and --end`)
			case !end:
				r.Text = strings.Join(strings.Fields(args[1]), " ")
				if r.Text == "" || len(r.Text) > maxMarkBytes {
					return fmt.Errorf("want a short description of what you do, at most %d bytes", maxMarkBytes)
				}
			}
			return sendMark(args[0], r)
		},
	}
	cmd.Flags().BoolVar(&end, "end", false, "what was marked last is over")
	return cmd
}

// socketPath returns a path to the run's socket that fits in a socket address, however long the run's own path is.
// The path is valid until keep is closed.
func socketPath(run string) (path string, keep *os.File, err error) {
	keep, err = os.Open(run)
	if err != nil {
		return "", nil, err
	}
	return fmt.Sprintf("/proc/self/fd/%d/%s", keep.Fd(), socketName), keep, nil
}

func sendMark(run string, r markRequest) error {
	dir, err := results.Open(run)
	if err != nil {
		return err
	}
	path, keep, err := socketPath(dir.Path())
	if err != nil {
		return err
	}
	defer keep.Close()
	conn, err := net.Dial("unix", path)
	if err != nil {
		return fmt.Errorf("%s does not accept marks: only a run of reckon observe does, while its load is running", run)
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(markTimeout)) // Unix sockets support deadlines
	if err := json.NewEncoder(conn).Encode(r); err != nil {
		return err
	}
	answer, err := io.ReadAll(conn)
	switch {
	case err != nil:
		return fmt.Errorf("mark %s: %w", run, err)
	case len(answer) == 0:
		return fmt.Errorf("mark %s: the run ended", run)
	case string(answer) != replyOK:
		return errors.New(strings.TrimSpace(string(answer)))
	}
	return nil
}

const replyOK = "ok\n"

// listenForMarks accepts marks for the run until unlisten is called.
func listenForMarks(s *observe.Session, dir *results.Dir) (unlisten func(), err error) {
	path, keep, err := socketPath(dir.Path())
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
			go handleMark(ctx, s, conn)
		}
	}()
	return func() { stop(); l.Close(); keep.Close() }, nil
}

// handleMark serves one markRequest, and replies with replyOK or an error message.
func handleMark(ctx context.Context, s *observe.Session, conn net.Conn) {
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, markTimeout)
	defer cancel()
	_ = conn.SetDeadline(time.Now().Add(markTimeout)) // Unix sockets support deadlines
	var r markRequest
	line, err := bufio.NewReader(io.LimitReader(conn, 4*maxMarkBytes)).ReadBytes('\n')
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
	reply := replyOK
	if err != nil {
		reply = err.Error() + "\n"
	}
	_, _ = io.WriteString(conn, reply) // fails only if the client has stopped waiting
}
