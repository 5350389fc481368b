package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"

	clientv3 "go.etcd.io/etcd/client/v3"
)

func init() {
	correctShapes["mirror"] = func(p program) { repeat(func() { p.mirror(map[string][]byte{}) }) }
	// It reads everything again after a lost watch, but into its old map. So it never learns of a deletion.
	buggyShapes["merging-mirror"] = func(p program) {
		known := map[string][]byte{}
		repeat(func() { p.mirror(known) })
	}
}

// mirror copies the configuration into known, and that into the file in its argument, until its watch ends.
func (p program) mirror(known map[string][]byte) {
	all, err := p.Get(within(2), configDir, clientv3.WithPrefix())
	if err != nil {
		return
	}
	for _, kv := range all.Kvs {
		known[string(kv.Key)] = kv.Value
	}
	writeMirror(known)
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(forever))
	defer cancel()
	for r := range p.Watch(ctx, configDir, clientv3.WithPrefix(), clientv3.WithRev(all.Header.Revision+1)) {
		for _, e := range r.Events {
			if known[string(e.Kv.Key)] = e.Kv.Value; e.Type == clientv3.EventTypeDelete {
				delete(known, string(e.Kv.Key))
			}
		}
		writeMirror(known)
	}
}

func writeMirror(known map[string][]byte) {
	var text []byte
	for key, value := range known {
		text = fmt.Appendf(text, "%s = %s\n", key, value)
	}
	if err := os.WriteFile(flag.Arg(0), text, 0o644); err != nil {
		log.Fatal(err)
	}
}
