package app

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// noteProbe says that a command probe runs on the host, until done is called. The observer may be nil.
func (o *observer) noteProbe(host string, pid int) (done func()) {
	if o == nil || o.RequestFault == "" {
		return func() {}
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.probes[pid] = host
	return func() {
		o.mu.Lock()
		defer o.mu.Unlock()
		delete(o.probes, pid)
	}
}

// etcdClientPort is where the members serve clients.
const etcdClientPort = 2379

// isProbe reports whether a request from that port of the host may be a command probe's. The JSON gateway shows no
// port, so there any probe counts that is connected to etcd. The caller holds mu.
func (o *observer) isProbe(host string, port uint16) bool {
	isSender := func(c tcpConnection) bool { return c.local == port || (port == 0 && c.remote == etcdClientPort) }
	for pid, probed := range o.probes {
		if probed == host && slices.ContainsFunc(connectionsOf(strconv.Itoa(pid)), isSender) {
			return true
		}
	}
	return false
}

// A tcpConnection has the ports of a socket.
type tcpConnection struct{ local, remote uint16 }

// connectionsOf returns the connections of the process and its descendants. It ignores errors, because processes end
// at any time.
func connectionsOf(pid string) (all []tcpConnection) {
	dir := filepath.Join("/proc", pid)
	open := map[string]bool{}
	files, _ := filepath.Glob(dir + "/fd/*")
	for _, file := range files {
		target, _ := os.Readlink(file)
		open[target] = true
	}
	for _, protocol := range []string{"tcp", "tcp6"} {
		table, _ := os.ReadFile(dir + "/net/" + protocol)
		for line := range strings.Lines(string(table)) {
			const local, remote, inode = 1, 2, 9 // columns
			if f := strings.Fields(line); len(f) > inode && open[fmt.Sprintf("socket:[%s]", f[inode])] {
				all = append(all, tcpConnection{hexPort(f[local]), hexPort(f[remote])})
			}
		}
	}
	lists, _ := filepath.Glob(dir + "/task/*/children")
	for _, list := range lists {
		children, _ := os.ReadFile(list)
		for child := range strings.FieldsSeq(string(children)) {
			all = append(all, connectionsOf(child)...)
		}
	}
	return all
}

// hexPort returns the port of an address such as 0100007F:094B.
func hexPort(address string) uint16 {
	_, digits, _ := strings.Cut(address, ":")
	port, _ := strconv.ParseUint(digits, 16, 16)
	return uint16(port)
}
