package apptest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/tester/report"
)

// ErrUnsupported matches the error of Run if this host or user cannot create the virtual hosts. The
// error explains what is missing.
var ErrUnsupported = errors.New("cannot create the virtual hosts")

// A labRequest tells the lab what to run. Its paths are absolute.
type labRequest struct {
	Config
	Env        []string // the environment that all hosts share
	KeepFiles  bool     // Dir is not temporary
	StandIn    string   // a directory to mount on Dir, or ""
	Executable string   // path of the program that called Run
	Notes      []string // the first entries of the timeline
	StaleFiles string   // a warning about hosts that start with existing files, or ""
}

// copiesFromDisks reports whether the test ends by copying the hosts' files from disk images.
func (r *labRequest) copiesFromDisks() bool { return r.KeepFiles && r.mayUse(Power) }

// A message is sent from the lab to the caller of Run. The last one contains the outcome.
type message struct {
	Event   *Event
	Outcome *outcome
}

// An outcome is the result of a test.
type outcome struct {
	Checks     []report.Check // the results of the programs, and of the other commands that finished
	Output     []Event        // the last output of the check, or of Config.Ready if that did not pass
	Record     *Plan          // the faults that occurred, with their real times
	Edited     []string       // the paths below Config.Dir that are known to have been changed from outside
	Incomplete string         // why the test did not finish, or ""
	SetupError string         // why the test could not start
}

// Run runs a test, and passes each event to onEvent as it happens. It returns an error only if the
// test could not start. When Run returns, no process or namespace of the test remains.
func Run(ctx context.Context, cfg Config, onEvent func(Event)) (_ *Report, err error) {
	if err := cfg.CheckSupport(); err != nil {
		return nil, err
	}
	temporary := ""
	dir := cfg.Dir
	if dir == "" {
		if temporary, err = os.MkdirTemp("", "zyre-app-"); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, disk.OS.RemoveAll(temporary)) }()
		dir = temporary
	}
	request, err := prepare(cfg, dir)
	if err != nil {
		return nil, err
	}
	r := newReport(cfg)
	r.Warning = strings.Trim(request.StaleFiles+"; "+usertext.Line(cfg.warning), "; ")
	result, err := runSandbox(ctx, request, temporary, func(e Event) {
		r.add(e)
		onEvent(e)
	})
	switch {
	case err != nil:
		return nil, err
	case result.SetupError != "":
		return nil, fmt.Errorf("%w: %s", ErrUnsupported, result.SetupError)
	}
	r.Took = time.Since(r.Began)
	r.outcome = *result
	if r.OK() && cfg.Workload != "" && len(r.Record.Faults) == 0 { // It may never have reached its injections.
		r.Warning = strings.TrimPrefix(r.Warning+"; no fault occurred: none was scheduled, and the workload injected none", "; ")
	}
	return r, nil
}

// prepare creates the hosts' directories in dir, and returns the request for the lab.
func prepare(cfg Config, dir string) (*labRequest, error) {
	cwd, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	request := &labRequest{Config: cfg, KeepFiles: cfg.Dir != "", StandIn: cfg.standIn, Env: sharedEnvironment(os.Environ(), cwd, cfg.Hosts)}
	request.Dir, err = filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	request.Executable, err = os.Executable()
	if err != nil {
		return nil, err
	}
	request.Command, request.Notes, err = locateCommand(cfg.Command, cwd)
	if err != nil {
		return nil, err
	}
	files := cmp.Or(cfg.standIn, request.Dir)
	request.Ready = locateLine(cfg.Ready, cwd, files)
	request.Check = locateLine(cfg.Check, cwd, files)
	request.Workload = locateLine(cfg.Workload, cwd, files)
	if cfg.Unprivileged {
		request.Env = append(request.Env, "USER="+nobodyName, "LOGNAME="+nobodyName)
	}
	var used []int
	for number := 1; number <= cfg.Hosts; number++ {
		hostDir := filepath.Join(files, HostName(number))
		if err := disk.OS.MkdirAll(hostDir, 0o777); err != nil {
			return nil, err
		}
		if files, _ := os.ReadDir(hostDir); len(files) > 0 { // An unreadable directory fails later, when the program starts.
			used = append(used, number)
		}
	}
	if len(used) > 0 {
		request.StaleFiles = usertext.Line(fmt.Sprintf("%s already had files in %s, which may affect the result", cmp.Or(cfg.From, dir), hostNames(used)))
		request.Notes = append(request.Notes, request.StaleFiles)
	}
	for i, note := range request.Notes {
		request.Notes[i] = usertext.Line(note)
	}
	return request, nil
}
