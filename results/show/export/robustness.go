package export

// The code in robustness*.go writes and reads the operations of etcd's robustness tests
// (go.etcd.io/etcd/tests/v3/robustness): a file operations.json for each client, a JSON object for each operation. It
// also writes watch.json, a JSON object for each watch.

// The types are theirs (model/types.go, report/client.go), as far as they are used here: what is not in
// the JSON is nil or zero there. What other versions do not write at all is a pointer: it is not known then.
type (
	operation struct {
		ClientID int
		Input    request
		Call     int64 // nanoseconds, as Return
		Output   response
		Return   int64
	}
	request struct {
		Type        string
		Range       *rangeRequest `json:",omitempty"`
		Txn         *txnRequest   `json:",omitempty"`
		LeaseGrant  *lease        `json:",omitempty"`
		LeaseRevoke *lease        `json:",omitempty"`
	}
	lease        struct{ LeaseID int64 }
	rangeRequest struct {
		Start    string
		End      string
		Limit    int64
		KeysOnly bool `json:",omitempty"`
		Revision int64
	}
	txnRequest struct {
		Conditions          []condition
		OperationsOnSuccess []action
		OperationsOnFailure []action
	}
	condition struct {
		Key              string
		ExpectedRevision int64
		ExpectedVersion  int64
	}
	action struct {
		Type   string
		Range  rangeRequest
		Put    put
		Delete struct{ Key string }
	}
	put struct {
		Key     string
		Value   value
		LeaseID int64 `json:",omitempty"`
	}
	response struct {
		Txn         *txnAnswer `json:",omitempty"`
		Range       *answer    `json:",omitempty"`
		Revision    int64
		ClientError string `json:",omitempty"`
		Error       string `json:",omitempty"`
		Persisted   bool   `json:",omitempty"`
	}
	txnAnswer struct {
		Failure bool
		Results []answer
	}
	answer struct {
		KVs     []keyValue
		Count   int64
		Deleted int64 `json:",omitempty"`
	}
	keyValue struct {
		Key         string
		Value       value
		ModRevision int64
		Version     *int64 // nil in reports from before January 2025
	}
	// value has a hash in place of a value of 20 bytes or more. What reckon writes tells values apart
	// by less.
	value struct {
		Value string `json:",omitempty"`
		Hash  uint32 `json:",omitempty"`
	}
)

// The names of requests and actions.
const (
	rangeType      = "range"
	txnType        = "txn"
	grantType      = "leaseGrant"
	revokeType     = "leaseRevoke"
	compactType    = "compact"
	defragmentType = "defragment"
	getAction      = "range-operation"
	putAction      = "put-operation"
	deleteAction   = "delete-operation"
)
