package farm

import (
	"bytes"
	"encoding/xml"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/junit"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// A play is a run in which each job prints its input. One that begins with "!" fails.
type play struct {
	ran            []string
	stdout, stderr bytes.Buffer
	err            error
}

func playReport(t *testing.T, cfg reportConfig, runErr error, inputs ...string) *play {
	t.Helper()
	p := new(play)
	cfg.Service = "test"
	cfg.Stderr = &p.stderr
	r, err := openReport(cfg)
	check.NoError(t, err)
	defer r.Close()
	check.NoError(t, r.Begin(console.NewPrinter(&p.stdout, false), "tb7501def"))
	for i, input := range inputs {
		job := &Job{Number: i + 1, Input: input}
		isDone, err := r.IsDone(job)
		check.NoError(t, err)
		if isDone {
			continue
		}
		p.ran = append(p.ran, input)
		result := &Result{Job: job, Verdict: OK, Worker: zyre.Peer{ID: zyre.ID{0xab}, Name: "w\x1b"}, Took: time.Second}
		if strings.HasPrefix(input, "!") {
			result.Verdict = Failed
			result.Reason = "why\n" + input
		}
		check.NoError(t, result.Output.Add(Stdout, []byte(input)))
		check.NoError(t, r.Finished(result))
	}
	r.Progress(Status{Read: len(inputs), InputDone: true})
	p.err = r.End(runErr)
	return p
}

func (p *play) wantRan(t *testing.T, want ...string) {
	t.Helper()
	if !slices.Equal(p.ran, want) {
		t.Errorf("%q have run, want %q", p.ran, want)
	}
}

func TestJobsStandTogetherAndFailuresComeLast(t *testing.T) {
	p := playReport(t, reportConfig{}, nil, "a\x00", "!b")
	const want = "=== ok a\\x00 (on w\\x1b AB0000, 1000 ms)\na\x00\n=== FAILED !b (on w\\x1b AB0000, 1000 ms)\n!b\n"
	if p.stdout.String() != want {
		t.Errorf("stdout: %q", &p.stdout)
	}
	if p.stderr.String() != "\nFAILED !b (on w\\x1b AB0000, 1000 ms): why\\n!b\n" || !strings.HasSuffix(p.err.Error(), ": 1 ok, 1 failed") {
		t.Errorf("stderr: %q, error: %v", &p.stderr, p.err)
	}
	if p := playReport(t, reportConfig{Raw: true}, nil, "a", "b"); p.stdout.String() != "ab" || p.err != nil {
		t.Errorf("raw: %q, %v", &p.stdout, p.err)
	}
}

func TestJUnitIsValidWhateverJobsPrint(t *testing.T) {
	path := filepath.Join(t.TempDir(), "junit.xml")
	playReport(t, reportConfig{JUnit: path}, errors.New("all <lost>"), "a\x00\x1b\xff\uffff]]><&\"", "!"+strings.Repeat("x", 2*junit.MaxText)+"end")
	text, err := os.ReadFile(path)
	check.NoError(t, err)
	var got struct {
		Tests    int          `xml:"tests,attr"`
		Failures int          `xml:"failures,attr"`
		Errors   int          `xml:"errors,attr"`
		Cases    []junit.Case `xml:"testsuite>testcase"`
	}
	check.NoError(t, xml.Unmarshal(text, &got))
	if got.Tests != 3 || got.Failures != 1 || got.Errors != 1 || len(got.Cases) != 3 {
		t.Fatalf("%d tests, %d failures, %d errors, %d cases", got.Tests, got.Failures, got.Errors, len(got.Cases))
	}
	if c := got.Cases[0]; c.Stdout[0].Text != `a\x00\x1b\xff\uffff]]><&"` || c.Name != c.Stdout[0].Text || c.Failures != nil {
		t.Errorf("%q has printed %q", c.Name, c.Stdout[0].Text)
	}
	if text := got.Cases[1].Failures[0].Text; len(text) > junit.MaxText+100 || !strings.HasSuffix(text, "xend") {
		t.Errorf("the failure has %d bytes", len(text))
	}
}

func TestAKilledRunLeavesNoPassedJUnit(t *testing.T) {
	cfg := reportConfig{JUnit: filepath.Join(t.TempDir(), "junit.xml")}
	playReport(t, cfg, nil, "a")
	r, err := openReport(cfg)
	check.NoError(t, err)
	defer r.Close()
	if text, _ := os.ReadFile(cfg.JUnit); !bytes.Contains(text, []byte(`errors="1"`)) {
		t.Errorf("the file has:\n%s", text)
	}
}

func TestResumeSkipsWhatHasEnded(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log")
	odd := []string{"=1+1", `"q"`, "t\tab", "twice"}
	cfg := reportConfig{Log: path, Resume: true}
	playReport(t, cfg, nil, append(odd, "!bad")...)
	all := append([]string{"new", "!bad", "twice"}, odd...)
	p := playReport(t, cfg, nil, all...)
	p.wantRan(t, "new", "twice")
	if p.err == nil || !strings.Contains(p.stderr.String(), "FAILED !bad") {
		t.Errorf("an earlier failure is forgotten: %v, %s", p.err, &p.stderr)
	}
	cfg.Idempotent = true
	playReport(t, cfg, nil, all...).wantRan(t, "!bad")
	if text, _ := os.ReadFile(path); !bytes.Contains(text, []byte("\t'=1+1\t")) {
		t.Errorf("a spreadsheet would see a formula:\n%s", text)
	}
	playReport(t, reportConfig{Log: path}, nil, "new").wantRan(t, "new")
	playReport(t, cfg, nil, "new", "twice").wantRan(t, "twice")
}

func TestVersion1OfTheLogOpens(t *testing.T) {
	stored, err := os.ReadFile("testdata/joblog-v1.tsv")
	check.NoError(t, err)
	clean := string(stored)
	for name, text := range map[string]string{
		"clean":   clean,
		"Windows": "\ufeff" + strings.ReplaceAll(clean, "\n", "\r\n"),
		"cut":     clean + "6\ttest\te\tw1 BF011D\t2026-12-26T08:17:56Z\t1.200\t0\ttb7501def\t\to",
	} {
		t.Run(name, func(t *testing.T) {
			cfg := reportConfig{Log: filepath.Join(t.TempDir(), "log"), Resume: true}
			check.NoError(t, os.WriteFile(cfg.Log, []byte(text), 0o644))
			inputs := []string{"a", "b", `say "hi"`, "c", "d", "e"}
			p := playReport(t, cfg, nil, inputs...)
			p.wantRan(t, "d", "e")
			if !strings.Contains(p.err.Error(), "4 ok, 1 failed, 1 in doubt") {
				t.Errorf("%v, %s", p.err, &p.stderr)
			}
			playReport(t, cfg, nil, inputs...).wantRan(t)
		})
	}
}

func TestResultsOfAnotherTreeConcernOnlyTheirJobs(t *testing.T) {
	cfg := reportConfig{Log: filepath.Join(t.TempDir(), "log"), Resume: true}
	check.NoError(t, os.WriteFile(cfg.Log, []byte(strings.ReplaceAll(readFile(t, "testdata/joblog-v1.tsv"), "tb7501def", "")), 0o644))
	playReport(t, cfg, nil, "new").wantRan(t, "new")
	cfg.Idempotent = true
	playReport(t, cfg, nil, "a", "new").wantRan(t, "a")
	playReport(t, cfg, nil, "a", "a").wantRan(t, "a")
}

func TestTheLogIsNoOtherFileAndHasOneWriter(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log")
	first, err := openReport(reportConfig{Log: path})
	check.NoError(t, err)
	if _, err := openReport(reportConfig{Log: path}); err == nil {
		t.Error("two runs have one log")
	}
	check.NoError(t, errors.Join(first.Close(), os.WriteFile(path, []byte("my thesis\n"), 0o644)))
	if _, err := openReport(reportConfig{Log: path}); err == nil || !strings.Contains(err.Error(), "not a zyre job log") {
		t.Errorf("another file: %v", err)
	}
}

func TestTheBar(t *testing.T) {
	for want, s := range map[string]Status{
		"[####............] 5 of 20, 1 failed, 3 running on 2 workers, 1m1s": {Read: 20, InputDone: true, Running: 3, Workers: 2},
		"5 of at least 20, 1 failed, waiting for a worker, 1m1s":             {Read: 20},
		"5 of at least 20, 1 failed, sending files (2.0 KiB so far), 1m1s":   {Read: 20, Sending: 1, Sent: 2048},
	} {
		if got := barText(s, 5, 1, 61500*time.Millisecond); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// The logs of earlier releases have no digest of the options, and must still count without any.
func TestOnlyASetupOrAVariableChangesTheTreeOfALog(t *testing.T) {
	check.Equal(t, "the digest without options", Options{Teardown: "true"}.digest("t1"), "")
	check.Equal(t, "a setup has a digest", Options{Setup: "true"}.digest("t1") != "", true)
}
