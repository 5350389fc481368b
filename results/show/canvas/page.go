package canvas

import (
	_ "embed"
	"html/template"
)

// This file has what all HTML pages of reckon share: one look, light and dark, and the script with which readers work
// with figures. A page is one file: it has both in itself, and asks nobody for anything.

//go:embed page.css
var style string

//go:embed page.js
var script string

// PageFunctions are for the templates of pages: style and script return what belongs into the elements of
// those names.
var PageFunctions = template.FuncMap{
	"style":  func() template.CSS { return template.CSS(Style() + style) },
	"script": func() template.JS { return template.JS(script) },
}
