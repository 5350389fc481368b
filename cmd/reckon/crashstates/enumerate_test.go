package crashstates

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/volume"
)

// medium is a small disk.
type medium []byte

func (m medium) WriteAt(b []byte, at int64) (int, error) { return copy(m[at:], b), nil }

// recorded has a flush, three writes of two sectors each, of which the last is over the first, and a flush.
func recorded() (all []volume.DeviceRequest, begun time.Time) {
	begun = time.Unix(1000, 0)
	at := func(i int) time.Time { return begun.Add(time.Duration(i) * time.Second) }
	write := func(i int, sector int64, b byte) volume.DeviceRequest {
		return volume.DeviceRequest{When: at(i), At: sector * volume.DeviceSector, Data: bytes.Repeat([]byte{b}, 2*volume.DeviceSector)}
	}
	return []volume.DeviceRequest{write(0, 0, 1), {When: at(1)}, write(2, 0, 2), write(3, 2, 3), write(4, 0, 4), {When: at(5)}, {When: at(6)}}, begun
}

// Each image has, in each sector, what was there at the last flush or what was written there since; in order,
// a sector is never newer than one that was written before it; and all that is possible is drawn.
func TestImagesAreLegal(t *testing.T) {
	all, begun := recorded()
	images, err := enumerate(all, begun.Add(2*time.Second), begun.Add(time.Minute), 600, 1)
	require.NoError(t, err)
	seen := map[class]map[string]bool{inOrder: {}, reordered: {}, torn: {}}
	for _, x := range images {
		require.Equal(t, 1, x.Flush, "%+v", x)
		require.Equal(t, 5, x.Next, "%+v", x)
		require.Equal(t, 6, x.Of, "%+v", x)
		require.True(t, x.Cut.Equal(begun.Add(5*time.Second)), "%+v", x)
		m := make(medium, 4*volume.DeviceSector)
		copy(m, all[0].Data)
		require.NoError(t, x.put(all, m))
		state := ""
		for s := 0; s < len(m); s += volume.DeviceSector {
			if bytes.Count(m[s:s+volume.DeviceSector], m[s:s+1]) != volume.DeviceSector {
				t.Fatalf("image %d has half a sector", x.Number)
			}
			state += string('0' + rune(m[s]))
		}
		seen[x.Class][state] = true
	}
	for class, want := range map[class][]string{
		inOrder:   {"1100", "2200", "2233", "4433"},
		reordered: {"1100", "2200", "1133", "4400", "2233", "4433"},
	} {
		for _, s := range want {
			if !seen[class][s] {
				t.Errorf("%s: no image %s", class, s)
			}
		}
		if len(seen[class]) != len(want) {
			t.Errorf("%s: %v, want %v", class, seen[class], want)
		}
	}
	if n := len(seen[torn]); n != 3*3*2*2 {
		t.Errorf("torn: %d images, want each of three states of two sectors with each of two of the others", n)
	}
	few, err := enumerate(all, begun.Add(2*time.Second), begun.Add(time.Minute), 3, 1)
	require.NoError(t, err)
	require.Len(t, few, 3)
	for _, x := range few {
		for _, y := range images {
			if x.Number == y.Number {
				assert.Equal(t, y.Kept, x.Kept, "image %d is another one where there are more", x.Number)
				assert.Equal(t, y.Class, x.Class, "image %d is another one where there are more", x.Number)
			}
		}
	}
}

// A store that flushes nothing while it is used has, after a power cut at the end, what was flushed before,
// and any part of what was written since.
func TestWhereNothingIsFlushedThePowerIsCutAtTheEnd(t *testing.T) {
	all, begun := recorded()
	end := begun.Add(3500 * time.Millisecond) // after the flush at 1 s and two writes
	images, err := enumerate(all, begun.Add(1500*time.Millisecond), end, 30, 1)
	require.NoError(t, err)
	require.Len(t, images, 30)
	for _, x := range images {
		assert.Equal(t, 1, x.Flush, "%+v", x)
		assert.Equal(t, 4, x.Next, "%+v", x)
		assert.Equal(t, 4, x.Of, "%+v", x)
		assert.True(t, x.Cut.Equal(end), "%+v", x)
	}
	if _, err := enumerate(all, begun, begun.Add(time.Second/2), 3, 1); err == nil {
		t.Error("a disk to which nothing was ever flushed has images")
	}
}
