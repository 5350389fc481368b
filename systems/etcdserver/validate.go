package etcdserver

import (
	"flag"
	"fmt"
	"strconv"
	"sync"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/tlsutil"
	etcdflags "go.etcd.io/etcd/pkg/v3/flags"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// validating guards the global timeouts of package rafthttp, to which etcd binds two of its flags.
var validating sync.Mutex

// validate returns the error with which the server would refuse the flags. It opens no file and no socket.
func validate(all flags.Assignments) error {
	validating.Lock()
	defer validating.Unlock()
	cfg := embed.NewConfig()
	fs := flag.NewFlagSet("etcd", flag.ContinueOnError)
	cfg.AddFlags(fs)
	for _, f := range all {
		if fs.Lookup(f.Name) == nil { // etcd's main declares a few more
			continue
		}
		if err := fs.Set(f.Name, f.Value); err != nil {
			return err
		}
	}
	// These flags are not bound to their fields. The other such flags are set by reckon, or accept every value.
	cfg.ListenClientHttpUrls = etcdflags.UniqueURLsFromFlag(fs, "listen-client-http-urls")
	cfg.ListenMetricsUrls = etcdflags.UniqueURLsFromFlag(fs, "listen-metrics-urls")
	cfg.CipherSuites = etcdflags.StringsFromFlag(fs, "cipher-suites")
	cfg.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())

	if _, err := zapcore.ParseLevel(cfg.LogLevel); err != nil { // Validate would panic
		return fmt.Errorf("%w; want debug, info, warn, error, panic or fatal", err)
	}
	if err := cfg.Validate(); err != nil {
		return err
	}
	if _, err := tlsutil.GetCipherSuites(cfg.CipherSuites); err != nil {
		return err
	}
	return validateRetention(cfg.AutoCompactionRetention)
}

// validateRetention accepts what etcd's parser of retentions does, which is not exported.
func validateRetention(retention string) error {
	if n, err := strconv.Atoi(retention); retention == "" || (err == nil && n >= 0) {
		return nil
	}
	if _, err := time.ParseDuration(retention); err != nil {
		return fmt.Errorf("%w; want a whole number, or a time such as 30m or 24h", err)
	}
	return nil
}
