package main

import "github.com/reckon-bench/reckon/reckon"

var _ reckon.Describer[reckon.SystemInfo] = ledger{}

func (ledger) Info() reckon.SystemInfo { return reckon.SystemInfo{Revisions: reckon.GlobalRevisions} }
