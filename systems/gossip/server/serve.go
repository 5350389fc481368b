package server

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/systems/gossip/internal/core"
	"github.com/reckon-bench/reckon/systems/gossip/internal/recon"
)

// Tuning holds the options that determine what a cluster guarantees and costs. Every member should
// have the same.
type Tuning struct {
	Ack, Reconcile, Durability string
	Interval                   time.Duration
	Contacts, Fanout           int
	MaxOffset, AckTimeout      time.Duration
	Defect                     string
}

// Bind declares the flags.
func (t *Tuning) Bind(fs *pflag.FlagSet) {
	flags.ChoiceVar(fs, &t.Ack, "ack", "local", core.Acks,
		"how many durable copies a write waits for: the node's own, one more, a majority, or all")
	flags.ChoiceVar(fs, &t.Reconcile, "reconcile", "riblt", recon.Methods,
		"the method by which nodes find their differences")
	flags.ChoiceVar(fs, &t.Durability, "durability", "sync", walDurabilities,
		"what a write waits for: the disk, or the page cache, synced every 100 ms or never")
	flags.LatencyVar(fs, &t.Interval, "gossip-interval", 250*time.Millisecond, "time between two rounds of anti-entropy")
	fs.IntVar(&t.Contacts, "gossip-contacts", 2, "members with whom a round reconciles")
	fs.IntVar(&t.Fanout, "gossip-fanout", 3, "members to whom a new entry is pushed")
	flags.LatencyVar(fs, &t.MaxOffset, "max-clock-offset", 500*time.Millisecond,
		"how far a timestamp may be ahead of the local clock")
	flags.LatencyVar(fs, &t.AckTimeout, "ack-timeout", time.Second,
		"how long a write waits for other members' copies until its outcome is unknown")
	fs.StringVar(&t.Defect, "gossip-defect", "",
		"build in a defect, to show that the checks detect it: "+fmt.Sprint(core.Defects))
	_ = fs.MarkHidden("gossip-defect") // the flag is there
}

// Args returns the flags that set these options.
func (t *Tuning) Args() []string {
	args := []string{
		"--ack=" + t.Ack, "--reconcile=" + t.Reconcile, "--durability=" + t.Durability,
		"--gossip-interval=" + t.Interval.String(),
		fmt.Sprint("--gossip-contacts=", t.Contacts), fmt.Sprint("--gossip-fanout=", t.Fanout),
		"--max-clock-offset=" + t.MaxOffset.String(), "--ack-timeout=" + t.AckTimeout.String(),
	}
	if t.Defect != "" {
		args = append(args, "--gossip-defect="+t.Defect)
	}
	return args
}

// apply copies the tuning into the options.
func (t *Tuning) apply(o *Options) {
	o.Ack = t.Ack
	o.Reconcile = t.Reconcile
	o.Durability = t.Durability
	o.Interval = t.Interval
	o.Contacts = t.Contacts
	o.Fanout = t.Fanout
	o.MaxOffset = t.MaxOffset
	o.AckTimeout = t.AckTimeout
	o.Defect = t.Defect
}

// Core returns the tuning as the configuration of a member's state machine.
func (t *Tuning) Core() core.Config {
	var o Options
	t.apply(&o)
	c, _ := o.config() // only a list of members can be wrong
	return c
}

// Valid returns an error if the tuning is invalid.
func (t *Tuning) Valid() error {
	o := Options{Name: "n", Dir: "d", ListenPeer: "h:1", ListenClient: "h:2"}
	t.apply(&o)
	switch {
	case t.Interval < 4*time.Millisecond:
		return fmt.Errorf("--gossip-interval %v: must be at least 4ms", t.Interval)
	case t.Contacts < 1 || t.Fanout < 1:
		return fmt.Errorf("--gossip-contacts %d, --gossip-fanout %d: must be at least 1", t.Contacts, t.Fanout)
	case t.AckTimeout < 4*time.Millisecond:
		return fmt.Errorf("--ack-timeout %v: must be at least 4ms", t.AckTimeout)
	}
	return o.Fill()
}

// Flags declares the flags of a member, and returns a function that makes options of them once they
// are parsed.
func Flags(fs *pflag.FlagSet) func() (Options, error) {
	var o Options
	var u Tuning
	var memory uint64
	fs.StringVar(&o.Name, "name", "", "the member's name, unique in its cluster")
	fs.StringVar(&o.Dir, "data-dir", "", "directory of its data (default NAME.gossip)")
	fs.StringVar(&o.Cluster, "cluster", "gossip", "name of the cluster; members of others are refused")
	fs.StringVar(&o.ListenPeer, "listen-peer", "127.0.0.1:"+defaultPeerPort, "address on which peers are served")
	fs.StringVar(&o.ListenClient, "listen-client", "127.0.0.1:2379",
		"address on which clients are served, by etcd's v3 API")
	fs.StringVar(&o.AdvertisePeer, "advertise-peer", "",
		"address at which peers reach it (default: that on which it listens)")
	fs.StringVar(&o.AdvertiseClient, "advertise-client", "",
		"address at which clients reach it (default: that on which it listens)")
	fs.StringSliceVar(&o.Initial, "initial-cluster", nil,
		"members of a new cluster, all of them, as NAME=PEERADDRESS,...; used once, on an empty directory")
	fs.StringSliceVar(&o.Join, "join", nil,
		"peer addresses of members of a cluster to join; used once, on an empty directory")
	flags.SizeVar(fs, &memory, "max-memory", 0, "entries in memory beyond which writes are refused; 0: no limit")
	u.Bind(fs)
	return func() (Options, error) {
		u.apply(&o)
		o.MaxBytes = int(memory)
		if o.Dir == "" && o.Name != "" {
			o.Dir = o.Name + ".gossip"
		}
		if err := u.Valid(); err != nil {
			return o, err
		}
		return o, o.Fill()
	}
}

// gcPercent trades CPU time for memory: the state is large and long-lived.
const gcPercent = 50

// Serve runs a member until it is stopped (SIGINT, SIGTERM) or fails. It logs to w.
func Serve(o Options, w io.Writer) error {
	o.Logf = func(format string, args ...any) {
		fmt.Fprintf(w, "%s gossip %s: %s\n", time.Now().UTC().Format("2006-01-02T15:04:05.000Z"), o.Name,
			fmt.Sprintf(format, args...))
	}
	debug.SetGCPercent(gcPercent)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	s, err := Start(o)
	if err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- s.Wait() }()
	select {
	case err := <-ended:
		return err
	case <-ctx.Done():
		return s.Close()
	}
}
