election-timeout: 1000
auto-compaction-retention: "1"
