package figure

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

func TestWrongBytesNameFilesAndOrigins(t *testing.T) {
	if WrongBytes(nil) != nil {
		t.Error("nothing is wrong, and there is a figure")
	}
	var files []DamagedFile
	for _, s := range sources {
		files = append(files, DamagedFile{"c1: " + string(s.source) + ".txt", 1000, []history.WrongBytes{{Off: 990, Len: 10, From: s.source}}})
	}
	svg := string(WrongBytes(files).SVG(canvas.Page))
	for _, s := range sources {
		assert.Equal(t, 1, strings.Count(svg, ">"+string(s.source)+"<"))
		assert.Contains(t, svg, "c1: "+string(s.source)+".txt, 1000 bytes")
	}
	one := string(WrongBytes(files[:1]).SVG(canvas.Page))
	if strings.Contains(one, string(history.NoSource)) {
		t.Error("the legend explains what is not drawn")
	}
}
