package farm

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/cmd/internal/outfile"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/service"
)

// callEach makes a call for each line of standard input.
func (f *callFlags) callEach(cmd *cobra.Command, flags *cli.MeshFlags, name string) (err error) {
	e := &f.each
	if err := e.refuseOpenMesh(flags); err != nil {
		return err
	}
	if err := e.checkOutputs(cmd); err != nil {
		return err
	}
	keptResults := ""
	if e.keepsResults {
		keptResults = e.results
	}
	output, err := openReport(reportConfig{
		Service: name, Raw: f.raw, JUnit: e.junit, Log: e.joblog, Resume: e.resume, Idempotent: f.idempotent,
		Secrets: secrets.RedactEnv(e.options.Env), Results: keptResults, Reports: e.reports, Live: e.live, AllowEmpty: e.allowEmpty,
		Palette: console.PaletteOf(cmd.OutOrStdout()), Stderr: cmd.ErrOrStderr(), Charsets: f.charsets,
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, output.Close()) }()
	cfg := Config{
		Service: name, To: f.to, Options: e.options, Jobs: e.jobs, Timeout: f.timeout, Wait: f.wait,
		Idempotent: f.idempotent, Retries: e.retries, FailFast: e.failFast, Live: e.live, Reports: e.reports,
		Estimate: output.Estimate(), Remind: !console.IsTerminal(cmd.ErrOrStderr()), Charsets: f.charsets,
	}
	treeID := ""
	if e.with != "" {
		cfg.Tree, err = e.snapshot(cmd, flags, output)
		if err != nil {
			return err
		}
		defer cfg.Tree.Close()
		treeID = cfg.Tree.ID()
	}
	if e.joblog != "" {
		treeID += e.options.digest(treeID)
	}
	if len(cfg.Return) > 0 {
		cfg.Results, err = e.openResults()
		if err != nil {
			return err
		}
		defer cfg.Results.Close()
		output.Track(cfg.Results)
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
		if err := output.Begin(out, treeID); err != nil {
			return err
		}
		return output.End(flags.MTU().Guard(ctx, cfg.Peers, func(ctx context.Context) error {
			return Run(ctx, m, cfg, cmd.InOrStdin(), output)
		}))
	})
}

// checkOutputs returns an error if a report would replace stored data.
func (e *eachFlags) checkOutputs(cmd *cobra.Command) error {
	if err := outfile.Check(cmd, e.joblog, outfile.JobLog); err != nil {
		return fmt.Errorf("--joblog: %w", err)
	}
	if err := outfile.Check(cmd, e.junit, outfile.Other); err != nil {
		return fmt.Errorf("--junit: %w", err)
	}
	return nil
}

func (e *eachFlags) openResults() (*returnDir, error) {
	if !e.keepsResults {
		return openTemporaryReturnDir(e.options.Return)
	}
	dir, err := openReturnDir(e.results, e.options.Return, e.resume)
	if err != nil {
		return nil, fmt.Errorf("--results %s: %w", e.results, err)
	}
	return dir, nil
}

// snapshot copies the directory of --with, and reports what it leaves out.
func (e *eachFlags) snapshot(cmd *cobra.Command, flags *cli.MeshFlags, output *runReport) (*tree.Snapshot, error) {
	log := cli.NewLogger(cmd.ErrOrStderr(), flags.LogLevel)
	filter := tree.Filter{
		Skip:    []string{e.junit, e.joblog, filepath.Join(e.with, defaultResults)},
		Secrets: flags.Secrets(),
		Include: e.include,
	}
	if e.keepsResults {
		filter.Results = e.results
	}
	s, err := tree.Take(cmd.Context(), e.with, filter)
	if cmd.Context().Err() != nil && err != nil {
		return nil, ErrInterrupted
	}
	if err != nil {
		return nil, fmt.Errorf("--with %s: %w", e.with, err)
	}
	output.Snapshot(s, log)
	return s, nil
}
