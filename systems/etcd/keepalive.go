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

func (c *keepaliveConfig) bind(fs *pflag.FlagSet) {
	flags.SecondsVar(fs, &c.every, "client-keepalive", keepaliveTime,
		"idle time before a client pings its connection. With 0 it never does, and TCP takes about 15 minutes to "+
			"give up")
	flags.SecondsVar(fs, &c.timeout, "client-timeout", connection.KeepaliveTimeout,
		"how long a ping, or any sent byte, may remain unacknowledged before a client closes the connection")
}

func (c keepaliveConfig) validate() error {
	if c.every != 0 && c.every < keepaliveTime {
		return fmt.Errorf("--client-keepalive %v: must be 0, or at least %v, which gRPC allows", c.every, keepaliveTime)
	}
	if c.timeout < time.Millisecond {
		return fmt.Errorf("--client-timeout %v: must be at least 1ms", c.timeout)
	}
	return nil
}

func (c keepaliveConfig) option() grpc.DialOption {
	if c.every == 0 {
		// This is the only value that disables pings: gRPC turns 0 into 10 s.
		return grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: math.MaxInt64})
	}
	return grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: c.every, Timeout: c.timeout})
}
