package userspace

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const us = int64(time.Microsecond)

// The lead follows how late the timer wakes the switch, within its bounds.
func TestLead(t *testing.T) {
	for _, c := range []struct {
		name        string
		late        []int64 // repeated in this order
		least, most int64
	}{
		{"never woken", nil, minLead, minLead},
		{"on time", []int64{us}, minLead, minLead},
		{"steady", []int64{100 * us}, 100 * us, 110 * us},
		{"unsteady", []int64{80 * us, 120 * us}, 120 * us, 220 * us},
		{"a host that takes the processor away", []int64{10_000 * us}, maxLead, maxLead},
	} {
		p := spinner{credit: maxCredit}
		for i := range 200 * len(c.late) {
			p.observe(c.late[i%len(c.late)])
		}
		got := p.lead()
		assert.GreaterOrEqual(t, got, c.least, "%s: %d, %d", c.name, c.least/us, c.most/us)
		assert.LessOrEqual(t, got, c.most, "%s: %d, %d", c.name, c.least/us, c.most/us)
	}
}

// However often it is asked, spinning beyond minLead takes no more than its share of a core.
func TestSpinningIsBounded(t *testing.T) {
	var p spinner
	for range 100 {
		p.observe(200 * us)
	}
	const second = int64(time.Second)
	awake := int64(0)
	for now := int64(0); now < 10*second; now += 10 * us {
		p.earn(now)
		if p.staysAwake(now, now) || p.lead() > minLead {
			p.spend(10 * us)
			awake += 10 * us
		}
	}
	most := 10*second/creditShare + maxCredit
	assert.LessOrEqual(t, awake, most)
	assert.GreaterOrEqual(t, awake, most/2)
}

// A machine with one core never spins beyond minLead.
func TestOneProcessorDoesNotSpin(t *testing.T) {
	p := spinner{credit: maxCredit, oneCPU: true}
	for range 100 {
		p.observe(200 * us)
	}
	if p.staysAwake(0, 0) || p.lead() != minLead {
		t.Errorf("staysAwake %v, leads by %d us", p.staysAwake(0, 0), p.lead()/us)
	}
}

// While others want the cores nothing is spun, and soon after it is again.
func TestWantedProcessorsAreLeftAlone(t *testing.T) {
	p := spinner{credit: maxCredit}
	for now := sampleInterval; now < 200*sampleInterval; now += sampleInterval {
		if !p.shouldSample(now) {
			t.Fatalf("does not look at %d us", now/us)
		}
		crowded := now < 100*sampleInterval && now/sampleInterval%7 == 1 // seen now and then
		p.recordSample(now, crowded)
		spins := p.lead() > 0 || p.staysAwake(now, now)
		if want := now >= 100*sampleInterval+contentionBackoff; spins != want {
			require.False(t, want, "at %d us", now/us)
			require.GreaterOrEqual(t, now, 100*sampleInterval, "at %d us", now/us)
		}
	}
}

func TestReady(t *testing.T) {
	for line, want := range map[string]int{"0.52 0.58 0.59 3/602 12345\n": 3, "12.00 1.00 0.10 17/1602 5\n": 17, "": 0} {
		if got := runnableThreads([]byte(line)); got != want {
			t.Errorf("%q: %d, want %d", line, got, want)
		}
	}
}
