package pdf

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
)

// wanted are the tables that a PDF needs of a font: outlines and their hints, widths, and the names
// by which readers know it. Kerning, substitutions and bitmaps go.
var wanted = []string{"OS/2", "cmap", "cvt ", "fpgm", "glyf", "head", "hhea", "hmtx", "loca", "maxp", "name", "post", "prep"}

// subset returns the TrueType font with the outlines of the glyphs given, and of those that they are
// composed of. All glyphs keep their numbers; the others are empty.
func subset(font []byte, glyphs []uint16) ([]byte, error) {
	tables, err := read(font)
	if err != nil {
		return nil, fmt.Errorf("subset a font: %w", err)
	}
	outlines, err := outlinesOf(tables)
	if err != nil {
		return nil, fmt.Errorf("subset a font: %w", err)
	}
	keep := map[uint16]bool{}
	for todo := append([]uint16{0}, glyphs...); len(todo) > 0; todo = todo[1:] { // 0 stands for what is missing
		if g := todo[0]; !keep[g] && int(g) < len(outlines) {
			keep[g] = true
			todo = append(todo, components(outlines[g])...)
		}
	}
	var glyf, loca []byte
	for i, outline := range outlines {
		loca = binary.BigEndian.AppendUint32(loca, uint32(len(glyf)))
		if keep[uint16(i)] {
			glyf = append(glyf, outline...)
			glyf = append(glyf, make([]byte, -len(glyf)&3)...)
		}
	}
	tables["glyf"], tables["loca"] = glyf, binary.BigEndian.AppendUint32(loca, uint32(len(glyf)))
	tables["head"] = slices.Clone(tables["head"])
	binary.BigEndian.PutUint16(tables["head"][50:], 1) // loca has 32 bits an entry
	if post := tables["post"]; len(post) > 32 {        // the glyphs' names go
		tables["post"] = append([]byte{0, 3, 0, 0}, post[4:32]...)
	}
	return write(tables), nil
}

var errFormat = errors.New("it is no TrueType font, or a damaged one")

// read returns the font's tables by their tags.
func read(font []byte) (map[string][]byte, error) {
	if len(font) < 12 || !bytes.Equal(font[:4], []byte{0, 1, 0, 0}) {
		return nil, errFormat
	}
	tables := map[string][]byte{}
	for i := range int(binary.BigEndian.Uint16(font[4:])) {
		if len(font) < 28+16*i {
			return nil, errFormat
		}
		entry := font[12+16*i:]
		from, n := uint64(binary.BigEndian.Uint32(entry[8:])), uint64(binary.BigEndian.Uint32(entry[12:]))
		if from+n > uint64(len(font)) {
			return nil, errFormat
		}
		tables[string(entry[:4])] = font[from : from+n]
	}
	if len(tables["head"]) < 54 || len(tables["maxp"]) < 6 {
		return nil, errFormat
	}
	return tables, nil
}

// outlinesOf returns the outline of each glyph.
func outlinesOf(tables map[string][]byte) ([][]byte, error) {
	loca, glyf := tables["loca"], tables["glyf"]
	long := binary.BigEndian.Uint16(tables["head"][50:]) == 1
	at := func(i int) int {
		if long {
			return int(binary.BigEndian.Uint32(loca[4*i:]))
		}
		return 2 * int(binary.BigEndian.Uint16(loca[2*i:]))
	}
	n := int(binary.BigEndian.Uint16(tables["maxp"][4:]))
	size := 2
	if long {
		size = 4
	}
	if len(loca) < size*(n+1) {
		return nil, errFormat
	}
	outlines := make([][]byte, n)
	for i := range outlines {
		from, to := at(i), at(i+1)
		if from > to || to > len(glyf) {
			return nil, errFormat
		}
		outlines[i] = glyf[from:to]
	}
	return outlines, nil
}

// Flags of a component, from the specification of the glyf table.
const (
	wordArguments  = 0x0001
	oneScale       = 0x0008
	moreComponents = 0x0020
	twoScales      = 0x0040
	matrix         = 0x0080
)

// components returns the glyphs that a composite one consists of.
func components(outline []byte) (glyphs []uint16) {
	if len(outline) < 10 || int16(binary.BigEndian.Uint16(outline)) >= 0 {
		return nil
	}
	for rest := outline[10:]; len(rest) >= 4; {
		flags := binary.BigEndian.Uint16(rest)
		glyphs = append(glyphs, binary.BigEndian.Uint16(rest[2:]))
		size := 6
		for flag, more := range map[uint16]int{wordArguments: 2, oneScale: 2, twoScales: 4, matrix: 8} {
			if flags&flag != 0 {
				size += more
			}
		}
		if flags&moreComponents == 0 || len(rest) < size {
			break
		}
		rest = rest[size:]
	}
	return glyphs
}

// write puts the wanted tables together again.
func write(tables map[string][]byte) []byte {
	var tags []string
	for _, tag := range wanted {
		if tables[tag] != nil {
			tags = append(tags, tag)
		}
	}
	head := binary.BigEndian.AppendUint16([]byte{0, 1, 0, 0}, uint16(len(tags)))
	power := 0
	for 2<<power <= len(tags) {
		power++
	}
	for _, n := range []int{16 << power, power, 16*len(tags) - 16<<power} { // for a binary search
		head = binary.BigEndian.AppendUint16(head, uint16(n))
	}
	var body []byte
	for _, tag := range tags {
		t := tables[tag]
		head = append(head, tag...)
		for _, n := range []uint32{checksum(t), uint32(12 + 16*len(tags) + len(body)), uint32(len(t))} {
			head = binary.BigEndian.AppendUint32(head, n)
		}
		body = append(body, t...)
		body = append(body, make([]byte, -len(body)&3)...)
	}
	return append(head, body...)
}

func checksum(table []byte) (sum uint32) {
	for len(table) > 0 {
		var word [4]byte
		table = table[copy(word[:], table):]
		sum += binary.BigEndian.Uint32(word[:])
	}
	return sum
}
