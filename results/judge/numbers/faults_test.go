package numbers_test

import _ "github.com/reckon-bench/reckon/faults" // the tests' records need the traits of these faults
