package etcd

import (
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

func TestFullStoreNamesOnlyAQuotaThatItReports(t *testing.T) {
	for quota, want := range map[int64]string{0: "its quota (", 5000: "its quota of 5000 bytes ("} {
		resp := &pb.StatusResponse{Header: &pb.ResponseHeader{}, Errors: []string{"alarm:NOSPACE"}, DbSizeQuota: quota}
		if got := statusOf(resp).Full; !strings.Contains(got, want) {
			t.Errorf("got %q, want it to contain %q", got, want)
		}
	}
}
