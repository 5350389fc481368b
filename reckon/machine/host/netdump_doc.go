package host

// This part reads the kernel's lists of links, queues, filters and sockets, which may change meanwhile.
