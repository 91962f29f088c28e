// Package reportpage contains the templates that the HTML reports of all testers share.
package reportpage

import (
	_ "embed" // embeds the parts
	"html/template"
)

//go:embed parts.html
var parts string

// Parse returns the template of a page. The page can use two shared templates: "head", whose argument
// is the title, and "result", a table cell whose boolean argument is whether an expectation was met.
func Parse(page string, funcs template.FuncMap) (*template.Template, error) {
	t, err := template.New("page").Funcs(funcs).Parse(parts)
	if err != nil {
		return nil, err
	}
	return t.Parse(page)
}
