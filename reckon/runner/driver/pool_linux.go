package driver

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/certificate"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
	"github.com/reckon-bench/reckon/reckon/runner/load"
)

// A Sink receives the reports of load drivers. It is safe for concurrent use.
type Sink interface {
	// Ops receives whole lines of encoded operations.
	Ops(lines []byte)
	// Notices receives whole lines of encoded notices of watch streams.
	Notices(lines []byte)
	// API receives a whole line of the record of the workload api.
	API(line []byte)
	Progress(load.Progress)
	Event(history.Event)
	// Answered receives the outcome of a client's operation that was sent through one member.
	Answered(clusterstate.Answer)
}

// PoolConfig has what a pool needs from the run.
type PoolConfig struct {
	Plan  *plan.Plan
	Epoch time.Duration // of the run's clock, on CLOCK_MONOTONIC
	Hosts map[string]*host.Host
	Log   func(name string) (io.WriteCloser, error)
	Sink  Sink
	// Certificates are what drivers need to reach members; "" without TLS.
	Certificates certificate.Store
	// RunInProcess runs a load driver in this process until its input ends. If it is nil, each client host gets its own
	// process.
	RunInProcess func(in io.Reader, out io.Writer)
}

// A Pool is the load drivers of a run, one for each client.
type Pool struct {
	PoolConfig
	drivers []*driverConn
}

// NewPool returns a pool without drivers.
func NewPool(c PoolConfig) *Pool { return &Pool{PoolConfig: c} }

// Start starts a driver on every client host and gives it its job.
func (pool *Pool) Start() error {
	for i, c := range pool.Plan.Setting.Clients {
		d, err := pool.start(i, c)
		if err != nil {
			return err
		}
		pool.drivers = append(pool.drivers, d)
	}
	return nil
}

// Ready waits until every driver is ready.
func (pool *Pool) Ready(ctx context.Context) error {
	return pool.forEachDriver(func(d *driverConn) error { return d.expect(ctx, "ready") })
}

// Preload tells the drivers to write the keys that must exist before the load. Each driver enforces its own time limit
// and reports its progress. The timeout here only catches a driver that hangs.
func (pool *Pool) Preload(ctx context.Context) error {
	p := pool.Plan
	ctx, cancel := context.WithTimeout(ctx, p.PreloadLimit()+p.Timeouts().Preload+p.Options.ClientReady+load.Grace)
	defer cancel()
	return pool.commandAll(ctx, "preload", "preloaded")
}

// Load tells every driver to begin the load at start, on the run's clock. It returns an error for each driver that has
// exited.
func (pool *Pool) Load(start time.Duration) (err error) {
	for _, d := range pool.drivers {
		err = errors.Join(err, d.send(fmt.Sprintf("load %d", start)))
	}
	return err
}

// Stop tells every driver to end its load early.
func (pool *Pool) Stop() {
	for _, d := range pool.drivers {
		_ = d.send("stop") // an error means that the driver has already ended
	}
}

// OnDeath calls died when a driver ends without having reported that its load is done, until ctx
// ends.
func (pool *Pool) OnDeath(ctx context.Context, died func()) {
	for _, d := range pool.drivers {
		go func() {
			select {
			case <-d.ended:
				if !d.reported.Load() {
					died()
				}
			case <-ctx.Done():
			}
		}()
	}
}

// Await waits for the last operations, and records what each driver reports of its load.
func (pool *Pool) Await(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, pool.Plan.Options.OpTimeout+3*load.Grace)
	defer cancel()
	return pool.forEachDriver(func(d *driverConn) error {
		if err := d.expect(ctx, "done"); err != nil {
			return err
		}
		pool.Sink.Event(history.NewDriver(d.client, d.done.Offered, history.Late{
			P50: d.done.LagP50, P99: d.done.LagP99, Max: d.done.LagMax,
		}))
		if d.done.Error != "" {
			return fmt.Errorf("load driver on %s: %s", d.client, d.done.Error)
		}
		return nil
	})
}

// Settle tells the drivers to probe whether every member serves, until StopObservers is called. It calls died if a
// driver exits before ctx ends.
func (pool *Pool) Settle(ctx context.Context, died func(error)) error {
	for _, d := range pool.drivers {
		if err := d.send("settle"); err != nil {
			return err
		}
		go func() {
			select {
			case <-d.ended:
				died(d.exitError())
			case <-ctx.Done():
			}
		}()
	}
	return nil
}

// StopObservers stops the probes and watches of all drivers, and returns when all their requests have been recorded.
func (pool *Pool) StopObservers(ctx context.Context) error {
	return pool.commandAll(ctx, "rest", "rested")
}

// commandAll sends the command to all drivers and waits until each has sent the reply.
func (pool *Pool) commandAll(ctx context.Context, command, reply string) error {
	return pool.forEachDriver(func(d *driverConn) error {
		if err := d.send(command); err != nil {
			return err
		}
		return d.expect(ctx, reply)
	})
}

// Close ends the drivers.
func (pool *Pool) Close() {
	for _, d := range pool.drivers {
		d.close()
	}
}

// forEachDriver calls do for all drivers concurrently, and returns the error of the first driver that has
// one.
func (pool *Pool) forEachDriver(do func(*driverConn) error) error {
	errs := make([]error, len(pool.drivers))
	var g errgroup.Group
	for i, d := range pool.drivers {
		g.Go(func() error {
			errs[i] = do(d)
			return nil
		})
	}
	_ = g.Wait() // the errors are in errs
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

// A driverConn is the runner's connection to a load driver.
type driverConn struct {
	sink         Sink
	client       string
	process      *host.Process
	in           io.WriteCloser
	controlLines chan string // control lines; closed at the end of the output
	log          *proc.LastWords
	closer       io.Closer
	ended        chan struct{} // closed at the end of the output
	inProcess    bool          // the driver is in this process
	reported     atomic.Bool   // it has reported that its load is done, so its end is expected
	done         *Report
}

// newDriverConn returns the connection to a driver that has not been started.
func newDriverConn(client string, sink Sink, log io.WriteCloser) *driverConn {
	return &driverConn{
		client: client, sink: sink, log: proc.NewLastWords(log), closer: log,
		controlLines: make(chan string, 16), ended: make(chan struct{}),
	}
}

// start starts the driver of the i-th client and gives it its job. If that fails, nothing is left open or running.
func (pool *Pool) start(i int, client string) (*driverConn, error) {
	job, err := json.Marshal(job{
		Args: pool.Plan.Args, Flags: pool.Plan.Flags, Setting: pool.Plan.Setting, Members: pool.Plan.Members,
		Client: i, Epoch: pool.Epoch, Certificates: pool.Certificates, Prepared: pool.Plan.Prepared,
		PreloadStall: pool.Plan.PreloadStall(), PreloadLimit: pool.Plan.PreloadLimit(),
	})
	if err != nil {
		return nil, err
	}
	log, err := pool.Log(client)
	if err != nil {
		return nil, err
	}
	d := newDriverConn(client, pool.Sink, log)
	if err := pool.launch(d); err != nil {
		return nil, errors.Join(err, log.Close())
	}
	if err := d.send(string(job)); err != nil {
		d.close()
		return nil, err
	}
	return d, nil
}

// launch runs the driver, in this process or on its host, and connects d to its input and output.
func (pool *Pool) launch(d *driverConn) error {
	stdin, in, err := os.Pipe()
	if err != nil {
		return fmt.Errorf("make a pipe: %w", err)
	}
	out, stdout, err := os.Pipe()
	if err != nil {
		return errors.Join(fmt.Errorf("make a pipe: %w", err), stdin.Close(), in.Close())
	}
	d.in = in
	d.inProcess = pool.RunInProcess != nil
	if d.inProcess {
		go func() {
			defer stdout.Close()
			defer stdin.Close()
			pool.RunInProcess(stdin, stdout)
		}()
	} else {
		d.process, err = pool.Hosts[d.client].Start(host.Command{
			Args: []string{role}, Stdin: stdin, Stdout: stdout, Stderr: d.log, Own: true,
		})
		stdin.Close()
		stdout.Close()
		if err != nil {
			return errors.Join(fmt.Errorf("start the load driver on %s: %w", d.client, err), in.Close(), out.Close())
		}
	}
	go d.listen(out)
	return nil
}

// maxBatchBytes is the size at which a batch of a driver's output is passed on, even if more is waiting.
const maxBatchBytes = 1 << 20

// listen splits the driver's output: operations go to the record unchanged, many lines at a time;
// control lines go to the method that waits for them.
func (d *driverConn) listen(out io.ReadCloser) {
	defer close(d.ended)
	defer close(d.controlLines)
	defer out.Close()
	br := bufio.NewReaderSize(out, maxBatchBytes)
	var ops, notices []byte
	for {
		line, err := readLine(br)
		notice, isNotice := bytes.CutPrefix(line, []byte(noticeMark))
		control := err == nil && !isNotice && line[0] != '{'
		switch {
		case err != nil || control: // an incomplete line was being written when the driver died
		case isNotice:
			notices = append(notices, notice...)
		default:
			ops = append(ops, line...)
		}
		batchReady := br.Buffered() == 0 || len(ops)+len(notices) > maxBatchBytes
		if err != nil || control || batchReady {
			if len(ops) > 0 {
				d.sink.Ops(ops)
			}
			if len(notices) > 0 {
				d.sink.Notices(notices)
			}
			ops = ops[:0]
			notices = notices[:0]
		}
		if err != nil {
			return
		}
		if control {
			d.handleControlLine(string(bytes.TrimSuffix(line, []byte{'\n'})))
		}
	}
}

// readLine is ReadBytes without a copy of each line. The line is valid until the next read.
func readLine(r *bufio.Reader) ([]byte, error) {
	line, err := r.ReadSlice('\n')
	if err != bufio.ErrBufferFull {
		return line, err
	}
	line = bytes.Clone(line)
	rest, err := r.ReadBytes('\n')
	return append(line, rest...), err
}

// handleControlLine passes progress, answers and the workload api's lines to the sink. It queues any other line for
// expect.
func (d *driverConn) handleControlLine(line string) {
	if rest, ok := strings.CutPrefix(line, apiMark); ok {
		d.sink.API([]byte(rest + "\n"))
		return
	}
	if rest, ok := strings.CutPrefix(line, "progress "); ok {
		var p load.Progress
		if json.Unmarshal([]byte(rest), &p) == nil { // a lost progress line only affects the display
			d.sink.Progress(p)
		}
		return
	}
	if rest, ok := strings.CutPrefix(line, "answer "); ok {
		var a clusterstate.Answer
		if json.Unmarshal([]byte(rest), &a) == nil { // the operation itself has been recorded
			d.sink.Answered(a)
		}
		return
	}
	if strings.HasPrefix(line, "done ") {
		d.reported.Store(true)
	}
	d.controlLines <- line
}

func (d *driverConn) send(line string) error {
	if _, err := io.WriteString(d.in, line+"\n"); err != nil {
		return fmt.Errorf("send a command to the load driver on %s: %w", d.client, err)
	}
	return nil
}

// expect waits for the driver's next control line, which must begin with reply.
func (d *driverConn) expect(ctx context.Context, reply string) error {
	select {
	case line, ok := <-d.controlLines:
		if !ok {
			return d.exitError()
		}
		if reason, failed := strings.CutPrefix(line, "failed "); failed {
			return fmt.Errorf("load driver on %s: %s", d.client, reason)
		}
		if line != reply && !strings.HasPrefix(line, reply+" ") {
			return fmt.Errorf("load driver on %s: said %q, want %q", d.client, line, reply)
		}
		if rest, ok := strings.CutPrefix(line, "done "); ok {
			d.done = &Report{}
			return json.Unmarshal([]byte(rest), d.done)
		}
		return nil
	case <-ctx.Done():
		return fmt.Errorf("wait for %q from the load driver on %s: %w", reply, d.client, ctx.Err())
	}
}

// exitError returns the error of a driver that ended unexpectedly.
func (d *driverConn) exitError() error {
	if d.inProcess {
		return fmt.Errorf("load driver of %s ended by itself", d.client)
	}
	how := fmt.Sprint(d.process.State())
	if err := d.process.Err(); err != nil {
		how = err.Error()
	}
	return fmt.Errorf("load driver on %s ended by itself (%s)%s", d.client, how, d.log.Quote())
}

// close closes the driver's input, kills its process if it has one, and waits for the end of its output.
func (d *driverConn) close() {
	_ = d.in.Close()
	if d.process != nil {
		_ = d.process.Kill()
	}
	if d.process != nil || d.inProcess {
		<-d.ended // its last output has been recorded
	}
	_ = d.closer.Close()
}
