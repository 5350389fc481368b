package program

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A programClient is a reckon.Client that hands operations to a program, over the program's
// standard input and output, a JSON object a line:
//
//	-> {"id":1,"kind":"write","key":"7","value":"00a"}
//	-> {"id":2,"kind":"read","key":"7"}
//	<- {"id":2,"outcome":"ok","value":"00a","target":"10.1.0.2:8000"}
//	<- {"id":1,"outcome":"unknown","error":"timed out","target":"10.1.0.1:8000"}
//
// Answers come in any order. The program ends when its input does.
type programClient struct {
	members []reckon.Member
	targets []string // of the members, as the program knows them
	cmd     *exec.Cmd
	in      io.WriteCloser

	mu      sync.Mutex
	last    uint64
	waiting map[uint64]chan programAnswer
	ended   error // why the program no longer answers
}

type programRequest struct {
	ID    uint64  `json:"id"`
	Kind  string  `json:"kind"` // read or write
	Key   string  `json:"key"`
	Value *string `json:"value,omitempty"`
}

type programAnswer struct {
	ID      uint64          `json:"id"`
	Outcome history.Outcome `json:"outcome"` // ok, failed (it had no effect and never will) or unknown
	Value   *string         `json:"value"`   // that a read found; none where there is no such key
	Error   string          `json:"error"`
	Target  string          `json:"target"` // the member that was asked
}

const maxAnswerBytes = 16 << 20

// Dial starts the client program for the members, on the host from which dial connects: the final reads, which
// the runner makes through each member, come from that member's host.
func (p *program) Dial(ctx context.Context, members []reckon.Member, dial reckon.Dial) (reckon.Client, error) {
	c := &programClient{members: members, waiting: map[uint64]chan programAnswer{}}
	for _, m := range members {
		c.targets = append(c.targets, p.memberReplacer(m).Replace(p.description.Target))
	}
	var args []string
	fill := p.replacer("{targets}", strings.Join(c.targets, ","))
	for _, arg := range p.description.Client {
		args = append(args, fill.Replace(arg))
	}
	c.cmd = exec.Command(args[0], args[1:]...)
	c.cmd.Stderr = os.Stderr
	in, err := c.cmd.StdinPipe()
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	out, err := c.cmd.StdoutPipe()
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	if err := startOnHost(ctx, c.cmd, c.targets[0], dial); err != nil {
		return nil, errors.Join(fmt.Errorf("start the client program: %w", err), c.Close())
	}
	c.in = in
	go c.listen(out)
	return c, nil
}

// listen passes answers to the operations that wait for them.
func (c *programClient) listen(out io.Reader) {
	err := errors.New("the client program ended")
	lines := bufio.NewScanner(out)
	lines.Buffer(nil, maxAnswerBytes)
	for lines.Scan() {
		var a programAnswer
		if e := json.Unmarshal(lines.Bytes(), &a); e != nil {
			err = fmt.Errorf(`the client program printed %#.100q: want only answers, such as {"id":1,"outcome":"ok"}, `+
				`where outcome is ok, failed or unknown`, lines.Text())
			break
		}
		c.mu.Lock()
		reply, ok := c.waiting[a.ID]
		delete(c.waiting, a.ID)
		last := c.last
		c.mu.Unlock()
		if a.ID == 0 || a.ID > last {
			err = fmt.Errorf("the client program answered with id %d, but was only sent ids 1 to %d; "+
				"an answer must repeat its operation's id: %#.100q", a.ID, last, lines.Text())
			break
		}
		if ok { // otherwise the operation has ended, and the late answer is ignored
			reply <- a
		}
	}
	if e := lines.Err(); e != nil {
		err = fmt.Errorf("read what the client program prints: %w", e)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ended = err
	for id, reply := range c.waiting {
		close(reply)
		delete(c.waiting, id)
	}
}

// Do sends the operation to the program. If the program reports no outcome, a read is Failed and a write is Unknown.
func (c *programClient) Do(ctx context.Context, op reckon.Op) reckon.Op {
	if len(c.members) == 1 {
		op.Via = c.members[0].Name
	}
	op.Outcome = history.Unknown
	if op.Kind == history.Read {
		op.Outcome = history.Failed
	}
	id, answer, err := c.sendRequest(op)
	if err != nil {
		op.Outcome = history.Failed
		op.Error = err.Error() // it never left
		return op
	}
	select {
	case <-ctx.Done():
		c.mu.Lock()
		delete(c.waiting, id)
		c.mu.Unlock()
		op.Error = ctx.Err().Error()
	case a, ok := <-answer:
		if !ok {
			op.Error = c.ended.Error()
			return op
		}
		c.applyAnswer(&op, a)
	}
	return op
}

// sendRequest sends the request, and returns the channel that will receive its response.
func (c *programClient) sendRequest(op reckon.Op) (id uint64, answer chan programAnswer, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended != nil {
		return 0, nil, c.ended
	}
	c.last++
	q := programRequest{ID: c.last, Kind: op.Kind.String(), Key: op.Key}
	if op.Kind == history.Write {
		q.Value = &op.Value
	}
	line, err := json.Marshal(q)
	if err != nil {
		return 0, nil, err
	}
	if _, err := c.in.Write(append(line, '\n')); err != nil {
		return 0, nil, fmt.Errorf("write to the client program: %w", err)
	}
	answer = make(chan programAnswer, 1)
	c.waiting[c.last] = answer
	return c.last, answer, nil
}

// applyAnswer copies the program's answer into the operation.
func (c *programClient) applyAnswer(op *reckon.Op, a programAnswer) {
	op.Error = cmp.Or(a.Error, "the client program gave no reason") // a record without one is taken for broken
	if i := slices.Index(c.targets, a.Target); i >= 0 {
		op.Via = c.members[i].Name
	}
	if a.Outcome == history.Unknown && op.Kind == history.Read {
		a.Outcome = history.Failed // a read has no effect
	}
	if op.Outcome = a.Outcome; a.Outcome != history.OK {
		return
	}
	op.Error = ""
	op.Member = op.Via
	if op.Kind == history.Read && a.Value != nil {
		op.Value = *a.Value
	}
}

var _ reckon.DurableClient = (*programClient)(nil)

// Ended reports whether the program has exited. While it runs, it manages its own connections.
func (c *programClient) Ended() bool { return c.exitError() != nil }

// exitError returns why the program has ended, or nil while it runs.
func (c *programClient) exitError() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ended
}

// Close ends the program.
func (c *programClient) Close() error {
	if c.in != nil {
		_ = c.in.Close()
		_ = c.cmd.Process.Kill() // it may ignore the end of its input
		_ = c.cmd.Wait()
	}
	return nil
}

// onHost reports whether this process runs on the host from which dial connects. It compares addresses using a
// connected UDP socket, which sends no packets.
func onHost(ctx context.Context, dial reckon.Dial, target string) bool {
	conn, err := dial(ctx, "udp", target)
	if err != nil {
		return false
	}
	defer conn.Close()
	source, ok := conn.LocalAddr().(*net.UDPAddr)
	if !ok {
		return false
	}
	local, err := net.InterfaceAddrs()
	return err == nil && slices.ContainsFunc(local, func(a net.Addr) bool {
		n, ok := a.(*net.IPNet)
		return ok && n.IP.Equal(source.IP)
	})
}
