package link

import "github.com/reckon-bench/reckon/reckon/lib/flushtime"

const roundTripMetric = "etcd_network_peer_round_trip_time_seconds"

// readRoundTrips reads etcd's histogram of round trips to its peers, and returns evenly spaced quantiles of it.
func readRoundTrips(metrics string) (measuredDelays, error) {
	d, err := flushtime.ReadHistogram(metrics, roundTripMetric, "round trip")
	if err != nil {
		return measuredDelays{}, err
	}
	delays := make([]float64, 1024*traceSize)
	for i := range delays {
		delays[i] = float64(d.Quantile((float64(i) + 0.5) / float64(len(delays))))
	}
	return measuredDelays{delays: delays, kind: "rtt", fromHistogram: true}, nil
}
