package userspace

// The code in direct*.go is the user-space link.Fabric with a shortcut: the kernel carries the packets of perfect wires
// from host to host, and only paths with a shape, a cut included, lead through the switch process.
//
//	host n1             hub (a namespace)                         host n2
//	eth0 ======= n1 ----- redirected where n1>n2 is a wire ------ n2 ======= eth0
//	              \------ switch, where it has a shape ----------/
//
// The shortcut is a filter at the ingress of the hub's end of the source's cable: u32 on the
// destination's address, and act_mirred. A path that gets a shape gets a second filter before that
// one, which lets its packets on to the switch's socket. So the first one stays, and its statistics
// with it, which are the path's counters beside those of the switch.
//
// Every host's eth0 has the gateway's MAC address here, which is where hosts send to: not every
// kernel can rewrite addresses in a filter.
//
// Everything else is as in package userspace: shapes, seeds, drops. There are two differences. The
// lateness is of packets that the switch carried. The header of a super-frame (one buffer with up to
// 64 KiB of a connection) is counted once, not for each of its packets.
