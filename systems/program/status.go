package program

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

// statusFields describes how to query a member's state, and which fields of the response hold it. With the zero value
// there is no query: a member is ready when its target accepts a connection.
type statusFields struct {
	URL     string      `yaml:"url" json:"url,omitempty"`         // answers by HTTP
	Command []string    `yaml:"command" json:"command,omitempty"` // prints the answer, on the member's host
	TCP     tcpQuestion `yaml:"tcp" json:"tcp,omitzero"`

	// Ready and Leader are the paths of fields that are true or false, or PATH=VALUE; Term that of a
	// number. Where Ready is "" a member that answers is ready; where Leader is "" the store has none;
	// where Term is "", each change of who claims to lead begins a new term.
	Ready  string `yaml:"ready" json:"ready,omitempty"`
	Leader string `yaml:"leader" json:"leader,omitempty"`
	Term   string `yaml:"term" json:"term,omitempty"`
}

// tcpQuestion is sent as it is; the member answers, and closes the connection.
type tcpQuestion struct {
	Address string `yaml:"address" json:"address"`
	Send    string `yaml:"send" json:"send"`
}

// validate returns an error for status fields without a way to query them, and for more than one such way.
func (s statusFields) validate() error {
	ways := 0
	for _, way := range []bool{s.URL != "", len(s.Command) > 0, s.TCP != tcpQuestion{}} {
		if way {
			ways++
		}
	}
	switch {
	case ways > 1:
		return errors.New("status: want one of url, command and tcp")
	case ways == 0 && (s.Ready != "" || s.Leader != "" || s.Term != ""):
		return errors.New("status: want url, command or tcp, to say how a node's status is queried")
	case s.TCP != tcpQuestion{} && s.TCP.Address == "":
		return errors.New("status.tcp.address is missing: {addr}:PORT")
	case s.Leader == "" && s.Term != "":
		return errors.New("status.term only applies with status.leader")
	}
	return nil
}

// maxStatusBytes bounds a member's answer to a status request, in bytes.
const maxStatusBytes = 1 << 20

// Status asks the member for its state. In a store without a leader every member that is ready claims to
// lead a term of its own, so that faults on the leader find one.
func (p *program) Status(ctx context.Context, m reckon.Member, dial reckon.Dial) (reckon.Status, error) {
	b, err := p.queryStatus(ctx, m, dial)
	if err == nil {
		var st reckon.Status
		if st, err = p.parseStatus(b, m); err == nil {
			return st, nil
		}
	}
	return reckon.Status{}, fmt.Errorf("ask %s for its status: %w", m.Name, err)
}

// queryStatus returns the member's raw status response.
func (p *program) queryStatus(ctx context.Context, m reckon.Member, dial reckon.Dial) ([]byte, error) {
	s := p.description.Status
	fill := p.memberReplacer(m)
	switch {
	case s.URL != "":
		return askHTTP(ctx, fill.Replace(s.URL), dial)
	case len(s.Command) > 0:
		var args []string
		for _, arg := range s.Command {
			args = append(args, fill.Replace(arg))
		}
		return askCommand(ctx, args, fill.Replace(p.description.Target), dial)
	case s.TCP.Address != "":
		return askTCP(ctx, fill.Replace(s.TCP.Address), fill.Replace(s.TCP.Send), dial)
	}
	conn, err := dial(ctx, "tcp", fill.Replace(p.description.Target))
	if err != nil {
		return nil, err
	}
	return nil, conn.Close()
}

func askHTTP(ctx context.Context, url string, dial reckon.Dial) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	transport := &http.Transport{DisableKeepAlives: true, DialContext: dial}
	resp, err := transport.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, errors.New(resp.Status)
	}
	return io.ReadAll(io.LimitReader(resp.Body, maxStatusBytes))
}

func askTCP(ctx context.Context, address, send string, dial reckon.Dial) ([]byte, error) {
	conn, err := dial(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })() // which ends what is under way
	if _, err := io.WriteString(conn, send); err != nil {
		return nil, err
	}
	b, err := io.ReadAll(io.LimitReader(conn, maxStatusBytes))
	if err != nil && len(b) > 0 && ctx.Err() != nil {
		return nil, errors.New("the node answered but kept the connection open; " +
			"end status.tcp.send with a command that closes it, such as Redis' QUIT")
	}
	return b, err
}

// askCommand runs the command on the host of that address.
func askCommand(ctx context.Context, args []string, address string, dial reckon.Dial) ([]byte, error) {
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = time.Second
	var out, stderr bytes.Buffer
	cmd.Stdout = &out
	cmd.Stderr = &stderr
	if err := startOnHost(ctx, cmd, address, dial); err != nil {
		return nil, err
	}
	if err := cmd.Wait(); err != nil {
		last := strings.TrimSpace(stderr.String())
		return nil, fmt.Errorf("%s: %w: %.200s", args[0], err, last[strings.LastIndexByte(last, '\n')+1:])
	}
	return out.Bytes()[:min(out.Len(), maxStatusBytes)], nil
}

// parseStatus extracts the member's state from its status response.
func (p *program) parseStatus(b []byte, m reckon.Member) (out reckon.Status, err error) {
	s := p.description.Status
	fill := p.memberReplacer(m)
	out.Ready = true
	var fields any
	if s.Ready != "" || s.Leader != "" {
		if fields, err = parseAnswer(b); err != nil {
			return reckon.Status{}, err
		}
	}
	if s.Ready != "" {
		if out.Ready, err = p.seen.evalCondition(fields, fill.Replace(s.Ready)); err != nil {
			return reckon.Status{}, fmt.Errorf("status.ready: %w", err)
		}
	}
	if s.Leader == "" {
		number, _ := strconv.ParseUint(strings.TrimLeft(m.Name, "n"), 10, 64) // members are n1, n2, ...
		return reckon.Status{Ready: out.Ready, Leader: out.Ready, Term: number}, nil
	}
	if out.Leader, err = p.seen.evalCondition(fields, fill.Replace(s.Leader)); err != nil {
		return reckon.Status{}, fmt.Errorf("status.leader: %w", err)
	}
	if s.Term == "" {
		return out, nil
	}
	path := fill.Replace(s.Term)
	value, found := lookUpField(fields, path)
	if !found && !out.Leader { // some members know only who leads
		return out, nil
	}
	text := fmt.Sprint(value)
	term, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		number, err := strconv.ParseFloat(text, 64) // 7.0
		if err != nil || !(number >= 0 && number < 1<<63) {
			return reckon.Status{}, fmt.Errorf("status.term: %q is %s, want a number", path, describeValue(value, found))
		}
		term = uint64(number)
	}
	if out.Leader && term == 0 {
		p.termsFromZero.Store(true)
	}
	if p.termsFromZero.Load() {
		term++
	}
	out.Term = term
	return out, nil
}

// parseAnswer returns the JSON value, or the fields of a text with one in each line: "key value", "key=value" or
// "key:value".
func parseAnswer(b []byte) (any, error) {
	b = bytes.TrimSpace(b)
	if bytes.HasPrefix(b, []byte("{")) || bytes.HasPrefix(b, []byte("[")) {
		dec := json.NewDecoder(bytes.NewReader(b))
		dec.UseNumber()
		var a any
		if err := dec.Decode(&a); err != nil {
			return nil, fmt.Errorf("its answer is not JSON: %w", err)
		}
		return a, nil
	}
	fields := map[string]any{}
	for line := range strings.Lines(string(b)) {
		line = strings.TrimSpace(line)
		i := strings.IndexAny(line, " \t=:")
		if i <= 0 {
			continue
		}
		if key := line[:i]; fields[key] == nil {
			fields[key] = strings.TrimLeft(line[i:], " \t=:")
		}
	}
	if len(fields) == 0 {
		return nil, fmt.Errorf("its answer is %.100q: want JSON, or lines of a name and a value", b)
	}
	return fields, nil
}

// lookUpField returns the value at the path: a.b.c, where an entry of a list goes by its number from 0 or by its
// name.
func lookUpField(in any, path string) (value any, found bool) {
	if path == "" {
		return in, true
	}
	if list, ok := in.([]any); ok {
		entries := map[string]any{}
		for i, name := range namesIn(list) {
			entries[strconv.Itoa(i)], entries[name] = list[i], list[i]
		}
		in = entries
	}
	fields, ok := in.(map[string]any)
	if !ok {
		return nil, false
	}
	for end := len(path); end >= 0; end = strings.LastIndexByte(path[:end], '.') { // a name may have dots itself
		if value, ok := fields[path[:end]]; ok {
			if value, found := lookUpField(value, strings.TrimPrefix(path[end:], ".")); found {
				return value, true
			}
		}
	}
	return nil, false
}

// namesIn returns the names of a list's entries: their field "name" or, where they have none of their own, their
// numbers from 0.
func namesIn(list []any) []string {
	names := make([]string, len(list))
	for i, value := range list {
		names[i] = strconv.Itoa(i)
		object, _ := value.(map[string]any)
		name, ok := object["name"].(string)
		if _, err := strconv.Atoi(name); ok && err != nil && !slices.Contains(names[:i], name) {
			names[i] = name
		}
	}
	return names
}

// fieldsOf lists the paths of the answer's fields.
func fieldsOf(in any) (paths []string) {
	add := func(name string, value any) {
		below := fieldsOf(value)
		if len(below) == 0 {
			paths = append(paths, name)
		}
		for _, path := range below {
			paths = append(paths, name+"."+path)
		}
	}
	switch in := in.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(in)) {
			add(name, in[name])
		}
	case []any:
		for i, name := range namesIn(in) {
			add(name, in[i])
		}
	}
	return paths
}

// seenFields holds the fields that have appeared in any member's response. A store may omit a field while it has no
// value, and a comparison with it is then false. A field that never appeared is misspelt, or the store is still
// starting.
type seenFields struct {
	mu  sync.Mutex
	all map[string]bool
}

func (f *seenFields) everSeen(path string, found bool) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if found && !f.all[path] {
		if f.all == nil {
			f.all = map[string]bool{}
		}
		f.all[path] = true
	}
	return f.all[path]
}

// maxFieldsShown is how many of the fields an error lists.
const maxFieldsShown = 40

// evalCondition returns the value of a boolean field or, for PATH=VALUE, whether the field has that value.
func (f *seenFields) evalCondition(a any, text string) (bool, error) {
	path, want, compares := strings.Cut(text, "=")
	value, found := lookUpField(a, path)
	if !f.everSeen(path, found) {
		all := fieldsOf(a)
		more := ""
		if len(all) > maxFieldsShown {
			all = all[:maxFieldsShown]
			more = ", ..."
		}
		return false, fmt.Errorf("the answer has no %q; it has %s%s", path, strings.Join(all, ", "), more)
	}
	if !found {
		return false, nil
	}
	if compares {
		return fieldEquals(value, want), nil
	}
	if value == true || value == "true" {
		return true, nil
	}
	if value == false || value == "false" {
		return false, nil
	}
	return false, fmt.Errorf("%q is %s: want true or false, or %s=VALUE", path, describeValue(value, found), path)
}

// fieldEquals compares the field with a text; numbers compare by value.
func fieldEquals(value any, want string) bool {
	n, ok := value.(json.Number)
	if !ok || n.String() == want {
		return fmt.Sprint(value) == want
	}
	a, err := n.Float64()
	b, err2 := strconv.ParseFloat(want, 64)
	return err == nil && err2 == nil && a == b
}

// describeValue formats a field's value for an error message.
func describeValue(value any, found bool) string {
	if !found {
		return "missing"
	}
	b, _ := json.Marshal(value) // it was decoded from JSON, or is a string
	return fmt.Sprintf("%.100s", b)
}
