package canvas

import (
	"bytes"
	"regexp"
)

// creator is the program that PDF and PNG files name in their metadata.
const creator = "reckon"

// IsOwnSVG reports whether the file is a figure that reckon has drawn. Other users of the library write no role.
func IsOwnSVG(file []byte) bool {
	return bytes.Contains(file, []byte("Plotinum VG -->\n<svg role=\"img\""))
}

// ownPDF matches the creator and the blanks that replace the dates. A paper that includes a figure may copy its
// metadata, but not those blanks.
var ownPDF = regexp.MustCompile(`/Creator \(` + creator + `\)\n +\n +\n>>`)

// IsOwnPDF reports whether the file is a figure that reckon has drawn.
func IsOwnPDF(file []byte) bool { return ownPDF.Match(file) }

// appendCreator appends the chunk of a PNG file that names the creator.
func appendCreator(file []byte) []byte {
	return appendChunk(file, "tEXt", []byte("Software\x00"+creator))
}

// IsOwnPNG reports whether the file is a figure that reckon has drawn.
func IsOwnPNG(file []byte) bool {
	const headerBytes = 33 // the signature and the chunk IHDR
	return len(file) > headerBytes && bytes.HasPrefix(file[headerBytes:], appendCreator(nil))
}
