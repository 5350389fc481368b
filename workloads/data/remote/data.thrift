// Generated file systems by remote calls: generations to read, and directories to restore into, whose
// writes are compared with what a generation holds as they arrive. The same as data.proto.
//
// Paths begin with a slash and what is served there: /gen0/..., /restore2/..., of several trees
// /host1/gen0/....
//
// Transport: framed over TCP; protocol: binary.

namespace go datathrift
namespace java io.reckon.data
namespace py reckon_data

enum Kind {
  DIRECTORY = 0,
  FILE = 1,
  SYMLINK = 2,
}

struct Entry {
  1: string path,
  2: Kind kind,
  3: i64 size,
  4: i32 mode, // permission bits
  5: i32 uid,
  6: i32 gid,
  7: i64 modified, // seconds since 1970; 0 for a directory of a generation, which has no time of its own
  8: string target, // of a symbolic link
  9: map<string, string> xattrs,
  10: i32 links,
  11: i64 id, // the same for all names of a file
}

struct Listing {
  1: list<Entry> entries,
  2: bool more,
}

struct Damage {
  1: string path,
  2: string kind, // missing, extra, type, size, content, hole, link, target, mode, owner, time, xattr, failed
  3: string what,
  4: i64 offset, // of wrong bytes, and how many
  5: i64 length,
}

struct Report {
  1: bool ok,
  2: i64 files, // that are right
  3: i64 directories,
  4: i64 bytes,
  5: list<Damage> damage,
  6: i64 more, // damages beyond those
}

enum Reason {
  NOT_FOUND = 1,
  EXISTS = 2,
  INVALID = 3,
  NOT_POSSIBLE = 4, // a directory that is not empty, a generation that is written to
  WRONG_BYTES = 5,
  FAILED = 6,
}

exception Failure {
  1: Reason reason,
  2: string message,
}

service Data {
  // Of any path. Symbolic links are not followed.
  Entry stat(1: string path) throws (1: Failure failure),
  // The names after "after", at most limit of them (0 for 1000).
  Listing listDirectory(1: string path, 2: string after, 3: i32 limit) throws (1: Failure failure),
  // At most 1 MiB; shorter at the end of the file.
  binary read(1: string path, 2: i64 offset, 3: i32 length) throws (1: Failure failure),

  // Below a directory to restore into.
  void create(1: Entry entry) throws (1: Failure failure),
  void write(1: string path, 2: i64 offset, 3: binary data) throws (1: Failure failure),
  void truncate(1: string path, 2: i64 size) throws (1: Failure failure),
  void setAttributes(1: Entry entry) throws (1: Failure failure),
  void link(1: string path, 2: string to) throws (1: Failure failure),
  void rename(1: string path, 2: string to) throws (1: Failure failure),
  void remove(1: string path) throws (1: Failure failure),

  // What is missing, extra or wrong by now in such a directory.
  Report report(1: string path) throws (1: Failure failure),
}
