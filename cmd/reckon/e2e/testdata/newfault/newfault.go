package main

import _ "github.com/reckon-bench/reckon/cmd/reckon/cli/clitest/newfault"
