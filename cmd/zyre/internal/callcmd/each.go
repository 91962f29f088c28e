package callcmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/farm"
	"github.com/zyremesh/go-zyre/internal/app/farm/report"
	"github.com/zyremesh/go-zyre/internal/app/farm/tree"
	"github.com/zyremesh/go-zyre/service"
)

// eachFlags holds the flags of "zyre call --each".
type eachFlags struct {
	on, resume          bool
	jobs                int
	with, junit, joblog string
}

func (e *eachFlags) add(fs *pflag.FlagSet) {
	fs.BoolVar(&e.on, "each", false, "make one call for each line of standard input")
	fs.IntVar(&e.jobs, "jobs", 0, "run up to `N` jobs concurrently (default: all that fit)")
	cli.PathVar(fs, &e.with, "with", "run the jobs in a copy of this `directory`")
	cli.PathVar(fs, &e.junit, "junit", "write the results to this `file` as JUnit XML")
	cli.PathVar(fs, &e.joblog, "joblog", "write a line to this `file` for each finished job")
	fs.BoolVar(&e.resume, "resume", false, "skip the jobs that are already in the job log")
}

// checkEach returns an error for flags and arguments that don't go together.
func (f *callFlags) checkEach(fs *pflag.FlagSet, args []string) error {
	e := &f.each
	for _, name := range []string{"jobs", "with", "junit", "joblog", "resume"} {
		if fs.Changed(name) && !e.on {
			return console.Usagef("--%s needs --each, which reads the jobs from standard input", name)
		}
		if fs.Changed(name) && fs.Lookup(name).Value.String() == "" {
			return console.Usagef("--%s is empty: want a path", name)
		}
	}
	readsStdin := len(args) == 1 || slices.Equal(args[1:], []string{"-"})
	switch {
	case !e.on:
		return nil
	case !readsStdin:
		return console.Usagef("--each reads its requests from standard input: remove %q", args[1])
	case f.all:
		return console.Usagef("--all and --each exclude each other")
	case e.jobs < 0:
		return console.Usagef("--jobs %d: want 1 or more", e.jobs)
	case e.resume && e.joblog == "":
		return console.Usagef("--resume needs --joblog, with the file of the earlier run")
	case e.junit != "" && e.junit == e.joblog:
		return console.Usagef("--junit and --joblog need two files")
	case e.with == "":
		return nil
	case strings.Contains(args[0], "."):
		return console.Usagef("--with needs the name of a service without an endpoint")
	}
	if info, err := os.Stat(e.with); err != nil || !info.IsDir() {
		return console.Usagef("--with %q: no such directory", e.with)
	}
	return nil
}

// callEach makes a call for each line of standard input.
func (f *callFlags) callEach(cmd *cobra.Command, flags *cli.MeshFlags, name string) (err error) {
	e := &f.each
	results, err := report.Open(report.Config{
		Service: name, Raw: f.raw, JUnit: e.junit, Log: e.joblog, Resume: e.resume, Idempotent: f.idempotent,
		Palette: console.PaletteOf(cmd.OutOrStdout()), Stderr: cmd.ErrOrStderr(),
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, results.Close()) }()
	cfg := farm.Config{Service: name, Jobs: e.jobs, Idempotent: f.idempotent, Timeout: f.timeout, Wait: f.wait}
	treeID := ""
	if e.with != "" {
		if cfg.Tree, err = e.snapshot(cmd.Context(), results); err != nil {
			return err
		}
		defer cfg.Tree.Close()
		treeID = cfg.Tree.ID()
	}
	flags.Discard = true
	return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
		req := f.request(m, name, nil)
		cfg.Peers = req.Candidates
		cfg.Discover = func(ctx context.Context) error {
			if err := req.CheckAllowed(ctx); err != nil {
				return err
			}
			return req.AwaitInstances(ctx, out)
		}
		if err := results.Begin(out, treeID); err != nil {
			return err
		}
		return results.End(flags.MTU().Guard(ctx, cfg.Peers, func(ctx context.Context) error {
			return farm.Run(ctx, m, cfg, cmd.InOrStdin(), results)
		}))
	})
}

// maxWarnings limits the warnings about skipped or changing files.
const maxWarnings = 20

func (e *eachFlags) snapshot(ctx context.Context, results *report.Report) (*tree.Snapshot, error) {
	s, err := tree.Take(ctx, e.with, e.junit, e.joblog)
	if ctx.Err() != nil && err != nil {
		return nil, farm.ErrInterrupted
	}
	if err != nil {
		return nil, fmt.Errorf("--with %s: %w", e.with, err)
	}
	for _, warning := range s.Warnings[:min(len(s.Warnings), maxWarnings)] {
		results.Notice(warning)
	}
	if more := len(s.Warnings) - maxWarnings; more > 0 {
		results.Notice(fmt.Sprintf("and %d more warnings about files", more))
	}
	return s, nil
}
