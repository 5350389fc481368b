package archive

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"encoding/hex"
	"os"
	"path/filepath"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/atomicfile"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// kept is the form in which an index is kept. What was kept by a reckon with other measures, or that reads
// other formats, is not used.
type kept struct {
	Version, Definitions int
	Format               results.Format
	Measures             []string
	Index                *Index
}

// version rises when the meaning of what is kept changes, or the name of one of its fields.
const version = 16

func names() (all []string) {
	for _, m := range measure.All() {
		all = append(all, m.Column()) // it has the unit, which a program can change for its own measure
	}
	return all
}

// cacheFile returns the file that keeps the index of the directory; "" where the user has no cache.
func cacheFile(root string) string {
	cache, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	sum := sha256.Sum256([]byte(root))
	return filepath.Join(cache, "reckon", "runs", hex.EncodeToString(sum[:8]))
}

// recall returns the index that was kept; an empty one where there is none that can be used.
func recall(root string) *Index {
	empty := &Index{Root: root}
	f, err := os.Open(cacheFile(root))
	if err != nil {
		return empty
	}
	defer f.Close()
	var k kept
	if err := gob.NewDecoder(f).Decode(&k); err != nil || k.Version != version || k.Definitions != results.DefinitionsVersion || k.Format != results.CurrentFormat || !slices.Equal(k.Measures, names()) || k.Index == nil || k.Index.Root != root {
		return empty
	}
	return k.Index
}

// keep writes the index for the next time. Where that fails, the next time takes longer.
func (idx *Index) keep() {
	path := cacheFile(idx.Root)
	if path == "" || os.MkdirAll(filepath.Dir(path), 0o700) != nil {
		return
	}
	var b bytes.Buffer
	if gob.NewEncoder(&b).Encode(kept{version, results.DefinitionsVersion, results.CurrentFormat, names(), idx}) == nil {
		_ = atomicfile.ReplaceFile(path, b.Bytes(), 0o600)
	}
}
