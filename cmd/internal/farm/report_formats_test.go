package farm

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func wantPrintedAs(t *testing.T, got any, want string) {
	t.Helper()
	if fmt.Sprint(got) != want {
		t.Errorf("got\n%v\nwant\n%s", got, want)
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	check.NoError(t, err)
	return string(text)
}

// reportAbortedRun reports one job with each verdict, out of six, in three seconds of virtual time.
func reportAbortedRun(t *testing.T, cfg reportConfig, asJSON bool) *play {
	p := new(play)
	cfg.Service = "test"
	cfg.Stderr = &p.stderr
	synctest.Test(t, func(t *testing.T) {
		r, err := openReport(cfg)
		check.NoError(t, err)
		defer r.Close()
		out := console.NewPrinter(&p.stdout, asJSON)
		check.NoError(t, r.Begin(out, "t1"))
		worker := zyre.Peer{ID: zyre.ID{0xab}, Name: "w"}
		results := []*Result{
			{Verdict: OK, Worker: worker, Began: time.Now().UTC(), Took: 1500 * time.Millisecond},
			{Verdict: Failed, Reason: "bad", Exit: 3},
			{Verdict: InDoubt, Reason: "lost", Exit: -1},
			{Verdict: Stopped, Reason: "late", Exit: -1},
		}
		results[0].Output.Add(Stdout, []byte("out\r\n"))
		results[1].Output.Add(Stdout, []byte("\xff"))
		results[1].Output.Add(Stderr, []byte("err\n"))
		for i, result := range results {
			result.Job = &Job{Number: i + 1, Input: "abcd"[i : i+1]}
			check.NoError(t, r.Finished(result))
		}
		<-time.After(3 * time.Second)
		r.Progress(Status{Read: 6})
		p.err = r.End(errors.New("aborted"))
		check.NoError(t, out.Flush())
	})
	return p
}

func TestJSON(t *testing.T) {
	p := reportAbortedRun(t, reportConfig{}, true)
	wantPrintedAs(t, &p.stdout, `{"type":"ANSWER","job":1,"input":"a","result":"ok","peer":"AB000000000000000000000000000000","name":"w","text":"out\r\n","exit":0,"ms":1500}
{"type":"FAILED","job":2,"input":"b","result":"failed","text":"","body64":"/w==","stderr":"err\n","error":"bad","exit":3,"ms":0}
{"type":"FAILED","job":3,"input":"c","result":"in doubt","text":"","error":"lost","ms":0}
{"type":"FAILED","job":4,"input":"d","result":"stopped","text":"","error":"late","ms":0}
{"type":"SUMMARY","jobs":6,"ok":1,"failed":1,"in_doubt":1,"stopped":1,"not_run":2,"earlier":0,"error":"aborted","ms":3000}
`)
	wantPrintedAs(t, p.err, "aborted")
	wantPrintedAs(t, &p.stderr, "\nFAILED b: bad\nIN DOUBT c: lost\nSTOPPED d: late\nzyre: 6 jobs in "+console.FormatDuration(3*time.Second)+
		": 1 ok, 1 failed, 1 in doubt, 1 stopped, 2 not run; the rest of the input was not read\n")
}

func TestTheFiles(t *testing.T) {
	dir := t.TempDir()
	cfg := reportConfig{Log: filepath.Join(dir, "log"), JUnit: filepath.Join(dir, "xml"), Raw: true}
	check.NoError(t, os.WriteFile(cfg.Log, []byte(logHeader+"\n"+strings.Repeat("an earlier run\n", 100)), 0o644))
	p := reportAbortedRun(t, cfg, false)
	if p.stdout.String() != "out\r\n\xff" || !strings.HasPrefix(p.stderr.String(), "err\n\n") {
		t.Errorf("--raw printed %q and %q", &p.stdout, &p.stderr)
	}
	wantPrintedAs(t, strings.ReplaceAll(readFile(t, cfg.Log), "\t", "|"), `job|service|input|worker|began|seconds|exit|tree|why|result
1|test|a|w AB0000|2000-01-01T00:00:00Z|1.500|0|t1||ok
2|test|b|||0.000|3|t1|bad|failed
3|test|c|||0.000||t1|lost|in doubt
4|test|d|||0.000||t1|late|stopped
`)
	wantPrintedAs(t, readFile(t, cfg.JUnit), readFile(t, "testdata/aborted.xml"))
}

func TestTheSummary(t *testing.T) {
	if err := playReport(t, reportConfig{}, nil).err; !errors.Is(err, errNoJobs) {
		t.Errorf("an input without jobs: %v", err)
	}
	allowed := playReport(t, reportConfig{AllowEmpty: true}, nil)
	check.NoError(t, allowed.err)
	wantPrintedAs(t, &allowed.stderr, "zyre: no jobs: standard input has no lines, so nothing ran\n")
	wantPrintedAs(t, &playReport(t, reportConfig{}, errors.New("no worker")).stderr, "")
	for failures, want := range map[int]string{100: "why\\n!\n", 101: "why\\n!\nand 1 more, which --joblog and --junit list\n"} {
		got := playReport(t, reportConfig{}, nil, append(strings.Split(strings.Repeat("!", failures), ""), "ok")...).stderr.String()
		if strings.Count(got, "FAILED") != 100 || !strings.HasSuffix(got, want) {
			t.Errorf("%d failures: %q", failures, got[len(got)-100:])
		}
	}
	cfg := reportConfig{Log: filepath.Join(t.TempDir(), "log"), Resume: true}
	playReport(t, cfg, nil, "a", "!b")
	p := playReport(t, cfg, nil, "a", "!b", "c")
	if !strings.HasSuffix(p.err.Error(), ": 2 ok, 1 failed; 2 from the job log") || !strings.Contains(p.stderr.String(), "!b: in an earlier run") {
		t.Errorf("%v, %s", p.err, &p.stderr)
	}
}

func TestLongInputsAreTruncatedInTitles(t *testing.T) {
	input := strings.Repeat("x", 200)
	wantPrintedAs(t, title(&Result{Job: &Job{Input: input}, Verdict: OK}), "ok "+input)
	wantPrintedAs(t, title(&Result{Job: &Job{Input: input + "y"}, Verdict: OK}), "ok "+input+"…")
}

func TestResumePrefersSuccessesOfTheSameService(t *testing.T) {
	cfg := reportConfig{Log: filepath.Join(t.TempDir(), "log"), Resume: true, Idempotent: true}
	lines := logHeader + "\n1|test|a|||||tb7501def||failed\n1|test|a|||||tb7501def||ok\n2|other|b|||||tb7501def||ok\n3|test|c||||||"
	check.NoError(t, os.WriteFile(cfg.Log, []byte(strings.ReplaceAll(lines, "|", "\t")), 0o644))
	playReport(t, cfg, nil, "a", "b", "c").wantRan(t, "b", "c")
	if text := readFile(t, cfg.Log); strings.Count(text, "\n") != 7 {
		t.Errorf("the log is\n%s", text)
	}
	if playReport(t, cfg, nil, "d"); strings.Contains(readFile(t, cfg.Log), "\n\n") {
		t.Error("resuming added an empty line")
	}
}

func TestCells(t *testing.T) {
	wantPrintedAs(t, encodeCell(`a"b`), `"a""b"`)
	for cell, want := range map[string]string{`"a""b"`: `a"b`, `""`: ``, `"`: `"`, `"a`: `"a`, `a"`: `a"`} {
		wantPrintedAs(t, unquote(cell), want)
	}
}

func TestUnusableFilesFailBeforeTheRun(t *testing.T) {
	dir := t.TempDir()
	utf16 := []byte{0xff, 0xfe}
	for _, b := range []byte(logHeader + "\n") {
		utf16 = append(utf16, b, 0)
	}
	check.NoError(t, os.WriteFile(filepath.Join(dir, "utf16"), utf16, 0o644))
	check.NoError(t, os.WriteFile(filepath.Join(dir, "unmarked"), utf16[2:], 0o644))
	for want, cfg := range map[string]reportConfig{
		"not text in UTF-8":         {Log: filepath.Join(dir, "unmarked"), Resume: true},
		"--joblog: ":                {Log: filepath.Join(dir, "missing", "log")},
		"--junit: ":                 {JUnit: filepath.Join(dir, "missing", "xml")},
		"not a regular file":        {Log: dir, Resume: true},
		"save the job log as UTF-8": {Log: filepath.Join(dir, "utf16"), Resume: true},
	} {
		if _, err := openReport(cfg); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	playReport(t, reportConfig{Log: filepath.Join(dir, "utf16")}, nil, "a").wantRan(t, "a") // Without --resume, it is replaced.
	playReport(t, reportConfig{Log: os.DevNull}, nil, "a").wantRan(t, "a")
}

func TestAJobThatWasNotPrintedIsNotLogged(t *testing.T) {
	cfg := reportConfig{Log: filepath.Join(t.TempDir(), "log")}
	r, err := openReport(cfg)
	check.NoError(t, err)
	defer r.Close()
	_, closed := io.Pipe()
	closed.Close()
	check.NoError(t, r.Begin(console.NewPrinter(closed, true), ""))
	if err := r.Finished(&Result{Job: &Job{}, Verdict: OK}); err == nil {
		t.Error("the write error was lost")
	}
	wantPrintedAs(t, readFile(t, cfg.Log), logHeader+"\n")
}

func TestTheBarIsClearedBeforeOtherOutput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var terminal bytes.Buffer
		r, err := openReport(reportConfig{Stderr: &terminal})
		check.NoError(t, err)
		check.NoError(t, r.Begin(console.NewPrinter(io.Discard, false), ""))
		step := func(s Status, action func(), want string) {
			t.Helper()
			terminal.Reset()
			r.Progress(s)
			action()
			wantPrintedAs(t, strings.NewReplacer("\r", "<", "\x1b[K", ">").Replace(terminal.String()), want)
		}
		step(Status{Read: 1}, func() {}, "") // not a terminal
		r.bar.terminal = &terminal
		step(Status{Read: 1, Workers: 1}, func() { r.Notice("a\nb") }, "<0 of at least 1, 0 running on 1 worker, 0s><>zyre: a\\nb\n")
		finish := func() { r.Finished(&Result{Job: &Job{}, Verdict: OK}) }
		step(Status{Read: 1, Running: 1}, finish, "<0 of at least 1, 1 running on 0 workers, 0s><>")
		// While no job is pending, the user may be typing.
		step(Status{Read: 2}, func() { r.Progress(Status{Read: 1}) }, "<1 of at least 2, waiting for a worker, 0s><>")
		step(Status{Read: 1, InputDone: true}, func() { r.End(nil) },
			"<[################] 1 of 1, waiting for a worker, 0s><>zyre: 1 job in "+console.FormatDuration(0)+": 1 ok\n")
	})
}
