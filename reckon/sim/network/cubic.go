package network

import (
	"math"
	"time"
)

// The constants of CUBIC (RFC 9438), and of Linux's implementation (net/ipv4/tcp_cubic.c). Windows are in segments.
const (
	initialWindow = 10 // RFC 6928
	minThreshold  = 2
	cubicBeta     = 717.0 / 1024 // the share of the window that is left after a loss
	cubicC        = 0.4
	renoAlpha     = 3 * (1 - cubicBeta) / (1 + cubicBeta) // segments per round trip that match Reno's throughput

	// HyStart ends slow start once several round trips in a row show that a queue is building up.
	hystartMinWindow = 16
	hystartSamples   = 8
	hystartMinDelay  = 4 * time.Millisecond
	hystartMaxDelay  = 16 * time.Millisecond
)

// A window is a congestion window, with CUBIC's state.
type window struct {
	size      int
	threshold int // slow start ends here
	lastMax   int // W_max: the size before the last loss, or 0

	epoch   time.Duration // when congestion avoidance began, or never
	origin  float64       // the size at which the cubic function is flat
	k       float64       // the seconds from the epoch until then
	reno    float64       // W_est: the size that Reno would have
	acked   int           // segments since the window last grew
	delayed int           // consecutive samples of the round trip that show a queue
}

func newWindow() window { return window{size: initialWindow, threshold: math.MaxInt, epoch: never} }

// grow enlarges the window for segments that were acknowledged.
func (w *window) grow(now, minRTT time.Duration, acked int) {
	slowStart := min(acked, max(0, w.threshold-w.size))
	w.size += slowStart
	if acked -= slowStart; acked == 0 {
		return
	}
	size := float64(w.size)
	if w.epoch == never {
		w.epoch = now
		w.reno = size
		w.origin = max(size, float64(w.lastMax))
		w.k = math.Cbrt((w.origin - size) / cubicC)
	}
	w.reno += renoAlpha * float64(acked) / size
	t := (now + minRTT - w.epoch).Seconds() - w.k
	// The conversion forbids a fused multiply-add, so that a seed gives the same run on every architecture.
	target := max(w.origin+math.Trunc(float64(cubicC*t*t*t)), math.Floor(w.reno))
	needed := 100 * w.size // acknowledged segments for the next step
	if target > size {
		needed = max(2, int(size/(target-size)))
	}
	if w.lastMax == 0 {
		needed = min(needed, 20) // at least 5 % per round trip while the bandwidth is unknown
	}
	if w.acked += acked; w.acked >= needed {
		w.size = w.size + 1
		w.acked = 0
	}
}

// noteLoss lowers the threshold. The caller then brings the size down to it.
func (w *window) noteLoss() {
	if w.size < w.lastMax { // fast convergence
		w.lastMax = int(float64(w.size) * (1 + cubicBeta) / 2)
	} else {
		w.lastMax = w.size
	}
	w.threshold = max(int(float64(w.size)*cubicBeta), minThreshold)
	w.epoch = never
	w.acked = 0
}

// noteRTT ends slow start if the round trip has grown.
func (w *window) noteRTT(rtt, minRTT time.Duration) {
	queueing := rtt > minRTT+min(max(minRTT/8, hystartMinDelay), hystartMaxDelay)
	if !queueing || w.size < hystartMinWindow || w.size >= w.threshold {
		w.delayed = 0
	} else if w.delayed++; w.delayed > hystartSamples {
		w.threshold = w.size
	}
}

// resume prepares the window for sending after a pause. The cubic function stands still during the pause, and the
// window is halved for each retransmission timeout in it (tcp_slow_start_after_idle).
func (w *window) resume(now, pause, rto time.Duration) {
	if w.epoch != never {
		w.epoch = min(w.epoch+pause, now)
	}
	if pause > rto {
		w.threshold = max(w.threshold, w.size*3/4)
		w.size = max(w.size>>min(pause/rto, 31), min(w.size, initialWindow))
	}
}
