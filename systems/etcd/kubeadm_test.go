package etcd

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
)

func TestKubeadmFlags(t *testing.T) {
	const snapshots, gate = "--snapshot-count=10000", "--feature-gates=InitialCorruptCheck=true"
	const progress = "--watch-progress-notify-interval=5s"
	for _, c := range []struct {
		version string
		given   flags.Assignments
		want    []string
	}{
		{"3.7.5", nil, []string{snapshots, gate, progress}},
		{"3.7.5", flags.Assignments{{Name: "snapshot-count", Value: "5"}}, []string{gate, progress, "--snapshot-count=5"}},
		{"3.6.18", flags.Assignments{{Name: "experimental-initial-corrupt-check", Value: "false"}},
			[]string{snapshots, progress, "--experimental-initial-corrupt-check=false"}},
		{"3.5.36", nil, []string{
			snapshots, "--experimental-initial-corrupt-check=true", "--experimental-watch-progress-notify-interval=5s",
		}},
		{"3.4.23", nil, []string{snapshots}},
	} {
		e := &etcd{binary: "etcd", program: reckon.Prepared{Version: c.version}}
		m := reckon.Member{Name: "n1"}
		plain := e.Command(m, nil).Args
		e.flags = c.given
		e.UseKubeadmFlags()
		added := slices.DeleteFunc(e.Command(m, nil).Args, func(arg string) bool { return slices.Contains(plain, arg) })
		if !slices.Equal(added, c.want) {
			t.Errorf("etcd %s with %v gets %v, want %v", c.version, c.given, added, c.want)
		}
	}
}
