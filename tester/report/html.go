package report

import (
	_ "embed" // embeds the page
	"html/template"
	"io"
	"time"

	"github.com/zyremesh/go-zyre/internal/tester/reportpage"
	"github.com/zyremesh/go-zyre/tester/tally"
)

//go:embed page.html
var pageText string

var page = template.Must(reportpage.Parse(pageText, template.FuncMap{
	"round": tally.Round,
	"at":    func(d time.Duration) string { return d.Round(10 * time.Millisecond).String() },
}))

// HTML writes the report as one page with plots.
func (r *Report) HTML(w io.Writer) error {
	return page.Execute(w, struct {
		*Report
		Title, Verdict string
		Good           bool
		Rows           []row
		Charts         []chart
	}{r, r.title(), r.verdict(), r.OK(), r.rows(), r.charts()})
}
