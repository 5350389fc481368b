// Command myreckon is reckon with the faults and workloads that the other files of this module register.
package main

import "github.com/reckon-bench/reckon/cmd/reckon/command"

func main() { command.Main() }
