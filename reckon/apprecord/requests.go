package apprecord

import "github.com/reckon-bench/reckon/reckon/history"

// FaultsSkipped says that the application has not recovered from the requests that failed at its start. The faults of
// the plan then do nothing.
const FaultsSkipped = history.Step("faults skipped")

// RecoveredLate says that the application had not recovered from those requests in time, but had at the end. The run
// has then neither shown a lasting failure, nor had its second round.
const RecoveredLate = history.Step("recovered late")

// WroteKeys says that the trace has a write of the application.
const WroteKeys = history.Step("wrote keys")
