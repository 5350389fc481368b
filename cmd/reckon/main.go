// Command reckon measures what a replicated store does while its network and its processes fail:
//
//	reckon etcd wan uniform leader
package main

import "github.com/reckon-bench/reckon/cmd/reckon/command"

func main() { command.Main() }
