package main

import "github.com/reckon-bench/reckon/reckon"

// Revisions is how a store declared them up to efff503f.
func (ledger) Revisions() reckon.Revisions { return reckon.GlobalRevisions }
