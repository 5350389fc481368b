package crashstates

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/machine/volume"
)

// A Subject is a store of one member, of which the disk was recorded.
type Subject struct {
	// System makes one that is a reckon.Historian. Each image needs its own, which may keep connections.
	System   func() (reckon.System, error)
	Member   reckon.Member
	Requests []volume.DeviceRequest
	Ops      []reckon.Op   // with their times since
	Epoch    time.Time     // this instant
	Scratch  string        // a directory for images
	Keep     bool          // leave images and logs there
	Patience time.Duration // for the store to start
}

// A result is what a store made of an image.
type result struct {
	Image
	// Lost lists writes that were acknowledged and are missing.
	Lost []string `json:"lost,omitempty"`
	// Failed says why the store did not start; "" where it did.
	Failed string `json:"failed,omitempty"`
	// Checked is how many acknowledged writes were looked for.
	Checked int `json:"checked"`
}

// Judge starts the store on each of the images, so many at a time, and calls done with what came of it. The
// images are in order of time.
func (s *Subject) Judge(ctx context.Context, images []Image, jobs int, done func(result)) error {
	base, err := s.newBase()
	if err != nil {
		return err
	}
	defer base.close()
	var mu sync.Mutex
	next := 0
	g, ctx := errgroup.WithContext(ctx)
	for i := range jobs {
		g.Go(func() error {
			w, err := s.newWorker(i)
			if err != nil {
				return err
			}
			defer w.host.Close()
			for ctx.Err() == nil {
				mu.Lock()
				if next == len(images) {
					mu.Unlock()
					return nil
				}
				x := images[next]
				next++
				path, err := base.image(x) // in order, as the base only goes forward
				mu.Unlock()
				if err != nil {
					return fmt.Errorf("make image %d: %w", x.Number, err)
				}
				r, err := w.try(ctx, x, path)
				if err != nil {
					return fmt.Errorf("image %d: %w", x.Number, err)
				}
				mu.Lock()
				done(r)
				mu.Unlock()
			}
			return ctx.Err()
		})
	}
	return g.Wait()
}

// A base is the disk as it was after a flush.
type base struct {
	s    *Subject
	file *os.File
	next int // the request that is to be written next
}

func (s *Subject) newBase() (*base, error) {
	path := filepath.Join(s.Scratch, "base.img")
	_ = os.Remove(path) // of an earlier time
	if err := volume.Format(path); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	return &base{s: s, file: f}, err
}

func (b *base) close() {
	b.file.Close()
	_ = os.Remove(b.file.Name()) // the run's directory is removed with it
}

// image makes the image's file.
func (b *base) image(x Image) (path string, err error) {
	for ; b.next <= x.Flush; b.next++ {
		if q := b.s.Requests[b.next]; q.Data != nil {
			if _, err := b.file.WriteAt(q.Data, q.At); err != nil {
				return "", err
			}
		}
	}
	path = filepath.Join(b.s.Scratch, fmt.Sprintf("%d.img", x.Number))
	f, err := os.Create(path)
	if err != nil {
		return "", err
	}
	return path, errors.Join(files.CopyFile(f, b.file), f.Truncate(volume.Size), x.put(b.s.Requests, f), f.Close())
}

// A worker starts stores on a host of its own.
type worker struct {
	*Subject
	host *host.Host
	at   string // where images are mounted
}

func (s *Subject) newWorker(i int) (*worker, error) {
	w := &worker{Subject: s, at: filepath.Join(s.Scratch, fmt.Sprintf("disk%d", i))}
	if err := os.MkdirAll(w.at, 0o755); err != nil {
		return nil, err
	}
	h, err := host.New(fmt.Sprintf("w%d", i))
	if err != nil {
		return nil, err
	}
	w.host = h
	lo, err := h.Netlink().LinkByName("lo")
	if err == nil {
		err = h.Netlink().AddrAdd(lo, &netlink.Addr{IPNet: netlink.NewIPNet(s.Member.Addr.AsSlice())})
	}
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return w, nil
}

// try starts the store on the image, and compares its account of its past with what was acknowledged. The
// error is one of the harness.
func (w *worker) try(ctx context.Context, x Image, path string) (r result, err error) {
	r.Image = x
	system, err := w.System()
	if err != nil {
		return r, err
	}
	v, err := volume.New(volume.Config{Image: path, At: w.at})
	if err != nil { // an image that cannot be mounted is the file system's failure
		r.Failed = "the file system cannot be mounted: " + err.Error()
		return r, w.forget(path)
	}
	m := w.Member
	m.Dir = v.Dir()
	log, err := os.Create(filepath.Join(w.Scratch, fmt.Sprintf("%d.log", x.Number)))
	if err != nil {
		return r, errors.Join(err, v.Close())
	}
	defer log.Close()
	last := proc.NewLastWords(log)
	c := system.Command(m, []reckon.Member{m})
	p, err := w.host.Start(host.Command{
		Path: c.Path, Args: c.Args, Env: c.Env, User: c.User, Root: c.Root, Shared: c.Shared,
		Unset: c.Unset, Dir: m.Dir, Stdout: last, Stderr: last,
	})
	if err != nil {
		return r, errors.Join(err, v.Close())
	}
	if err := w.ready(ctx, system, m, p); err != nil {
		r.Failed = fmt.Sprintf("%v, after: %s", err, last.ExitReason())
	} else {
		err = w.compare(ctx, system, m, &r)
		if err != nil {
			r.Failed = "its account cannot be read: " + err.Error()
		}
	}
	if ctx.Err() != nil {
		err = ctx.Err()
	} else {
		err = nil
	}
	return r, errors.Join(err, p.Kill(), v.Close(), w.forget(path), w.forget(log.Name()))
}

func (w *worker) forget(path string) error {
	if w.Keep {
		return nil
	}
	return os.Remove(path)
}

// ready waits until the member reports that it serves.
func (w *worker) ready(ctx context.Context, system reckon.System, m reckon.Member, p *host.Process) error {
	ctx, cancel := context.WithTimeout(ctx, w.Patience)
	defer cancel()
	for {
		if st, err := system.Status(ctx, m, w.host.Dial); err == nil && st.Ready && st.Leader {
			return nil
		}
		select {
		case <-p.Done():
			return fmt.Errorf("it ended by itself (%v)", p.State())
		case <-ctx.Done():
			return fmt.Errorf("it does not serve within %v", w.Patience)
		case <-time.After(5 * time.Millisecond):
		}
	}
}

// slack is by how much the clocks of operations and of the disk may differ.
const slack = 100 * time.Microsecond

// compare looks for every write that was acknowledged before the power cut.
func (w *worker) compare(ctx context.Context, system reckon.System, m reckon.Member, r *result) error {
	has := account{}
	for c, err := range reckon.AbilitiesOf(system).Historian.Changes(ctx, m, w.host.Dial) {
		if err != nil {
			return err
		}
		has[c.Revision] = append(has[c.Revision], c)
	}
	for i := range w.Ops {
		o := &w.Ops[i]
		if !durable(o) || !w.Epoch.Add(o.Return+slack).Before(r.Cut) {
			continue
		}
		r.Checked++
		if missing := has.lacks(o); missing != "" {
			before := r.Cut.Sub(w.Epoch.Add(o.Return)).Round(10 * time.Microsecond)
			r.Lost = append(r.Lost, fmt.Sprintf("%s, acknowledged %v before the power cut", missing, before))
		}
	}
	return nil
}
