package testercmd

import (
	"fmt"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/testercmd/apptest"
	"github.com/zyremesh/go-zyre/tester/report"
)

// appPrinter prints the report of zyre tester app.
type appPrinter struct {
	*console.Printer
	colors console.Palette
}

// event prints a line of the timeline. A bar marks what a program has printed.
func (p appPrinter) event(e apptest.Event) {
	label := fmt.Sprintf("%-8s", e.Label())
	line := label + "  " + e.Text
	switch e.Type {
	case apptest.Output:
		line = p.colors.Name(label) + "| " + e.Text
	case apptest.Fault:
		line = p.colors.Alarm(line)
	case apptest.Healed:
		line = p.colors.Good(line)
	case apptest.Failed:
		line = p.colors.Bad(line)
	case apptest.Note:
		line = p.colors.Faint(line)
	}
	p.Object(e)
	p.Linef("%7.2fs %s", e.At.Seconds(), line)
	_ = p.Flush() // The final Flush returns any error.
}

// report prints the verdict, and the command that repeats the test. planPath is "" if the plan was not
// saved.
func (p appPrinter) report(r *apptest.Report, planPath string) {
	repeat := r.Config.CommandLine()
	var output []string
	for _, e := range r.Output {
		output = append(output, e.Text)
	}
	p.Object(struct {
		Type       string         `json:"type"`
		OK         bool           `json:"ok"`
		Seed       uint64         `json:"seed"`
		Took       float64        `json:"took_s"`
		Checks     []report.Check `json:"checks"`
		Output     []string       `json:"output,omitempty"`
		Incomplete string         `json:"failed,omitempty"`
		Warning    string         `json:"warning,omitempty"`
		Repeat     string         `json:"repeat"`
		Dir        string         `json:"dir,omitempty"`
		Plan       string         `json:"plan,omitempty"`
	}{"APP", r.OK(), r.Config.Seed, r.Took.Seconds(), r.Checks, output, r.Incomplete, r.Warning, repeat, r.Config.FilesDir(), planPath})
	p.Linef("")
	for _, c := range r.Checks {
		word := p.colors.Good("ok    ")
		if !c.OK {
			word = p.colors.Bad("FAILED")
		}
		p.Linef("%s %-8s  %s", word, c.Name, c.Got)
	}
	if r.Warning != "" {
		p.Linef("%s %s", p.colors.Alarm("note  "), r.Warning)
	}
	if len(output) > 0 {
		p.Linef("\nLast output of --%s:", r.Output[0].Source)
	}
	for _, line := range output {
		p.Linef("  | %s", line)
	}
	if r.Config.From != "" {
		p.Linef("\nThe files of this run are in %s", apptest.Quote(r.Config.FilesDir()))
	}
	if planPath != "" {
		flags := apptest.Quote("--plan", planPath)
		if r.Record.Duration > r.Config.Duration { // The faults ran late, and do not fit into the original duration.
			flags += fmt.Sprint(" --duration ", r.Record.Duration)
		}
		p.Linef("\nTo change the faults, edit the saved plan. Just before the -- below, add %s", flags)
	}
	p.Linef("\n%s after %.1f s, with %s. To repeat it:", p.colors.Strong(r.Verdict()), r.Took.Seconds(), r.Config.Origin())
	p.Linef("  %s", repeat)
}
