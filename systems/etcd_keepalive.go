package systems

import (
	"fmt"
	"math"
	"time"

	"github.com/spf13/pflag"
	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// liveness is how clients find out that a member does not answer any more.
type liveness struct{ every, timeout time.Duration }

func (l *liveness) bind(fs *pflag.FlagSet) {
	flags.SecondsVar(fs, &l.every, "client-keepalive", keepaliveTime,
		"idle time before a client pings its connection. With 0 it never does, and TCP takes about 15 minutes to "+
			"give up")
	flags.SecondsVar(fs, &l.timeout, "client-timeout", keepaliveTimeout, "how long a ping, or any sent byte, may remain unacknowledged before a client closes the connection")
}

func (l liveness) validate() error {
	if l.every != 0 && l.every < keepaliveTime {
		return fmt.Errorf("--client-keepalive %v: must be 0, or at least %v, which gRPC allows", l.every, keepaliveTime)
	}
	if l.timeout < time.Millisecond {
		return fmt.Errorf("--client-timeout %v: must be at least 1ms", l.timeout)
	}
	return nil
}

func (l liveness) option() grpc.DialOption {
	if l.every == 0 {
		// The only time that gRPC takes for never: it makes 10 s of 0.
		return grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: math.MaxInt64})
	}
	return grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: l.every, Timeout: l.timeout})
}
