package canvas

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"image"

	"github.com/klauspost/compress/zlib"
)

// A pngEncoder writes opaque images as PNG files (https://www.w3.org/TR/png-3/). Package image/png tries five filters
// on every row, which is slow. In a figure, most pixels equal the one above them, so the
// filter Up suits all rows.
type pngEncoder struct {
	data       bytes.Buffer
	compressor *zlib.Writer
}

func (e *pngEncoder) encode(img *image.RGBA) ([]byte, error) {
	const bitsPerSample, trueColor, filterUp = 8, 2, 2
	e.data.Reset()
	if e.compressor == nil {
		e.compressor = zlib.NewWriter(&e.data)
	}
	e.compressor.Reset(&e.data)
	filtered := make([]byte, 1+3*img.Rect.Dx())
	above := make([]byte, img.Stride)
	filtered[0] = filterUp
	for y := range img.Rect.Dy() {
		row := img.Pix[y*img.Stride:][:img.Stride]
		subtractRow(filtered[1:], row, above)
		if _, err := e.compressor.Write(filtered); err != nil {
			return nil, err
		}
		above = row
	}
	if err := e.compressor.Close(); err != nil {
		return nil, err
	}
	header := binary.BigEndian.AppendUint32(nil, uint32(img.Rect.Dx()))
	header = append(binary.BigEndian.AppendUint32(header, uint32(img.Rect.Dy())), bitsPerSample, trueColor, 0, 0, 0)
	file := appendCreator(appendChunk([]byte("\x89PNG\r\n\x1a\n"), "IHDR", header))
	return appendChunk(appendChunk(file, "IDAT", e.data.Bytes()), "IEND", nil), nil
}

// subtractRow sets rgb to the differences between two rows of RGBA pixels.
func subtractRow(rgb, row, above []byte) {
	const block = 16 * 4 // bytes that are compared at once
	clear(rgb)
	for from := 0; from < len(row); from += block {
		to := min(from+block, len(row))
		if bytes.Equal(row[from:to], above[from:to]) {
			continue
		}
		for i, k := from, from/4*3; i < to; i, k = i+4, k+3 {
			rgb[k], rgb[k+1], rgb[k+2] = row[i]-above[i], row[i+1]-above[i+1], row[i+2]-above[i+2]
		}
	}
}

func appendChunk(file []byte, kind string, data []byte) []byte {
	file = binary.BigEndian.AppendUint32(file, uint32(len(data)))
	start := len(file)
	file = append(append(file, kind...), data...)
	return binary.BigEndian.AppendUint32(file, crc32.ChecksumIEEE(file[start:]))
}
