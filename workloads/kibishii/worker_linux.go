package kibishii

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha1"
	"fmt"
	"hash"

	"github.com/reckon-bench/reckon/reckon/machine/files"
)

// A worker writes or reads files, one job after the other.
type worker struct {
	*tree
	generator  *generator
	hash       hash.Hash
	file       file                 // the current file, unless it is shared with other workers
	got        []byte               // read buffer
	reader     files.UncachedReader // of the current file
	passes     *PassRange           // of the blocks that it accepted
	hashBuffer []byte
}

// chunkSize is how many bytes are written or read at a time. It is small enough to stay in the CPU cache.
const chunkSize = 64 << 10

func (t *tree) newWorker() *worker {
	return &worker{
		tree: t, generator: newGenerator(t.cache), hash: sha1.New(), reader: files.UncachedReader{Cached: t.options.Cached},
	}
}

// report adds what the worker noted about all of its files to the result.
func (w *worker) report() {
	w.progress.update(func(r *Result) {
		r.FromMemory = cmp.Or(r.FromMemory, w.reader.Limitation)
		if w.options.Snapshot {
			r.Passes = r.Passes.Union(w.passes)
		}
	})
}

func (w *worker) runJob(ctx context.Context, j job) (err error) {
	defer func() {
		releaseErr := j.dir.release()
		err = cmp.Or(err, releaseErr)
	}()
	if j.file != nil {
		err := w.processBlocks(ctx, j.file, j.from, j.to)
		releaseErr := w.releaseFile(j.file, err == nil)
		return cmp.Or(err, releaseErr)
	}
	for i := j.from; i < j.to; i++ {
		if err := checkInterrupted(ctx); err != nil {
			return err
		}
		f := &w.file
		*f = file{dir: j.dir, name: fileName(i)}
		f.refs.Store(1)
		ok, err := w.open(f)
		if ok {
			err = w.processBlocks(ctx, f, 0, w.spec.blockCount())
			releaseErr := w.releaseFile(f, err == nil)
			err = cmp.Or(err, releaseErr)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// processBlocks writes or verifies the blocks [from, to) of the file, one chunk at a time. A chunk is as many whole
// blocks as fit into chunkSize, or a part of a larger block.
func (w *worker) processBlocks(ctx context.Context, f *file, from, to int64) error {
	w.generator.line = w.options.Identity.appendLine(w.generator.line[:0], f.dir.path, f.name)
	size := w.spec.BlockSize
	if w.cmd == CmdVerify {
		w.reader.ResetFile(f.stat, to*size)
	}
	for offset, end := from*size, to*size; offset < end; {
		if err := checkInterrupted(ctx); err != nil {
			return err
		}
		n := size
		switch {
		case w.options.syncBlocks:
		case size > chunkSize:
			n = min(chunkSize, size-offset%size)
		default:
			n = min(chunkSize/size*size, end-offset)
		}
		want := w.generator.chunk(offset, int(n))
		if w.cmd == CmdGenerate {
			if err := writeAt(f.fd, want, offset); err != nil {
				return fmt.Errorf("write file %s at %d: %w", f.path(), offset, err)
			}
		} else if n = w.verifyChunk(f, want, offset); n == 0 {
			return nil // the rest of the file is unreadable
		}
		offset += n
		f.bytesDone.Add(n)
		w.progress.addBytes(n)
	}
	return nil
}

// verifyChunk reads the chunk at the offset, compares it with want, and records bad blocks. It returns how many bytes
// it covered, or 0 after a read error.
func (w *worker) verifyChunk(f *file, want []byte, offset int64) int64 {
	if cap(w.got) < len(want) {
		w.got = make([]byte, len(want))
	}
	spare := w.got[:len(want)]
	size := w.spec.BlockSize
	got, err := w.reader.View(spare, offset)
	if err != nil {
		f.recordProblem(describeReadError(offset/size, err))
		return 0
	}
	if bytes.Equal(got, want) {
		w.passes = w.passes.With(w.spec.Pass)
		return int64(len(got))
	}
	if size > int64(len(got)) {
		return w.inspectLarge(f, offset, spare, want)
	}
	for at := int64(0); at < int64(len(got)); at += size {
		if block := got[at:][:size]; bytes.Equal(block, want[at:][:size]) {
			w.passes = w.passes.With(w.spec.Pass)
		} else {
			w.judgeBlock(f, (offset+at)/size, bytes.NewReader(block))
		}
	}
	return int64(len(got))
}
