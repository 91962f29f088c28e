//go:build long && unix

package farm

import (
	"encoding/xml"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/junit"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// newJUnitProject returns a project in which the job "sh run A !B" reports a passed test A and a failed test B.
func newJUnitProject(t *testing.T) *project {
	t.Parallel()
	return newSerialJUnitProject(t)
}

// newSerialJUnitProject is newJUnitProject for a test that cannot run in parallel.
func newSerialJUnitProject(t *testing.T) *project {
	p := newProject(t, t.TempDir())
	hosttest.WriteFile(t, p.path("r.xml"), `<testsuite><testcase name="stale"/></testsuite>`)
	hosttest.WriteFile(t, p.path("run"), `exec > r.xml; echo '<testsuite name="s">'
		for name; do case $name in
			!*) code=1; echo "<testcase name='${name#?}' classname='c'><failure message='wrong'/></testcase>" ;;
			*) echo "<testcase name='$name' classname='c'/>" ;;
		esac; done
		echo '</testsuite>'; exit ${code:-0}`)
	return p
}

// wantMerged runs jobs, checks the exit code and the merged tests, and returns all output. Each test is
// followed by F, E or R for each failure, error or retry.
func (p *project) wantMerged(wantCode int, want []string, jobs string, flags ...string) string {
	p.Helper()
	code, out, errs := p.call(jobs, append(flags, "--junit", p.path("merged"), "--junit-from", "r.xml")...)
	var merged struct {
		junit.Totals
		Suites []junit.Suite `xml:"testsuite"`
	}
	text, _ := os.ReadFile(p.path("merged"))
	err := xml.Unmarshal(text, &merged)
	var got []string
	var counted, ofSuites junit.Totals
	for _, suite := range merged.Suites {
		ofSuites.Add(suite.Totals)
		for _, c := range suite.Cases {
			counted.Count(&c)
			marks := strings.Repeat("F", len(c.Failures)) + strings.Repeat("E", len(c.Errors)) + strings.Repeat("R", len(c.FlakyFailures)+len(c.RerunFailures))
			got = append(got, strings.TrimSpace(c.Name+" "+marks))
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if code != wantCode || err != nil || !slices.Equal(got, want) || counted != merged.Totals || counted != ofSuites {
		p.Errorf("exit code %d, %v, tests %q, want %q\n%s\n%s", code, err, got, want, text, errs)
	}
	return out + errs
}

func TestTheReportsOfJobsAreMerged(t *testing.T) {
	p := newJUnitProject(t)
	out := p.wantMerged(cli.ExitFailure, []string{"a", "b F", "c"}, "sh run a !b\nsh run c\nsh run")
	p.wantParts(out, "FAILED test b (c, in sh run a !b): wrong\n", "3 tests: 2 passed, 1 failed, 0 skipped\n", "2 ok, 1 failed\n")
	out = p.wantMerged(cli.ExitFailure, []string{"b F"}, "sh run !b", "--json")
	p.wantParts(out, `"failed_tests":[{"name":"b","classname":"c","message":"wrong"}]`, `"tests":1,"tests_failed":1}`)
	if _, err := os.Stat(defaultResults); err == nil || strings.Contains(out, `"files"`) {
		t.Errorf("the reports were kept: %s", out)
	}
}

func TestAJobIsATestCaseUnlessItsReportExplainsIt(t *testing.T) {
	p := newJUnitProject(t)
	jobs := []string{"exit 1", "sh run a; exit 2", "sh run !b; kill -9 $$", "echo '<cut' > r.xml"}
	want := []string{"a", "b F", "c", "true"}
	for _, job := range jobs {
		want = append(want, job+" F")
	}
	out := p.wantMerged(cli.ExitFailure, want, strings.Join(append(jobs, "sh run c", "true"), "\n"))
	p.wantParts(out, "--junit-from: r.xml: XML syntax error", "1 job passed without writing a file")
	p.wantParts(p.wantMerged(cli.ExitOK, []string{"true"}, "true"), `--junit-from "r.xml" matched no file`)
	p.wantParts(p.wantMerged(cli.ExitOK, []string{"a F"}, "sh run !a; true"), "1 test failed in jobs that count as ok")
	p.wantParts(p.wantMerged(cli.ExitOK, nil, "sh run"), "reports contain no tests")
	const link = "ln -s r.xml link.xml"
	p.wantMerged(cli.ExitOK, []string{link, "test ! -L link.xml"}, link+"\ntest ! -L link.xml", "--junit-from=link.xml")
	const partly = "sh run !a; echo > second.xml; exit 1"
	p.wantMerged(cli.ExitFailure, []string{"a F", partly + " F"}, partly, "--junit-from=second.xml")
}

func TestRetriesAreAttachedToTheirTests(t *testing.T) {
	p := newJUnitProject(t)
	twice := func(first, second string) string {
		return fmt.Sprintf("if test -e seen; then %s; else touch seen; %s; fi", second, first)
	}
	p.wantMerged(cli.ExitOK, []string{"a", "b R"}, twice("sh run a !b", "sh run a b"), "--retries=1")
	p.wantMerged(cli.ExitFailure, []string{"a FR"}, "sh run !a", "--retries=1")
	if !long.Wanted() {
		return
	}
	crash := twice("exit 1", "sh run a")
	p.wantMerged(cli.ExitOK, []string{"a", crash + " R"}, crash, "--retries=1")
	silent := twice("sh run !a", "exit 1")
	p.wantMerged(cli.ExitFailure, []string{silent + " FRR"}, silent, "--retries=1")
}

func TestDisabledTestsAndUnreadablePartsAreInTheSummary(t *testing.T) {
	p := newJUnitProject(t)
	hosttest.WriteFile(t, p.path("sample"), `<testsuite><testcase name="a" time="long"/><testcase name="off" status="disabled"/></testsuite>`)
	p.wantParts(p.wantMerged(cli.ExitOK, []string{"a", "off"}, "cp sample r.xml", "--json"),
		`"tests":2,"tests_skipped":1`, "2 tests: 1 passed, 0 failed, 1 skipped",
		`warning: --junit-from, job 1 (cp sample r.xml): r.xml: the duration "long" is not a number`)
}

func TestAResumedRunMergesTheEarlierReports(t *testing.T) {
	p := newJUnitProject(t)
	flags := []string{"--joblog", p.path("log"), "--results", p.path("kept"), "--return=out", "--resume"}
	const first = "sh run a; echo text > out\n"
	p.wantMerged(cli.ExitOK, []string{"a"}, first, flags...)
	p.wantParts(p.wantMerged(cli.ExitOK, []string{"a", "b"}, first+"sh run b", flags...), "1 from the job log", "2 tests")
	const failing = first + "sh run b\nsh run !c\nsh run !d; kill -9 $$"
	for range 2 {
		p.wantMerged(cli.ExitFailure, []string{"a", "b", "c F", "d F", "sh run !d; kill -9 $$ F"}, failing, flags...)
	}
	os.Remove(p.path("kept/2/r.xml"))
	p.wantMerged(cli.ExitFailure, []string{"a", "sh run b F"}, first+"sh run b", flags...)
}

func TestAJobLogAloneKeepsTheReportsForAResumedRun(t *testing.T) {
	t.Chdir(t.TempDir()) // The default results directory is relative.
	p := newSerialJUnitProject(t)
	p.wantMerged(cli.ExitOK, []string{"a"}, "sh run a", "--joblog", p.path("log"))
	if _, err := os.Stat(filepath.Join(defaultResults, "1", "r.xml")); err != nil {
		t.Errorf("the report was not kept: %v", err)
	}
	out := p.wantMerged(cli.ExitOK, []string{"a", "b"}, "sh run a\nsh run b", "--joblog", p.path("log"), "--resume")
	p.wantParts(out, "1 from the job log")
}

func TestReportsMayBeNamedAfterTheirJobOrSlot(t *testing.T) {
	p := newJUnitProject(t)
	const jobs = "sh run a; mv r.xml slot-$ZYRE_JOB_SLOT.xml\nsh run b; mv r.xml job-$ZYRE_JOB_NUMBER.xml"
	p.wantMerged(cli.ExitOK, []string{"a", "b"}, jobs, "--junit-from=slot-{slot}.xml", "--junit-from=job-{job}.xml")
}

func TestAFailedTeardownIsInTheReport(t *testing.T) {
	newJUnitProject(t).wantMerged(cli.ExitFailure, []string{"a", "--teardown E"}, "sh run a", "--teardown=false")
}
