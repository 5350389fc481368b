package testbed

import "os"

// A PacketRecorder is a Recorder with a place for packets. --pcap needs one.
type PacketRecorder interface {
	// Packets makes the file for the packets of a host.
	Packets(host string) (*os.File, error)
}
