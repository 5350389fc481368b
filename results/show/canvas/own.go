package canvas

import "bytes"

// IsOwnSVG reports whether the file is a figure that reckon has drawn. Other users of the library write no role.
func IsOwnSVG(file []byte) bool {
	return bytes.Contains(file, []byte("Plotinum VG -->\n<svg role=\"img\""))
}
