package canvas

import (
	"sync"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
)

// textHandler sets all text. Laying out a figure measures each label dozens of times, so it remembers their sizes.
var textHandler = &measuredText{Handler: plot.DefaultTextHandler, boxes: map[textKey][3]vg.Length{}}

type measuredText struct {
	text.Handler
	mu    sync.Mutex
	boxes map[textKey][3]vg.Length
}

type textKey struct {
	line string
	face font.Face
}

// maxMeasuredTexts bounds the memory of a process that draws many figures.
const maxMeasuredTexts = 10_000

// Box implements text.Handler.
func (m *measuredText) Box(line string, f font.Font) (width, height, depth vg.Length) {
	key := textKey{line, m.Cache().Lookup(f, f.Size)}
	m.mu.Lock()
	defer m.mu.Unlock()
	box, ok := m.boxes[key]
	if !ok {
		if len(m.boxes) == maxMeasuredTexts {
			clear(m.boxes)
		}
		box[0], box[1], box[2] = m.Handler.Box(line, f)
		m.boxes[key] = box
	}
	return box[0], box[1], box[2]
}
