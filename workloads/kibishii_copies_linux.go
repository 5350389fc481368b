package workloads

import (
	"context"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/reckon-bench/reckon/workloads/kibishii"
	"github.com/reckon-bench/reckon/workloads/kibishii/fleet"
)

// keepDamagedFiles returns content that copies damaged files into dir before it reports them, so that no later pass can
// overwrite them first. It keeps the first copy of each path, and skips files that would take dir above maxBytes.
func keepDamagedFiles(content fleet.Content, dir string, maxBytes int64, log *slog.Logger) fleet.Content {
	room := maxBytes
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error { // the copies from before a restart
		size, _ := regularFileSize(path)
		room -= size
		return nil
	})
	return func(
		ctx context.Context, cmd kibishii.Command, root string, s kibishii.Spec, o kibishii.Options,
	) (kibishii.Result, error) {
		r, err := content(ctx, cmd, root, s, o)
		for _, d := range r.Damage {
			from := filepath.Join(root, d.Path)
			to := filepath.Join(dir, d.Path)
			size, exists := regularFileSize(from)
			if _, copied := regularFileSize(to); copied || !exists || size > room {
				continue
			}
			room -= size
			if err := copyWhole(to, from); err != nil {
				log.Warn("cannot copy a damaged file", "error", err)
			}
		}
		return r, err
	}
}

func regularFileSize(path string) (size int64, isRegular bool) {
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() {
		return 0, false
	}
	return info.Size(), true
}

// copyWhole copies a file. The copy gets its name last, because a fault may kill the worker at any time.
func copyWhole(to, from string) error {
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o777); err != nil {
		return err
	}
	if err := os.WriteFile(to+".partial", data, 0o666); err != nil {
		return err
	}
	return os.Rename(to+".partial", to)
}
