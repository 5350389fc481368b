package etcd

import (
	"fmt"
	"math"
	"time"

	"github.com/spf13/pflag"
	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/systems/internal/connection"
)

// keepaliveConfig sets how clients detect that a member has stopped responding.
type keepaliveConfig struct{ every, timeout time.Duration }

func (l *keepaliveConfig) bind(fs *pflag.FlagSet) {
	flags.SecondsVar(fs, &l.every, "client-keepalive", keepaliveTime,
		"idle time before a client pings its connection. With 0 it never does, and TCP takes about 15 minutes to "+
			"give up")
	flags.SecondsVar(fs, &l.timeout, "client-timeout", connection.KeepaliveTimeout,
		"how long a ping, or any sent byte, may remain unacknowledged before a client closes the connection")
}

func (l keepaliveConfig) validate() error {
	if l.every != 0 && l.every < keepaliveTime {
		return fmt.Errorf("--client-keepalive %v: must be 0, or at least %v, which gRPC allows", l.every, keepaliveTime)
	}
	if l.timeout < time.Millisecond {
		return fmt.Errorf("--client-timeout %v: must be at least 1ms", l.timeout)
	}
	return nil
}

func (l keepaliveConfig) option() grpc.DialOption {
	if l.every == 0 {
		// This is the only value that disables pings: gRPC turns 0 into 10 s.
		return grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: math.MaxInt64})
	}
	return grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: l.every, Timeout: l.timeout})
}
