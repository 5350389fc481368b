package kibishii

import (
	"slices"
	"sync"
)

// Progress tracks a running generate or verify. The zero value is ready to use. It is safe for concurrent use.
type Progress struct {
	mu     sync.Mutex
	total  Size
	done   Size
	result Result
}

// Total returns the size of the whole tree, or zero before the work has begun.
func (p *Progress) Total() Size {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.total
}

// Done returns how much is done. Missing files count as done once they are known to be missing.
func (p *Progress) Done() Size {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.done
}

// Result returns the result so far.
func (p *Progress) Result() Result {
	p.mu.Lock()
	defer p.mu.Unlock()
	r := p.result
	r.Damage = slices.Clone(r.Damage)
	return r
}

func (p *Progress) begin(cmd Command) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.total = Size{}
	p.done = Size{}
	p.result = Result{Cmd: cmd}
}

func (p *Progress) setTotal(total Size) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.total = total
}

func (p *Progress) end(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.result.complete(err)
}

// addBytes counts bytes that were written or read.
func (p *Progress) addBytes(n int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done.Bytes += n
	p.result.Bytes += n
}

func (p *Progress) addGoodFile(cmd Command) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done.Files++
	if cmd == CmdGenerate {
		p.result.GeneratedFiles++
	} else {
		p.result.VerifiedFiles++
	}
}

// addBadFile counts a missing or damaged file. unread is the number of its bytes that will not be read.
func (p *Progress) addBadFile(path, what, found string, unread int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done.Files++
	p.done.Bytes += unread
	if what == missing {
		p.result.MissingFiles++
	} else {
		p.result.CorruptedFiles++
	}
	p.result.addDamage(path, what, found)
}

func (p *Progress) addDir(cmd Command) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done.Dirs++
	if cmd == CmdGenerate {
		p.result.GeneratedDirs++
	} else {
		p.result.VerifiedDirs++
	}
}

// addMissingDir counts a missing directory and its expected contents.
func (p *Progress) addMissingDir(path, what string, below Size) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done.Dirs += 1 + below.Dirs
	p.done.Files += below.Files
	p.done.Bytes += below.Bytes
	p.result.MissingDirs += 1 + below.Dirs
	p.result.MissingFiles += below.Files
	p.result.addDamage(path, what, "")
}

// addDamage records damage that has no counter.
func (p *Progress) addDamage(path, what string) {
	p.update(func(r *Result) { r.addDamage(path, what, "") })
}

func (p *Progress) addExtra(path string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.result.Cmd == CmdGenerate {
		p.result.LeftoverFiles++
		return
	}
	p.result.ExtraFiles++
	p.result.addDamage(path, "extra", "")
}

func (p *Progress) addUnwrittenFile() { p.update(func(r *Result) { r.UnwrittenFiles++ }) }

// update changes the result.
func (p *Progress) update(change func(*Result)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change(&p.result)
}

const missing = "missing"

// addDamage lists the damage, or only counts it if the list is full.
func (r *Result) addDamage(path, what, found string) {
	if len(r.Damage) == MaxDamage {
		r.MoreDamage++
		return
	}
	r.Damage = append(r.Damage, Damage{Path: path, What: what, Found: found})
}
