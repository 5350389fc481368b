package main

import (
	"flag"
	"log"
	"net/http"
	"net/netip"
)

func init() { correctShapes["host-port"] = serveAtOwnAddress }

// serveAtOwnAddress refuses URLs as endpoints. It listens at the address in its argument, and registers that.
func serveAtOwnAddress(p program) {
	for _, address := range append(p.Endpoints(), flag.Arg(0)) {
		if netip.MustParseAddrPort(address).Addr().IsLoopback() {
			log.Fatalf("other hosts cannot reach %s", address)
		}
	}
	go p.register(nodesDir + flag.Arg(0))
	log.Fatal(http.ListenAndServe(flag.Arg(0), nil))
}
