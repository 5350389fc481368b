// Package lab runs one program in a virtual machine whose clock counts instructions, a billion to the
// second, and skips the time in which the machine is idle. The same program, kernel, QEMU and seed
// leave the same files, byte for byte, however busy the host is; and timers are exact.
//
// That holds because nothing of the host reaches the guest while it runs: no network, no disk, no
// random numbers, no clock. What the guest is to do, what it writes and the files that it leaves pass
// through memory that both share (see [GuestRegion]), which costs the guest the same instructions whatever
// the host does.
//
// QEMU (software emulation, instruction counting) is the machine, and the kernel is Debian's. The first
// program in the machine is reckon's own binary (guest_main_linux.go).
package lab
