package matrix

import (
	"encoding/base64"
	"fmt"
	"path/filepath"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// maxEmbeddedBytes bounds the total size of the files in a ConfigMap. kubectl apply copies them, in base64, into an
// annotation that holds at most 256 KiB.
const maxEmbeddedBytes = 180 << 10

// An embeddedFile is a file in a ConfigMap. Data is in base64.
type embeddedFile struct{ Path, Data string }

// readEmbeddedFiles reads the named files. It skips absolute paths, which refer to the container image.
func readEmbeddedFiles(names []string) (all []embeddedFile, err error) {
	size := 0
	for _, name := range names {
		if filepath.IsAbs(name) {
			continue
		}
		if !filepath.IsLocal(name) {
			return nil, fmt.Errorf("the matrix names %s: want a file below this directory, or the absolute path of one in the image", name)
		}
		b, err := flags.ReadFile(name, maxEmbeddedBytes)
		if err != nil {
			return nil, fmt.Errorf("%s: %w; larger files belong in the image, with an absolute path", name, err)
		}
		if size += len(b); size > maxEmbeddedBytes {
			return nil, fmt.Errorf("the files that the matrix names have more than %s bytes: put some in the image, "+
				"and name them by absolute paths", amount.Count(maxEmbeddedBytes))
		}
		all = append(all, embeddedFile{filepath.Clean(name), base64.StdEncoding.EncodeToString(b)})
	}
	return all, nil
}
