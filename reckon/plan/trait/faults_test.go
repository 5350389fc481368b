package trait_test

import _ "github.com/reckon-bench/reckon/faults" // the tests compare their traits with the implied ones
