package observe

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/external"
)

// roomy is a guest whose members have a quota of 100 bytes unless they say otherwise.
type roomy struct{ external.System }

var _ external.System = (*roomy)(nil)

func (roomy) DefaultQuota() int64 { return 100 }

// A store with an alarm, or with more than four fifths of its quota used, is none to write to. Where the member does not
// tell its quota, the default counts, unless the store has outgrown that.
func TestUnfit(t *testing.T) {
	s := &Session{guest: roomy{}, members: []Member{{Name: "n1", ID: 5}}, names: map[uint64]string{5: "etcd-1", 7: "etcd-2"}}
	for _, c := range []struct {
		v    external.Vitals
		want string // "" for a store that is fit
	}{
		{external.Vitals{Raised: []external.Alarm{{Member: 7, Kind: "NOSPACE"}}}, "NOSPACE of etcd-2"},
		{external.Vitals{Raised: []external.Alarm{{Member: 5, Kind: "NOSPACE"}}}, "NOSPACE of n1 etcd-1"},
		{external.Vitals{Size: 81, Quota: 100}, "81 % of its quota"},
		{external.Vitals{Size: 81}, "etcd's default quota"},
		{external.Vitals{}, ""},
		{external.Vitals{Size: 79, Quota: 100}, ""},
		{external.Vitals{Size: 79}, ""},
		{external.Vitals{Size: 81, Quota: 1000}, ""},
		{external.Vitals{Size: 101}, ""},
	} {
		why := s.reasonNotToWrite(c.v)
		assert.Equal(t, c.want == "", why == "", "%+v", c.v)
		assert.Contains(t, why, c.want, "%+v", c.v)
	}
	s.Quota = 1000
	if why := s.reasonNotToWrite(external.Vitals{Size: 81}); why != "" {
		t.Errorf("with a quota that people gave: %q", why)
	}
}
