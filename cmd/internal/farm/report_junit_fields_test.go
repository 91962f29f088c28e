package farm

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/junit"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
)

// An anyElement is XML that is read without any knowledge of JUnit, and so independently of package junit.
type anyElement struct {
	XMLName    xml.Name
	Attributes []xml.Attr   `xml:",any,attr"`
	Text       string       `xml:",chardata"`
	Children   []anyElement `xml:",any"`
}

// addFields stores each element, attribute and text under its path, such as /testsuite[1]/testcase[2]@name.
func (e anyElement) addFields(fields map[string]string, path string) {
	fields[path] = "present"
	if text := strings.TrimSpace(e.Text); text != "" {
		fields[path+"#text"] = text
	}
	for _, a := range e.Attributes {
		if a.Name.Space == "" && a.Value != "" {
			fields[path+"@"+a.Name.Local] = a.Value
		}
	}
	seen := map[string]int{}
	for _, child := range e.Children {
		name := child.XMLName.Local
		seen[name]++
		child.addFields(fields, fmt.Sprintf("%s/%s[%d]", path, name, seen[name]))
	}
}

// fieldsOf returns the fields of all suites in a report.
func fieldsOf(t *testing.T, text string) map[string]string {
	t.Helper()
	var top anyElement
	check.NoError(t, xml.Unmarshal([]byte(text), &top))
	suites := anyElement{Children: top.Children}
	if top.XMLName.Local == "testsuite" {
		suites.Children = []anyElement{top}
	}
	fields := map[string]string{}
	suites.addFields(fields, "")
	return fields
}

// attemptWith returns an attempt that exited with code, and wrote the report at path.
func attemptWith(t *testing.T, code int, path string) *Result {
	t.Helper()
	tests, err := junit.Read([]string{path}, nil, nil)
	check.NoError(t, err)
	result := &Result{Job: &Job{Number: 1, Input: "in"}, Verdict: Failed, Exit: code, Tests: tests, Took: time.Second, Worker: zyre.Peer{ID: zyre.ID{0xab}, Name: "w"}}
	if code == 0 {
		result.Verdict = OK
	}
	return result
}

// mergeResult returns the file of --junit, and the summary.
func mergeResult(t *testing.T, result *Result) (merged, summary string) {
	t.Helper()
	var stderr strings.Builder
	patterns, err := tree.ParsePatterns([]string{"*.xml"})
	check.NoError(t, err)
	cfg := reportConfig{JUnit: filepath.Join(t.TempDir(), "merged.xml"), Reports: patterns, Stderr: &stderr}
	r, err := openReport(cfg)
	check.NoError(t, err)
	defer r.Close()
	check.NoError(t, r.Begin(console.NewPrinter(io.Discard, false), ""))
	check.NoError(t, r.Finished(result))
	if err := r.End(nil); (err == nil) != (result.Verdict == OK) {
		t.Fatalf("the verdict is %s, and the error %v", result.Verdict, err)
	}
	return readFile(t, cfg.JUnit), stderr.String()
}

func TestEveryFieldOfARealReportIsMerged(t *testing.T) {
	// The totals are counted again, because some runners count attempts.
	total := regexp.MustCompile(`^/testsuite\[\d+\]@(tests|failures|errors|skipped|disabled)$`)
	suiteProperty := regexp.MustCompile(`^/testsuite\[\d+\]/properties`)
	for runner, want := range map[string]struct {
		totals, warning string
		added           int // elements and attributes, apart from the totals and properties of suites
	}{
		"ctest":      {totals: "10 tests: 2 passed, 3 failed, 5 skipped", added: 2}, // <skipped message>
		"googletest": {totals: "11 tests: 3 passed, 4 failed, 4 skipped", added: 4}, // the same, twice
		"nextest":    {totals: "5 tests: 2 passed, 3 failed, 0 skipped", added: 1},  // the duration of the suite
		"surefire":   {totals: "9 tests: 3 passed, 4 failed, 2 skipped"},
		"pytest":     {totals: "9 tests: 3 passed, 3 failed, 3 skipped"},
		"jest":       {totals: "12 tests: 4 passed, 7 failed, 1 skipped", warning: `jest.xml: suite "cart" does not count 1 of the tests`},
	} {
		t.Run(runner, func(t *testing.T) {
			path := "junit/testdata/" + runner + ".xml"
			text, summary := mergeResult(t, attemptWith(t, 1, path))
			merged := fieldsOf(t, text)
			for field, value := range fieldsOf(t, readFile(t, path)) {
				if merged[field] != value && !total.MatchString(field) {
					t.Errorf("%s is %q, want %q", field, merged[field], value)
				}
				delete(merged, field)
			}
			var added []string
			for field := range merged {
				if !total.MatchString(field) && !suiteProperty.MatchString(field) {
					added = append(added, field)
				}
			}
			if len(added) != want.added {
				t.Errorf("added %q, want %d fields", added, want.added)
			}
			if !strings.Contains(summary, want.totals) {
				t.Errorf("want %q in\n%s", want.totals, summary)
			}
			if strings.Contains(summary, cmp.Or(want.warning, "--junit-from")) != (want.warning != "") {
				t.Errorf("want the warning %q in\n%s", want.warning, summary)
			}
		})
	}
}

func TestEveryFailedAttemptOfARetriedJobIsMerged(t *testing.T) {
	attempt := func(code int, cases string) *Result {
		path := filepath.Join(t.TempDir(), "r.xml")
		hosttest.WriteFile(t, path, `<testsuite name="s">`+cases+`</testsuite>`)
		return attemptWith(t, code, path)
	}
	first := attempt(1, `<testcase name="twin"/>
		<testcase name="twin" time="2.5"><failure message="one">1</failure><failure message="two">2</failure><system-out>out</system-out></testcase>
		<testcase name="errs"><error message="e"/><rerunError message="again"/></testcase>
		<testcase name="flaky"><flakyFailure message="f" time="3">text</flakyFailure></testcase>
		<testcase name="gone" classname="c"><failure message="g">only here</failure></testcase>`)
	first.Tests = first.Tests.OnlyFailed()
	killed := attempt(137, `<testcase name="twin"><failure message="k"/></testcase>`)
	killed.Reason = "killed"
	result := attempt(0, `<testcase name="twin"/><testcase name="twin"/><testcase name="errs"/><testcase name="flaky"/>`)
	result.Retried = []*Result{first, killed}
	text, _ := mergeResult(t, result)
	merged := fieldsOf(t, text)
	const job, test = "/testsuite[1]/testcase[1]", "/testsuite[2]/testcase"
	on := onWorker(first)
	for field, want := range map[string]string{
		test + "[1]/flakyFailure[1]@message":            on + "k",
		test + "[1]/flakyFailure[2]":                    "",
		test + "[2]/flakyFailure[1]@message":            on + "one",
		test + "[2]/flakyFailure[1]@time":               "2.5",
		test + "[2]/flakyFailure[1]/stackTrace[1]#text": "1\ntwo\n2",
		test + "[2]/flakyFailure[1]/system-out[1]#text": "out",
		test + "[3]/flakyError[1]@message":              on + "e",
		test + "[3]/flakyError[2]@message":              on + "again",
		test + "[4]/flakyFailure[1]@time":               "3",
		test + "[4]/flakyFailure[1]#text":               "text",
		job + "/flakyFailure[2]@message":                on + "killed",
		job + "/flakyFailure[2]@time":                   "1.000",
		job + "/flakyFailure[3]@message":                on + "c gone: g",
		job + "/flakyFailure[3]/stackTrace[1]#text":     "only here",
	} {
		if merged[field] != want {
			t.Errorf("%s is %q, want %q", field, merged[field], want)
		}
	}
}

func TestALongTestNameIsNotRepeatedForEveryRerun(t *testing.T) {
	path := filepath.Join(t.TempDir(), "r.xml")
	report := `<testsuite><testcase name="` + strings.Repeat("n", 16<<10) + `">` + strings.Repeat("<flakyError/>", 500) + `</testcase></testsuite>`
	hosttest.WriteFile(t, path, report)
	result := attemptWith(t, 0, "junit/testdata/pytest.xml")
	result.Retried = []*Result{attemptWith(t, 1, path)}
	merged, _ := mergeResult(t, result)
	if reruns := strings.Count(merged, "<flakyError "); reruns != 500 || len(merged) > 20*len(report) {
		t.Errorf("a report of %d bytes became %d bytes with %d reruns", len(report), len(merged), reruns)
	}
}
