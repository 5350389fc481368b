package workloads_test

// Some tests compare these workloads with those of this package.
import (
	_ "github.com/reckon-bench/reckon/workloads/data/filetree"
	_ "github.com/reckon-bench/reckon/workloads/kube"
)
