package farm

import (
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/junit"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
)

// readReports parses the JUnit files that an attempt has returned. It runs on the dispatcher's goroutine,
// so that only one job at a time needs the memory for that.
func (d *dispatcher) readReports(a *attempt) {
	if len(d.cfg.Reports) == 0 || a.Verdict == Stopped {
		return
	}
	var err error
	a.Tests, err = junit.Read(d.cfg.Results.Select(a.Number, a.Files, d.cfg.Reports), secrets.RedactEnv(d.cfg.Env), d.cfg.Charsets)
	d.cfg.Results.Release(a.Number)
	if err != nil {
		a.failForFiles("--junit-from: " + err.Error())
	}
}

// warnUnmatched points out the patterns that are probably wrong.
func (d *dispatcher) warnUnmatched() {
	for _, pattern := range d.cfg.Results.Unmatched() {
		flag := "--return"
		if slices.Contains(d.cfg.Reports, pattern) {
			flag = "--junit-from"
		}
		d.observer.Notice(fmt.Sprintf("%s %q matched no file that a job wrote; %s", flag, pattern, tree.PatternAdvice))
	}
}
