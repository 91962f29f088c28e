package junit

import (
	"encoding/xml"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
)

func read(t testing.TB, hidden secrets.Redactor, texts ...string) (*Report, error) {
	var paths []string
	dir := t.TempDir()
	for i, text := range texts {
		paths = append(paths, filepath.Join(dir, fmt.Sprint(i, ".xml")))
		if err := os.WriteFile(paths[i], []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return Read(paths, hidden, nil)
}

// outline lists each test with its suite, its class and the message of its problem.
func outline(r *Report) string {
	var lines []string
	for suite, c := range r.Cases() {
		line := suite.Name + "|" + c.Class + "|" + c.Name
		if p := c.Problem(); p != nil {
			line += "|" + p.Message
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

func TestNestedSuitesAreFlattenedAndCounted(t *testing.T) {
	r, err := read(t, nil, `<testsuites name="ignored" tests="99">
		<testcase name="top" time="NaN"/>
		<testsuite name="outer" failures="99"><testsuite name="inner"><testsuite>
			<testcase name="a" classname="c" time="1.5"><failure message="bad"/></testcase>
			<testcase name="todo"><skipped type="todo"/><failure message="expected"/></testcase>
			<testcase name="both"><skipped/><error message="in a fixture"/></testcase>
		</testsuite></testsuite></testsuite></testsuites>`, `<testsuite name="second"><testcase name="b"/><error message="init"/></testsuite>`)
	const want = "||top\nouter / inner|c|a|bad\nouter / inner||todo\nouter / inner||both|in a fixture\nsecond||b\nsecond||second|init"
	if err != nil || outline(r) != want || r.Totals != (Totals{Tests: 6, Failures: 1, Errors: 2, Skipped: 1}) {
		t.Fatalf("got %v, %+v\n%s", err, r.Totals, outline(r))
	}
	if top, a := r.Suites[0].Cases[0], r.Suites[1].Cases[0]; top.Seconds != "" || a.Seconds != "1.5" {
		t.Errorf("times %q and %q", top.Seconds, a.Seconds)
	}
}

func TestTheReportsOfRealRunners(t *testing.T) {
	for runner, want := range map[string]struct {
		Totals
		line string
	}{
		"gotestsum": {Totals{Tests: 7, Failures: 3, Skipped: 1}, "example.com/shop/cart|example.com/shop/cart|TestStock/coffee|Failed"},
		"node":      {Totals{Tests: 9, Failures: 4, Skipped: 2}, "stock / left|test|coffee|1 == 2"},
		"pytest":    {Totals{Tests: 9, Failures: 1, Errors: 2, Skipped: 3}, "pytest|tests.test_cart|test_tax|assert 100 == 120"},
	} {
		r, err := Read([]string{"testdata/" + runner + ".xml"}, nil, nil)
		if err != nil || r.Totals != want.Totals || !strings.Contains(outline(r), want.line) {
			t.Errorf("%s: %v, %+v\n%s", runner, err, r.Totals, outline(r))
		}
	}
}

func TestTextsAreEscapedRedactedAndLimited(t *testing.T) {
	hidden := secrets.RedactEnv([]string{"NODE_ENV=test", "TOKEN=a<b&hunter"})
	const secret = "a&lt;b&amp;hunter"
	r, err := read(t, hidden, strings.ReplaceAll(`<testsuite name="@"><properties><property name="@" value="@"/></properties>
		<testcase name="test_@" classname="@" file="@" line="@" other="@" time="@"><properties><property name="p" value="@" a="@">@</property></properties>
		<failure message="@ `+"\x1b[31m\xff"+` &#27;&#x0;&#x9b;" type="@">`+strings.Repeat("x", MaxText/2-4)+"@"+strings.Repeat("x", MaxText)+`end</failure>
		<error message="@"/><skipped message="@"/><flakyFailure message="@"><stackTrace>@</stackTrace></flakyFailure><rerunFailure type="@"/>
<flakyError a="@">@<system-out>@</system-out></flakyError><rerunError><system-err>@</system-err></rerunError>
		<system-out>@</system-out><system-err>@</system-err><script>@</script></testcase><system-out>@</system-out></testsuite>`, "@", secret))
	if err != nil {
		t.Fatal(err)
	}
	c := r.Suites[0].Cases[0]
	if f := c.Failures[0]; c.Name != "test_***" || f.Message != `*** \x1b[31m� ��\u009b` || len(f.Text) > MaxText+50 || !strings.HasSuffix(f.Text, "end") {
		t.Errorf("name %q, message %q, %d bytes", c.Name, f.Message, len(f.Text))
	}
	if text, _ := xml.Marshal(r); strings.Contains(string(text), "hunter") || strings.Contains(string(text), "a<b") {
		t.Errorf("the secret is in %.2000s", text)
	}
}

func TestBadFilesAreRejectedAndTheOthersKept(t *testing.T) {
	const good = `<testsuite><testcase name="kept"/></testsuite>`
	for want, texts := range map[string][]string{
		"is empty":           {""},
		"not a JUnit report": {"plain text", "<coverage/>", good + good},
		"syntax error": {
			`<testsuite><testcase name="cut"/>`,
			`<!DOCTYPE x [<!ENTITY e SYSTEM "0.xml">]><testsuite><testcase name="&e;"/></testsuite>`,
			`<testsuite></hunter2>`,
		},
		"attributes":       {"<testsuite><a/><testcase" + strings.Repeat(` a='>"'`, maxAttributes+1) + "/></testsuite>"},
		"nested more than": {strings.Repeat("<testsuite>", maxDepth+1)},
		"exceed":           {"<testsuite>" + strings.Repeat("<a/>", maxElements-2), strings.Repeat(" ", maxBytes-len(good)+1)},
	} {
		for _, text := range texts {
			r, err := read(t, secrets.RedactEnv([]string{"A=hunter2"}), good, text)
			message := fmt.Sprint(err)
			if !strings.HasPrefix(message, "1.xml: ") || !strings.Contains(message, want) || strings.Contains(message, "hunter2") || outline(r) != "||kept" {
				t.Errorf("%.60q: got %v and %q", text, err, outline(r))
			}
		}
	}
}

func TestWhatCannotBeReadIsAWarning(t *testing.T) {
	for text, want := range map[string]string{
		`<testsuite xmlns="urn:x" xmlns:a="urn:a" a:b="c"> <!-- c --> <testcase/></testsuite>`: "",
		`<testsuite><testcase><log><a/></log><log/></testcase></testsuite>`:                    "the unknown element <log> inside <testcase> is left out",
		`<testsuite><testcase><failure>a<b>c</b></failure></testcase></testsuite>`:             "the unknown element <b> inside <failure> is left out",
		`<testsuite><testcase>output</testcase></testsuite>`:                                   "text directly inside <testcase> is left out",
		`<testsuite name="s" errors="1"><testcase/></testsuite>`:                               `suite "s" counts failed tests, but lists none`,
	} {
		if want != "" {
			want = "0.xml: " + want
		}
		if r, err := read(t, nil, text); err != nil || strings.Join(r.Warnings, "|") != want {
			t.Errorf("%s: got %q, %v", text, r.Warnings, err)
		}
	}
	r, _ := read(t, nil, "<testsuite><a/><b/><c/><d/><e/><f/><g/></testsuite>")
	if len(r.Warnings) != maxWarnings+1 || !strings.Contains(r.Warnings[maxWarnings], "further warnings") {
		t.Errorf("many warnings: got %q", r.Warnings)
	}
	if r, err := read(t, nil, "", "<a/>"); err == nil || fmt.Sprint(r.Warnings) != "[1.xml: "+errNotJUnit.Error()+"]" {
		t.Errorf("two bad files: got %q, %v", r.Warnings, err)
	}
}

func TestAnAttributeAloneCanStateTheOutcome(t *testing.T) {
	r, err := read(t, secrets.RedactEnv([]string{"MODE=disabled"}), `<testsuite><testcase status="run" result="completed"/>
		<testcase status="disabled"/><testcase status="run" result="skipped"/><testcase status="FAILED"/><testcase result="error"/></testsuite>`)
	if err != nil || r.Totals != (Totals{Tests: 5, Failures: 1, Errors: 1, Skipped: 2}) {
		t.Errorf("got %+v, %v", r.Totals, err)
	}
}

func TestUnknownAttributesCannotMakeTheReportInvalid(t *testing.T) {
	r, err := read(t, nil, `<testsuite><testcase xmlns="urn:x" a="" a="2" b:c="3" :d="4" xmlns:e="" e:1="5" e:-f="6" name="n"/></testsuite>`)
	got, _ := xml.Marshal(r.Suites[0].Cases)
	if err != nil || string(got) != `<testcase name="n" classname="" a=""></testcase>` {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestDurationsAreReadInAnySpelling(t *testing.T) {
	for written, want := range map[string]string{
		"1,234.5": "1234.5", "1.234,5": "1234.5", "1\u202f234,5": "1234.5", "1’234.5": "1234.5", "1,234,567.5": "1234567.5",
		"0,123": "0.123", "12,5": "12.5", "1.234": "1.234", " 1.50 ": "1.50", ".5": "0.5", "10.": "10", "8.1e-05": "0.000081",
		"1.0E3": "1000", "150ms": "0.15", "": "",
		"1,234": "1.234 warned", "NaN": " warned", "-1": " warned", "1e99": " warned", "soon": " warned",
	} {
		r, err := read(t, nil, fmt.Sprintf(`<testsuite time="%s"><testcase time="%[1]s"><flakyError time="%[1]s"/></testcase></testsuite>`, written))
		if err != nil {
			t.Fatal(err)
		}
		c := r.Suites[0].Cases[0]
		for _, got := range []string{r.Suites[0].Seconds, c.Seconds, c.FlakyErrors[0].Seconds} {
			if got += strings.Repeat(" warned", len(r.Warnings)); got != want {
				t.Errorf("%q: got %q, want %q", written, got, want)
			}
		}
	}
	for other, want := range map[string]string{"0.5": "1234", "0,5": "1.234"} {
		r, _ := read(t, nil, `<testsuite time="1,234"><testcase time="`+other+`"/></testsuite>`)
		if got := r.Suites[0].Seconds; got != want || len(r.Warnings) > 0 {
			t.Errorf("1,234 next to %s: got %s, %q", other, got, r.Warnings)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add(`<testsuites><testsuite name="s"><testcase name="a"><failure>]]&gt;&#xffff;</failure></testcase></testsuite></testsuites>`)
	f.Fuzz(func(t *testing.T, text string) {
		first, _ := read(t, nil, text)
		merged, err := xml.Marshal(first.Suites)
		if err != nil {
			t.Fatal(err)
		}
		merged = []byte("<testsuites>" + string(merged) + "</testsuites>")
		second, err := read(t, nil, string(merged))
		if err != nil || xml.Unmarshal(merged, new(nestedSuite)) != nil || second.Totals != first.Totals {
			t.Errorf("%v: %+v became %+v in %s", err, first.Totals, second.Totals, merged)
		}
	})
}
