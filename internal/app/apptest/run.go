package apptest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/internal/text/safetext"
	"github.com/zyremesh/go-zyre/tester/report"
)

// ErrUnable matches the error of a Run that this computer or user cannot do. The error says
// what is missing.
var ErrUnable = errors.New("cannot make the hosts")

// An order tells the lab what to do. Its paths are absolute.
type order struct {
	Config
	Env   []string // of all hosts
	Notes []string // begin the time line
	Stale string   // says which hosts begin with files, or is ""
}

// A message goes from the lab to the caller of Run. The last one has an outcome.
type message struct {
	Event   *Event
	Outcome *outcome
}

// An outcome is the end of a test.
type outcome struct {
	Checks     []report.Check
	Incomplete string // why the test has not reached its end
	Unable     string // why the test has not begun
}

// Run runs a test, and passes each event to see as it happens. It returns an error only if the
// test has not begun. When Run returns, no process or namespace of the test is left.
func Run(ctx context.Context, cfg Config, see func(Event)) (_ *Report, err error) {
	if err := Able(); err != nil {
		return nil, err
	}
	temporary := ""
	dir := cfg.Dir
	if dir == "" {
		if temporary, err = os.MkdirTemp("", "zyre-app-"); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(temporary)) }()
		dir = temporary
	}
	o, err := prepare(cfg, dir)
	if err != nil {
		return nil, err
	}
	r := newReport(cfg)
	r.Warning = o.Stale
	end, err := runSandbox(ctx, o, temporary, func(e Event) {
		r.add(e)
		see(e)
	})
	switch {
	case err != nil:
		return nil, err
	case end.Unable != "":
		return nil, fmt.Errorf("%w: %s", ErrUnable, end.Unable)
	}
	r.Took = time.Since(r.Began)
	r.Checks = end.Checks
	r.Incomplete = end.Incomplete
	return r, nil
}

// prepare makes the folders of the hosts in dir, and returns the order for the lab.
func prepare(cfg Config, dir string) (*order, error) {
	here, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	o := &order{Config: cfg, Env: sharedEnvironment(os.Environ(), here, cfg.Hosts)}
	if o.Dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	if o.Command, o.Notes, err = locateCommand(cfg.Command, here); err != nil {
		return nil, err
	}
	o.Check = locateLine(cfg.Check, here, o.Dir)
	var used []int
	for number := 1; number <= cfg.Hosts; number++ {
		folder := filepath.Join(o.Dir, HostName(number))
		if err := os.MkdirAll(folder, 0o777); err != nil {
			return nil, err
		}
		if files, _ := os.ReadDir(folder); len(files) > 0 { // a folder that can't be read fails the start
			used = append(used, number)
		}
	}
	if len(used) > 0 {
		o.Stale = safetext.Line(fmt.Sprintf("%s already had files in %s, which may decide the verdict", dir, hostNames(used)))
		o.Notes = append(o.Notes, o.Stale)
	}
	for i, note := range o.Notes {
		o.Notes[i] = safetext.Line(note)
	}
	return o, nil
}
