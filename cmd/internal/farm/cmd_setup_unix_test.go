//go:build long && unix

package farm

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// createDeps is a setup that creates a file, a directory, and a file among the sources.
const createDeps = "touch stamp; mkdir deps; touch deps/a deps/b src/generated"

func TestTheOutputOfASetupIsKeptWholeOrNotAtAll(t *testing.T) {
	t.Parallel()
	const whole = "deps/a deps/b src/generated stamp"
	for name, c := range map[string]struct {
		setup, job string // the setup runs after createDeps
		flag       string
		edit       func(p *project, kept string) // runs before the next run
		notice     string
		want       string // the files that the next run finds, except for the caller's
	}{
		"jobs change it":       {job: "rm deps/a; mv deps/b deps/c; touch junk deps.log src/junk", want: "deps/c src/generated stamp"},
		"sidecar":              {setup: "touch src/db", job: "touch src/db-wal src/dbx", want: "deps/a deps/b src/db src/db-wal src/generated stamp"},
		"placeholder":          {setup: "touch data/1", job: "touch data/2", want: "data/1 data/2 " + whole},
		"returned directory":   {job: "touch deps/c", flag: "--return=deps", want: "deps/a deps/b deps/c src/generated stamp"},
		"returned sidecar":     {job: "touch stamp-wal", flag: "--return=stamp*", want: whole + " stamp-wal"},
		"returned placeholder": {setup: "touch data/1", job: "touch data/2", flag: "--return=data", want: "data/1 data/2 " + whole},
		"returned report":      {job: "touch deps/r.xml", flag: "--return=deps/*.xml", want: whole},
		"report directory":     {setup: "mkdir data/out", job: "touch data/out/r", flag: "--return=data", want: whole},
		"unused placeholder":   {job: "touch data/2", want: whole},
		"job edits source":     {job: "echo x > source", want: whole},
		"same content":         {setup: "touch source", want: whole},
		"edited source":        {setup: "echo x > source", notice: `it changed "source"`},
		"removed source":       {setup: "rm src/main", notice: `it changed "src/main"`},
		"changed mode":         {setup: "chmod 700 data", notice: `it changed "data"`},
		"outside the tree":     {setup: "touch ../tool", notice: `it created "../tool"`},
		"failed setup":         {setup: "exit 1", flag: "--wait=2s"}, // It waits for another worker.
		"failed teardown":      {flag: "--teardown=rm deps/a; exit 1"},
		"path becomes source": {edit: func(p *project, _ string) {
			hosttest.WriteFile(p.T, p.path("deps/main"), "")
		}},
		"parent is removed": {edit: func(p *project, _ string) { os.RemoveAll(p.path("src")) }},
		"list of 0.4.0": {edit: func(p *project, kept string) {
			hosttest.WriteFile(p.T, kept, "deps\x00deps/a\x00src/generated\x00stamp")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "failed setup" {
				long.Only(t)
			}
			t.Parallel()
			p, kept := newSetupProject(t)
			flags := strings.FieldsFunc("--setup="+createDeps+"; "+c.setup+"\n"+c.flag, func(r rune) bool { return r == '\n' })
			if strings.HasPrefix(c.flag, "--return") {
				flags = append(flags, "--results", t.TempDir())
			}
			_, _, errs := p.call("true; "+c.job, flags...)
			p.wantParts(errs, c.notice)
			if c.edit != nil {
				c.edit(p, kept())
			}
			p.wantOutput(c.want, listExtras, "--setup=true")
		})
	}
}

const listExtras = "find * -type f ! -name source ! -name main ! -name .gitkeep | LC_ALL=C sort"

// newSetupProject returns a project, and a function that finds its list of kept files on the worker.
func newSetupProject(t *testing.T) (*project, func() string) {
	workspace := t.TempDir()
	p := newProject(t, workspace)
	hosttest.WriteFile(t, p.path("src/main"), "")
	hosttest.WriteFile(t, p.path("data/.gitkeep"), "")
	return p, func() string {
		lists, _ := filepath.Glob(filepath.Join(workspace, "*", "kept"))
		if len(lists) != 1 {
			t.Fatalf("want one list of kept files, got %q", lists)
		}
		return lists[0]
	}
}

// A worker that is killed leaves the list as it was at that moment.
func TestNothingIsKeptUntilTheRunHasEnded(t *testing.T) {
	t.Parallel()
	p, kept := newSetupProject(t)
	p.wantOutput("", "true", "--setup="+createDeps)
	isAbsent := "test ! -e '" + kept() + "'"
	p.wantOutput("", isAbsent, "--setup="+isAbsent, "--teardown="+isAbsent)
	p.wantOutput("deps/a deps/b src/generated stamp", listExtras, "--setup=true")
}
