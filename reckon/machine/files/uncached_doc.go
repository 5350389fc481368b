package files

// The code in uncached*.go reads the contents of files from their device instead of the page cache. It needs no
// privileges, and leaves other files in the cache. Directories and inodes still come from the kernel's caches. Linux
// only.
