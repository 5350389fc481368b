package etcd

import (
	"context"
	"crypto/tls"
	_ "embed"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// recordedMetrics lists the etcd metrics that a run records, with etcd's names and units (seconds, bytes). buckets is
// set if a histogram's buckets are recorded too.
var recordedMetrics = map[string]struct{ buckets bool }{
	"etcd_disk_wal_fsync_duration_seconds":      {buckets: true},
	"etcd_disk_backend_commit_duration_seconds": {buckets: true},
	"etcd_network_peer_round_trip_time_seconds": {buckets: true},
	"etcd_network_peer_sent_failures_total":     {},
	"etcd_network_peer_sent_bytes_total":        {},
	"etcd_network_active_peers":                 {},
	"etcd_server_has_leader":                    {},
	"etcd_server_is_leader":                     {},
	"etcd_server_leader_changes_seen_total":     {},
	"etcd_server_proposals_committed_total":     {},
	"etcd_server_proposals_applied_total":       {},
	"etcd_server_proposals_pending":             {},
	"etcd_server_proposals_failed_total":        {},
	"etcd_server_heartbeat_send_failures_total": {},
	"etcd_server_slow_apply_total":              {},
	"etcd_server_slow_read_indexes_total":       {},
	"etcd_server_read_indexes_failed_total":     {},
	"etcd_server_apply_duration_seconds":        {buckets: true},
	"etcd_mvcc_db_total_size_in_bytes":          {},
	"etcd_mvcc_db_total_size_in_use_in_bytes":   {},
	"etcd_debugging_mvcc_current_revision":      {},
	"process_cpu_seconds_total":                 {},
	"process_resident_memory_bytes":             {},
	"process_start_time_seconds":                {},
}

var _ reckon.MetricsReader = (*etcd)(nil)

// Metrics reads the member's /metrics, summing each metric over its labels. A histogram h yields h_sum and h_count. If
// its buckets are recorded, it also yields h_le_X, the number of observations of at most X.
func (e *etcd) Metrics(ctx context.Context, m reckon.Member, dial reckon.Dial) (map[string]float64, error) {
	families, err := e.scrape(ctx, m, dial, isRecordedMetric)
	if err != nil {
		return nil, fmt.Errorf("read the metrics of %s: %w", m.Name, err)
	}
	sample := map[string]float64{}
	for name, want := range recordedMetrics {
		for _, metric := range families[name].GetMetric() {
			addMetric(sample, name, metric, want.buckets)
		}
	}
	return sample, nil
}

func isRecordedMetric(family []byte) bool {
	_, ok := recordedMetrics[string(family)]
	return ok
}

func (e *etcd) scrape(
	ctx context.Context, m reckon.Member, dial reckon.Dial, wanted func(family []byte) bool,
) (map[string]*dto.MetricFamily, error) {
	secure, err := e.tls.config()
	if err != nil {
		return nil, err
	}
	return scrape(ctx, e.clientURL(m)+"/metrics", secure, dial, wanted)
}

// scrape fetches the URL and returns the metric families for which wanted returns true. secure is nil without TLS.
func scrape(
	ctx context.Context, url string, secure *tls.Config, dial reckon.Dial, wanted func(family []byte) bool,
) (map[string]*dto.MetricFamily, error) {
	// Each sample gets a new connection: samples are about a second apart, and a kept one could outlive its member.
	// They never leave the host, so compression would only cost time.
	client := http.Client{
		Transport: &http.Transport{
			DialContext: dial, TLSClientConfig: secure, DisableKeepAlives: true, DisableCompression: true,
		},
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	resp, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("get %s: %s", url, resp.Status)
	}
	text, err := filterFamilies(resp.Body, wanted)
	if err != nil {
		return nil, err
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	return parser.TextToMetricFamilies(text)
}

func addMetric(sample map[string]float64, name string, m *dto.Metric, buckets bool) {
	switch {
	case m.Counter != nil:
		sample[name] += m.Counter.GetValue()
	case m.Gauge != nil:
		sample[name] += m.Gauge.GetValue()
	case m.Untyped != nil:
		sample[name] += m.Untyped.GetValue()
	case m.Histogram != nil:
		sample[name+"_sum"] += m.Histogram.GetSampleSum()
		sample[name+"_count"] += float64(m.Histogram.GetSampleCount())
		for _, b := range m.Histogram.GetBucket() {
			if buckets {
				sample[name+"_le_"+strconv.FormatFloat(b.GetUpperBound(), 'g', -1, 64)] += float64(b.GetCumulativeCount())
			}
		}
	}
}

// metricNames lists what etcd's members can be asked for, a name a line: all that etcd 3.7 has, of a
// histogram its count and sum.
//
//go:embed metrics.txt
var metricNames string

// Measures returns an error if etcd has no metric of that name.
func (*etcd) Measures(name string) error {
	known := strings.Fields(metricNames)
	if slices.Contains(known, name) {
		return nil
	}
	return flags.Suggest("metric", name, similarMetrics(name, known))
}

// similarMetrics returns the known names that share the longest prefix with name, or a few examples if none does.
func similarMetrics(name string, known []string) (similar []string) {
	for ; name != "" && len(similar) == 0; name = name[:max(0, strings.LastIndexByte(name, '_'))] {
		for _, k := range known {
			if strings.HasPrefix(k, name) {
				similar = append(similar, k)
			}
		}
	}
	if len(similar) == 0 {
		return []string{
			"etcd_server_is_leader", "etcd_disk_defrag_inflight",
			"etcd_mvcc_put_total", "and all others of etcd's /metrics",
		}
	}
	return similar
}

var _ admin.MetricQuerier = (*etcd)(nil)

// Measure returns the member's metric, summed over its labels.
func (e *etcd) Measure(ctx context.Context, m reckon.Member, name string, dial reckon.Dial) (float64, error) {
	sample, err := e.measureAll(ctx, m, dial, name)
	return sample[name], err // one with labels is not there before it has counted something
}

// measureAll is Measure for several metrics, with one request.
func (e *etcd) measureAll(
	ctx context.Context, m reckon.Member, dial reckon.Dial, names ...string,
) (map[string]float64, error) {
	families, err := e.scrape(ctx, m, dial, func(f []byte) bool {
		return slices.ContainsFunc(names, func(name string) bool {
			return string(f) == name || string(f) == strings.TrimSuffix(strings.TrimSuffix(name, "_count"), "_sum")
		})
	})
	if err != nil {
		return nil, fmt.Errorf("read the metric %s of %s: %w", names[0], m.Name, err)
	}
	sample := map[string]float64{}
	for f, all := range families {
		for _, metric := range all.GetMetric() {
			addMetric(sample, f, metric, false)
		}
	}
	return sample, nil
}
