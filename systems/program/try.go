package program

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Trial is systems.Trial, which describes the fields.
type Trial struct {
	Members []reckon.Member
	Client  string
	Dial    func(host string) reckon.Dial
	Listens func(host string) []netip.AddrPort
	Say     func(line string)
	Patient time.Duration
	Answer  time.Duration
}

// How long a trial waits. A store may start slowly, and its responses then look like those of a wrong description. But
// once it listens and has given the same wrong response for trialPatience, it is not expected to change.
const (
	trialRetryDelay   = 20 * time.Millisecond
	trialPatience     = 7 * time.Second
	trialStartTimeout = 60 * time.Second
	trialOpTimeout    = 10 * time.Second // of one operation, as clients connect first
)

// Try asks each member for its state, and writes and reads one key through all of them and through each. The error
// names the key of the description to look at. It returns ctx's cause when that ends first.
func Try(ctx context.Context, s reckon.System, t Trial) error {
	p, ok := s.(*program)
	if !ok {
		return errors.New("only stores of the system program have a description")
	}
	usesPeers := func(e entry) bool { return strings.Contains(e.value, "{peers}") }
	if p.description.Peer == "" && slices.ContainsFunc(p.description.entries(), usesPeers) {
		return errors.New("peer is missing: one entry of {peers}, such as {name}={addr}:PORT")
	}
	t.Patient = cmp.Or(t.Patient, trialPatience)
	t.Answer = cmp.Or(t.Answer, trialOpTimeout)
	// Start the client first, as a run does: some clients create what the members' status refers to.
	client, err := p.Dial(ctx, t.Members, t.Dial(t.Client))
	if err != nil {
		return fmt.Errorf("client: %w", err)
	}
	defer client.Close()
	if err := p.tryStates(ctx, t); err != nil {
		if why := client.(*programClient).exitError(); why != nil {
			return fmt.Errorf("client: %w, and %w", why, err)
		}
		return err
	}
	return p.tryClients(ctx, t, client)
}

// tryStates waits until all members are ready and one leads.
func (p *program) tryStates(ctx context.Context, t Trial) error {
	begun := time.Now()
	since := begun
	last := ""
	for {
		summary, err := p.describeStates(ctx, t)
		if err == nil {
			t.Say("status: " + summary)
			return nil
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		var state strings.Builder
		state.WriteString(err.Error())
		for _, m := range t.Members {
			state.WriteString(fmt.Sprint(t.Listens(m.Name)))
		}
		if state.String() != last {
			since = time.Now()
			last = state.String()
		}
		stuck := len(t.Listens(t.Members[0].Name)) > 0 && time.Since(since) > t.Patient
		if stuck || time.Since(begun) > trialStartTimeout {
			return err
		}
		select {
		case <-ctx.Done():
		case <-time.After(trialRetryDelay):
		}
	}
}

// askAll queries all members concurrently, with the same timeout as in a run.
func (p *program) askAll(ctx context.Context, t Trial) (answers [][]byte, errs []error) {
	answers = make([][]byte, len(t.Members))
	errs = make([]error, len(t.Members))
	timeout := reckon.StatusPatience(p.electionTimeout)
	var wg sync.WaitGroup
	for i, m := range t.Members {
		wg.Go(func() {
			queryCtx, cancel := context.WithTimeout(ctx, timeout)
			defer cancel()
			answers[i], errs[i] = p.queryStatus(queryCtx, m, t.Dial(m.Name))
			if errs[i] != nil && queryCtx.Err() != nil {
				errs[i] = fmt.Errorf("timed out after %v, the limit for this --failure-timeout: %w", timeout, errs[i])
			}
		})
	}
	wg.Wait()
	return answers, errs
}

// describeStates returns a summary of the members' states, or an error while the cluster cannot serve yet.
func (p *program) describeStates(ctx context.Context, t Trial) (summary string, err error) {
	var ready, leaders, notReady []string
	answers, errs := p.askAll(ctx, t)
	for i, m := range t.Members {
		b := answers[i]
		err := errs[i]
		if err != nil {
			return "", fmt.Errorf("%s: %s does not answer: %w; it accepts connections at %s",
				p.statusKey(), m.Name, err, formatAddresses(t.Listens(m.Name)))
		}
		st, err := p.parseStatus(b, m)
		if err != nil {
			return "", fmt.Errorf("%w (answer of %s: %s)", err, m.Name, excerpt(b))
		}
		if st.Ready {
			ready = append(ready, m.Name)
		} else {
			notReady = append(notReady, fmt.Sprintf("%s (%s)", m.Name, excerpt(b)))
		}
		if st.Leader {
			leaders = append(leaders, m.Name)
		}
	}
	if len(notReady) > 0 {
		return "", fmt.Errorf("status.ready: according to %q, these nodes are not ready: %s",
			p.description.Status.Ready, strings.Join(notReady, ", "))
	}
	summary = strings.Join(ready, ", ") + " are ready"
	switch {
	case p.description.Status.Leader == "":
		return summary + "; there is no leader (status.leader)", nil
	case len(leaders) == 0:
		return "", fmt.Errorf("status.leader: according to %q, no node is the leader; %s answers %s",
			p.description.Status.Leader, t.Members[0].Name, excerpt(answers[0]))
	case len(leaders) > 1:
		return "", fmt.Errorf("status.leader: according to %q, there are several leaders: %s",
			p.description.Status.Leader, strings.Join(leaders, ", "))
	}
	return summary + ", and " + leaders[0] + " leads", nil
}

// excerpt returns the beginning of a member's response, quoted without escaping JSON's double quotes.
func excerpt(b []byte) string { return fmt.Sprintf("%#.300q", bytes.TrimSpace(b)) }

// statusKey returns the key of the description that says how members are queried.
func (p *program) statusKey() string {
	switch s := p.description.Status; {
	case s.URL != "":
		return "status.url"
	case len(s.Command) > 0:
		return "status.command"
	case s.TCP.Address != "":
		return "status.tcp"
	}
	return "target"
}

func formatAddresses(all []netip.AddrPort) string {
	if len(all) == 0 {
		return "no port"
	}
	var s []string
	for _, at := range all {
		s = append(s, at.String())
	}
	return strings.Join(s, ", ")
}

// allMembers is the name that errors use for the members of a client that connects to all of them.
const allMembers = "all members"

// tryClients writes a key through a client of all members. It then reads the key through each member from that member's
// host, as a run's final reads do.
func (p *program) tryClients(ctx context.Context, t Trial, client reckon.Client) error {
	for _, m := range t.Members {
		target := p.memberReplacer(m).Replace(p.description.Target)
		conn, err := t.Dial(t.Client)(ctx, "tcp", target)
		if err != nil {
			return fmt.Errorf("target: nothing accepts connections at %s (%w); %s does at %s",
				target, err, m.Name, formatAddresses(t.Listens(m.Name)))
		}
		_ = conn.Close()
	}
	const key, value = history.ServingKey, "n1 1" // as a run asks whether members serve
	if err := t.tryClient(ctx, client, allMembers, reckon.Op{Kind: history.Write, Key: key, Value: value}, ""); err != nil {
		return err
	}
	t.Say("client: wrote a key")
	for _, m := range t.Members {
		own, err := p.Dial(ctx, []reckon.Member{m}, t.Dial(m.Name))
		if err != nil {
			return fmt.Errorf("client: %w", err)
		}
		err = t.tryClient(ctx, own, m.Name, reckon.Op{Kind: history.Read, Key: key}, value)
		_ = own.Close() // it has answered, or did not
		if err != nil {
			return err
		}
	}
	t.Say("client: read it through each member")
	if err := t.tryClient(ctx, client, allMembers, reckon.Op{Kind: history.Read, Key: key + "-absent"}, ""); err != nil {
		return fmt.Errorf("%w: a key that does not exist is read as {\"outcome\":\"ok\"} without a value", err)
	}
	t.Say("client: read a key that does not exist")
	return nil
}

// tryClient runs the operation through a client of the given members. It retries while the store refuses, as a store
// may do just after it starts.
func (t Trial) tryClient(ctx context.Context, c reckon.Client, through string, op reckon.Op, want string) error {
	for begun := time.Now(); ; {
		opCtx, cancel := context.WithTimeout(ctx, t.Answer)
		done := c.Do(opCtx, op)
		timedOut := opCtx.Err() != nil
		cancel()
		ended := c.(reckon.DurableClient).Ended()
		wrongRead := done.Outcome == history.OK && op.Kind == history.Read && done.Value != want
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case timedOut:
			return fmt.Errorf("client: it gave no answer to a %s of %q through %s within %v",
				op.Kind, op.Key, through, t.Answer)
		case wrongRead && (want == "" || time.Since(begun) > t.Patient):
			err := fmt.Errorf("client: it read %q through %s, want %q", done.Value, through, want)
			if done.Value == "" {
				return fmt.Errorf("%w: either the store did not replicate the write to %s, or the client lost it",
					err, through)
			}
			return err
		case wrongRead: // a member may lag
		case done.Outcome == history.OK && done.Via == "":
			return errors.New("client: its answers must name their target exactly as it appears in {targets}, " +
				"so that outages can be attributed to nodes")
		case done.Outcome == history.OK:
			return nil
		case ended || time.Since(begun) > t.Patient:
			err := fmt.Errorf("client: a %s of %q through %s: %s: %s", op.Kind, op.Key, through, done.Outcome, done.Error)
			if through == allMembers || ended {
				return err
			}
			return fmt.Errorf("%w; a run's final reads go through one member each: if only the leader answers, "+
				"have the client ask that member who leads", err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(trialRetryDelay):
		}
	}
}
