package reckon

import (
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// Limits is what a process gets at most. 0 is no limit.
type Limits struct {
	CPU    float64 // cores: 0.1 is a tenth of one
	Memory uint64  // bytes
	IO     uint64  // bytes a second, read from its disk, and as many written
}

// LimitsPrefix begins what Limits print as.
const LimitsPrefix = "starved"

func (l Limits) String() string {
	var parts []string
	if l.CPU > 0 {
		parts = append(parts, fmt.Sprintf("%.4g%% of a core", 100*l.CPU))
	}
	if l.Memory > 0 {
		parts = append(parts, fmt.Sprintf("%v of memory", flags.Size(l.Memory)))
	}
	if l.IO > 0 {
		parts = append(parts, fmt.Sprintf("%v a second from and to its disk", flags.Size(l.IO)))
	}
	return LimitsPrefix + ": " + strings.Join(parts, ", ")
}

// LeastPcapLimit is the smallest limit of a packet file's size that leaves room for packets, in
// bytes.
const LeastPcapLimit = 64 << 10
