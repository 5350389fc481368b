// Package etcdserver builds the etcd server and its tools into the program that imports it: the systems etcd and
// etcd-no-pre-vote run it. Package systems itself does without, so that programs which only
// plan runs or read records are small and quickly linked.
package etcdserver

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"
	"go.etcd.io/etcd/etcdctl/v3/ctlv3"
	"go.etcd.io/etcd/etcdutl/v3/etcdutl"
	"go.etcd.io/etcd/server/v3/etcdmain"

	"github.com/reckon-bench/reckon/systems"
	"github.com/reckon-bench/reckon/systems/etcd"
	"github.com/reckon-bench/reckon/systems/etcd/trace"
)

func init() {
	systems.BuiltInEtcd = etcdMain
	etcd.ValidateBuiltIn = validate
	systems.BuiltInTools = map[string]func(){"etcdctl": ctlv3.MustStart, "etcdutl": etcdutlMain}
}

// etcdMain is etcd, with a trace of requests in runs that have an application.
func etcdMain(args []string) {
	if err := trace.Start(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	etcdmain.Main(args)
}

// etcdutlMain is etcdutl with the commands that runs need.
func etcdutlMain() {
	root := &cobra.Command{Use: "etcdutl", Short: "works on the files of etcd's members", SilenceUsage: true}
	root.PersistentFlags().StringVarP(&etcdutl.OutputFormat, "write-out", "w", "simple",
		"set the output format (fields, json, protobuf, simple, table)")
	root.AddCommand(etcdutl.NewSnapshotCommand(), etcdutl.NewDefragCommand(), etcdutl.NewHashKVCommand())
	if err := root.Execute(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
