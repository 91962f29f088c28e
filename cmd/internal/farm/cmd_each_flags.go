package farm

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/cmd/internal/outfile"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

const defaultResults = "zyre-results"

// eachFlags holds the flags of "zyre call --each".
type eachFlags struct {
	on, resume, failFast, live, allowEmpty bool
	jobs, retries                          int
	with, junit, joblog                    string
	results                                string
	env, returns, includes, junitFrom      []string

	// The parsed values of the flags.
	options          Options
	include, reports tree.Patterns
	keepsResults     bool // returned files are stored in results, and not in a temporary directory
}

func (e *eachFlags) add(fs *pflag.FlagSet) {
	fs.BoolVar(&e.on, "each", false, "make one call for each line of standard input")
	fs.BoolVar(&e.allowEmpty, "allow-empty", false, "succeed even if the input has no jobs")
	cli.IntVar(fs, &e.jobs, "jobs", 0, "run up to `N` jobs concurrently (default: no limit)")
	cli.PathVar(fs, &e.with, "with", "run the jobs in a copy of this `directory`")
	cli.PathVar(fs, &e.junit, "junit", "write the results to this `file` as JUnit XML")
	fs.StringArrayVar(&e.junitFrom, "junit-from", nil, "merge the jobs' JUnit files that match this `glob`")
	fs.BoolVar(&e.live, "live", false, "print each line of output as it is produced")
	cli.PathVar(fs, &e.joblog, "joblog", "write a line to this `file` for each finished job")
	fs.BoolVar(&e.resume, "resume", false, "skip the jobs that are already in the job log")
	fs.BoolVar(&e.failFast, "fail-fast", false, "stop the run as soon as a job has failed")
	cli.IntVar(fs, &e.retries, "retries", 0, "retry a failed job up to `N` times, on another worker").Between(0, MaxRetries)
	fs.StringArrayVar(&e.includes, "include", nil, "also send the ignored paths that match this `glob`")
	fs.StringArrayVar(&e.returns, "return", nil, "fetch each job's output files that match this `glob`")
	cli.PathVar(fs, &e.results, "results", "`directory` for returned files (default: "+defaultResults+")")
	fs.StringVar(&e.options.Setup, "setup", "", "run this shell `command` on each worker before its jobs")
	fs.StringVar(&e.options.Teardown, "teardown", "", "run this shell `command` on each worker at the end")
	fs.StringArrayVar(&e.env, "env", nil, "pass this `variable` to the jobs: NAME or NAME=VALUE")
}

// checkEach returns an error for flags and arguments that cannot be combined.
func (f *callFlags) checkEach(fs *pflag.FlagSet, args []string) error {
	e := &f.each
	needTree := []string{"include", "return", "results", "setup", "teardown", "junit-from"}
	for _, name := range append([]string{"allow-empty", "jobs", "with", "junit", "joblog", "resume", "fail-fast", "retries", "env", "live"}, needTree...) {
		if fs.Changed(name) && !e.on {
			return console.Usagef("--%s needs --each, which reads the jobs from standard input", name)
		}
		if fs.Changed(name) && e.with == "" && slices.Contains(needTree, name) {
			return console.Usagef("--%s needs --with, which sends a directory to the workers", name)
		}
	}
	if err := e.parse(); err != nil {
		return &console.UsageError{Err: err}
	}
	readsStdin := len(args) == 1 || slices.Equal(args[1:], []string{"-"})
	switch {
	case !e.on:
		return nil
	case !readsStdin:
		return console.Usagef("--each reads its requests from standard input: remove %q", args[1])
	case f.all:
		return console.Usagef("--all and --each cannot be combined")
	case e.resume && e.joblog == "":
		return console.Usagef("--resume needs --joblog: pass the job log of the earlier run")
	case len(e.reports) > 0 && e.junit == "":
		return console.Usagef("--junit-from needs --junit, the file for the merged report")
	case e.live && f.raw:
		return console.Usagef("--live prefixes each line with its job, so it cannot be combined with --raw")
	case outfile.AreSame(e.junit, e.joblog):
		return console.Usagef("--junit and --joblog must be different files")
	case e.with == "":
		return nil
	case strings.Contains(args[0], "."):
		return console.Usagef("--with cannot be used with an endpoint: pass only the service name, without a dot")
	}
	info, err := os.Stat(e.with)
	if err != nil || !info.IsDir() {
		return console.Usagef("--with %q: no such directory", e.with)
	}
	if results, err := os.Stat(e.results); err == nil && os.SameFile(info, results) {
		return console.Usagef("--results and --with must be different directories, because results are never sent to workers")
	}
	return nil
}

func (e *eachFlags) refuseOpenMesh(mesh *cli.MeshFlags) error {
	switch {
	case e.with != "":
		return mesh.RefuseOpenMesh("a stranger could get the directory of --with, including its hidden files")
	case len(e.env) > 0:
		return mesh.RefuseOpenMesh("with --env, a stranger could get the values of the variables")
	}
	return nil
}

func (e *eachFlags) parse() (err error) {
	// A run with a job log may be resumed, and then needs the reports of the jobs that it skips.
	wantsReports := e.results != "" || e.joblog != ""
	keepsReports := len(e.junitFrom) > 0 && wantsReports
	e.keepsResults = len(e.returns) > 0 || keepsReports
	e.results = cmp.Or(e.results, defaultResults)
	for flag, globs := range map[string][]string{"include": e.includes, "return": e.returns, "junit-from": e.junitFrom} {
		for _, glob := range globs {
			if err := console.CheckGlobSyntax(flag, filepath.ToSlash(glob)); err != nil && !disk.Exists(filepath.Join(e.with, glob)) {
				return err
			}
		}
	}
	e.include, err = tree.ParsePatterns(e.includes)
	if err != nil {
		return fmt.Errorf("--include %w", err)
	}
	e.reports, err = tree.ParsePatterns(e.junitFrom)
	if err != nil {
		return fmt.Errorf("--junit-from %w", err)
	}
	e.options.Return, err = tree.ParsePatterns(slices.Concat(e.returns, e.junitFrom))
	if err != nil {
		return fmt.Errorf("--return %w", err)
	}
	e.options.Env, err = ParseEnv(e.env)
	if err != nil {
		return err
	}
	return e.options.Check()
}
