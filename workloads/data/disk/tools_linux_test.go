package disk

import (
	"context"
	"fmt"
	"html"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/workloads/data/config"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A tool stores a tree; what it needs for that, beside what is predicted, says whether the tree is
// as compressible and as redundant as was asked for.
type tool struct {
	name string
	// run stores the tree at $TREE in $OUT, which is an empty directory.
	run  string
	want func(compression map[string]float64, duplication float64) float64
}

var tools = []tool{
	{"tar | lz4 -1", `tar -C "$TREE" -c . | lz4 -1 -q > "$OUT/x"`, func(c map[string]float64, _ float64) float64 { return c["lz4 -1"] }},
	{"tar | gzip -6", `tar -C "$TREE" -c . | gzip -6 > "$OUT/x"`, func(c map[string]float64, _ float64) float64 { return c["gzip -6"] }},
	{"tar | zstd -3", `tar -C "$TREE" -c . | zstd -3 -q > "$OUT/x"`, func(c map[string]float64, _ float64) float64 { return c["zstd -3"] }},
	{"borg, blocks of 16 KiB", `export BORG_BASE_DIR="$OUT/base"; borg init -e none "$OUT/r" && cd "$TREE" && borg create --chunker-params fixed,16384 -C none "$OUT/r::x" . && rm -rf "$OUT/base"`,
		func(_ map[string]float64, d float64) float64 { return d }},
	{"borg, blocks of 16 KiB, lz4", `export BORG_BASE_DIR="$OUT/base"; borg init -e none "$OUT/r" && cd "$TREE" && borg create --chunker-params fixed,16384 -C lz4 "$OUT/r::x" . && rm -rf "$OUT/base"`,
		func(c map[string]float64, d float64) float64 { return c["lz4 -1"] * d }},
}

// BenchmarkTools compares the size of a compressible tree with duplicates, as tools store it, with the
// prediction. With RECKON_PLOT it draws that into this file.
func BenchmarkTools(b *testing.B) {
	const duplication = 2
	size := testenv.Sized[int64](128<<20, 4<<20)
	redundancy, err := config.Codec{Name: "zstd", Level: 3}.Calibrate(2)
	require.NoError(b, err)
	compression := map[string]float64{}
	for _, c := range config.Reported {
		compression[c.String()], err = c.Measure(redundancy)
		require.NoError(b, err)
	}
	t, err := tree.New(tree.Spec{Seed: 1, Size: size, Files: 50, Directories: 5, Fanout: 5, Redundancy: redundancy, Duplication: duplication, DedupUnit: 16 << 10, Change: stream.DrawOne / 10}, 0)
	require.NoError(b, err)
	v, err := t.At(0)
	require.NoError(b, err)
	dir := filepath.Join(b.TempDir(), "tree")
	require.NoError(b, Generate(context.Background(), dir, v, Options{NoOwners: true}))
	var rows []ratio
	for _, x := range tools {
		if _, err := exec.LookPath(programOf(x.run)); err != nil {
			fmt.Printf("%-32s not measured: %v\n", x.name, err)
			continue
		}
		out := b.TempDir()
		cmd := exec.Command("sh", "-c", x.run)
		cmd.Env = append(os.Environ(), "TREE="+dir, "OUT="+out)
		text, err := cmd.CombinedOutput()
		require.NoError(b, err, "%s: %v\n%s", x.name, err, text)
		r := ratio{x.name, x.want(compression, duplication), float64(size) / float64(bytesBelow(b, out))}
		rows = append(rows, r)
		fmt.Printf("%-32s predicted %.2f, measured %.2f\n", r.name, r.want, r.got)
	}
	if to := os.Getenv("RECKON_PLOT"); to != "" {
		require.NoError(b, os.WriteFile(to, drawRatios(rows), 0o644))
	}
}

// programOf returns what has to be installed: the word after the pipe, or borg.
func programOf(run string) string {
	if _, after, ok := strings.Cut(run, "| "); ok {
		return strings.Fields(after)[0]
	}
	return "borg"
}

func bytesBelow(b *testing.B, dir string) (sum int64) {
	err := filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		info, err := d.Info()
		if err == nil {
			sum += info.Size()
		}
		return err
	})
	require.NoError(b, err)
	return sum
}

type ratio struct {
	name      string
	want, got float64
}

// drawRatios draws two bars for each tool.
func drawRatios(rows []ratio) []byte {
	const left, scale, row = 190, 90, 34
	var s strings.Builder
	fmt.Fprintf(&s, `<svg xmlns="http://www.w3.org/2000/svg" width="680" height="%d" font-family="sans-serif" font-size="11"><rect width="100%%" height="100%%" fill="#fff"/>`+"\n", 40+row*len(rows))
	fmt.Fprintf(&s, `<rect x="%d" y="8" width="10" height="10" fill="#56b4e9"/><text x="%d" y="17">predicted</text><rect x="%d" y="8" width="10" height="10" fill="#0072b2"/><text x="%d" y="17">measured: bytes before / after</text>`+"\n", left, left+14, left+80, left+94)
	for i, r := range rows {
		y := 30 + row*i
		fmt.Fprintf(&s, `<text x="%d" y="%d" text-anchor="end">%s</text>`, left-8, y+16, html.EscapeString(r.name))
		for k, bar := range []struct {
			x     float64
			color string
		}{{r.want, "#56b4e9"}, {r.got, "#0072b2"}} {
			fmt.Fprintf(&s, `<rect x="%d" y="%d" width="%.0f" height="11" fill="%s"/><text x="%.0f" y="%d">%.2f</text>`, left, y+12*k, bar.x*scale, bar.color, left+bar.x*scale+4, y+12*k+10, bar.x)
		}
		s.WriteString("\n")
	}
	s.WriteString("</svg>\n")
	return []byte(s.String())
}
