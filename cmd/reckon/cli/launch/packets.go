package launch

import (
	"fmt"
	"io"
	"os"

	"github.com/reckon-bench/reckon/reckon/machine/capture"
	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/reckon/runner/testbed"
	"github.com/reckon-bench/reckon/results"
)

// packetsDir is the directory, within a run's, of the captured packets: one file per host.
const packetsDir = "pcap"

// Packets is a run's directory with a place for captured packets.
type Packets struct{ *results.Dir }

var _ testbed.PacketRecorder = (*Packets)(nil)

// Packets creates the file for the host's packets.
func (p Packets) Packets(host string) (*os.File, error) {
	if err := os.MkdirAll(p.Path(packetsDir), 0o777); err != nil {
		return nil, err
	}
	return os.Create(p.Path(packetsDir, host+".pcapng"))
}

// PrintPackets prints where the run's captured packets are, if there are any.
func PrintPackets(out io.Writer, dir *results.Dir) {
	files := files.Glob(dir.Path(packetsDir), "*.pcapng")
	if len(files) == 0 {
		return
	}
	var size int64
	for _, f := range files {
		if info, err := os.Stat(f); err == nil {
			size += info.Size()
		}
	}
	fmt.Fprintf(out, "packets: %s (%d files, %s)\n", dir.Path(packetsDir), len(files), capture.Size(size))
}
