package junit

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
)

const (
	// maxBytes, maxElements and maxAllAttributes limit all reports of one job together.
	maxBytes         = 32 << 20
	maxElements      = 300_000
	maxAllAttributes = 10 * maxElements
	// maxDepth limits the nesting of elements.
	maxDepth = 64
	// maxAttributes limits the attributes of one element.
	maxAttributes = 100
	// maxWarnings limits the warnings about one file, and maxWarning the length of each.
	maxWarnings = 5
	maxWarning  = 500
)

var (
	errTooLarge = fmt.Errorf("the job's reports exceed %d MiB, %d elements or %d attributes: split the job, or capture less output",
		maxBytes>>20, maxElements, maxAllAttributes)
	errTooDeep  = fmt.Errorf("its elements are nested more than %d deep", maxDepth)
	errTooWide  = fmt.Errorf("an element has more than %d attributes", maxAttributes)
	errNotJUnit = errors.New("it is not a JUnit report, which has one <testsuites> or <testsuite> element at the top")
)

// A Report contains the tests of one job.
type Report struct {
	Suites []Suite
	Totals
	Warnings []string // what could not be read; each begins with the name of its file
}

// Cases returns all tests with their suites. A nil Report has none.
func (r *Report) Cases() iter.Seq2[*Suite, *Case] {
	return func(yield func(*Suite, *Case) bool) {
		for s := 0; r != nil && s < len(r.Suites); s++ {
			suite := &r.Suites[s]
			for c := range suite.Cases {
				if !yield(suite, &suite.Cases[c]) {
					return
				}
			}
		}
	}
}

// A nestedSuite is a <testsuites> or <testsuite> element as it is read.
type nestedSuite struct {
	XMLName     xml.Name
	Name        string        `xml:"name,attr"`
	Seconds     string        `xml:"time,attr"`
	Tests       string        `xml:"tests,attr"`
	Failures    string        `xml:"failures,attr"`
	Errors      string        `xml:"errors,attr"`
	Skipped     string        `xml:"skipped,attr"`
	Disabled    string        `xml:"disabled,attr"`
	Other       Attributes    `xml:",any,attr"`
	Properties  *Properties   `xml:"properties"`
	Suites      []nestedSuite `xml:"testsuite"`
	Cases       []Case        `xml:"testcase"`
	OwnFailures []Problem     `xml:"failure"`
	OwnErrors   []Problem     `xml:"error"`
	Stdout      []Text        `xml:"system-out"`
	Stderr      []Text        `xml:"system-err"`
}

// A reader holds what one job has used of the limits.
type reader struct {
	cleaner
	charsets   Charsets
	report     Report
	bytes      int64
	elements   int
	attributes int

	// The state of the current file.
	warnings    []string
	decimalMark string // the first decimal separator in a duration
}

// Read combines the files of one job, which are untrusted. It redacts secrets, escapes control
// characters, and truncates long texts. charsets may be nil. Read returns nil if there are no files.
// After an error, the report still contains the tests of the other files, and further errors are warnings.
func Read(paths []string, hidden secrets.Redactor, charsets Charsets) (_ *Report, firstErr error) {
	if len(paths) == 0 {
		return nil, nil
	}
	r := &reader{cleaner: newCleaner(hidden), charsets: charsets}
	for _, path := range paths {
		r.warnings = nil
		r.decimalMark = ""
		name := filepath.Base(path)
		if err := r.readFile(path); err != nil && firstErr == nil {
			// A syntax error may quote the file.
			firstErr = errors.New(r.label(fmt.Sprintf("%s: %v", name, err)))
		} else if err != nil {
			r.warnings = []string{err.Error()}
		}
		for _, warning := range r.warnings {
			r.report.Warnings = append(r.report.Warnings, clean(name+": "+warning, r.secrets, maxWarning))
		}
	}
	r.report.numberDuplicates()
	return &r.report, firstErr
}

// warn records something in the current file that is not read as it was written.
func (r *reader) warn(format string, args ...any) {
	if len(r.warnings) > maxWarnings {
		return
	}
	text := fmt.Sprintf(format, args...)
	if slices.Contains(r.warnings, text) {
		return
	}
	if len(r.warnings) == maxWarnings {
		text = "further warnings about this file are left out"
	}
	r.warnings = append(r.warnings, text)
}

func (r *reader) readFile(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if info.Size() == 0 {
		return errors.New("the file is empty")
	}
	if r.bytes+info.Size() > maxBytes {
		return errTooLarge
	}
	r.bytes += info.Size()
	raw, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	text := r.repair(raw)
	if err := r.scan(text); err != nil {
		return err
	}
	var top nestedSuite
	if err := newDecoder(text).Decode(&top); err != nil {
		return err
	}
	switch top.XMLName.Local {
	case "testsuites":
		top.Name = ""
		if len(top.Suites) == 1 && len(top.Cases) == 0 { // nextest writes a duration only at the top.
			top.Suites[0].Seconds = cmp.Or(top.Suites[0].Seconds, top.Seconds)
		}
	case "testsuite":
	default:
		return errNotJUnit
	}
	r.flatten(&top, "")
	return nil
}

// newDecoder returns a decoder for the result of repair. It loads no DTD, and rejects custom entities.
func newDecoder(text string) *xml.Decoder {
	d := xml.NewDecoder(strings.NewReader(text))
	d.CharsetReader = func(_ string, converted io.Reader) (io.Reader, error) { return converted, nil }
	return d
}

// flatten adds a suite and those inside it to the report, because many CI servers ignore nested ones.
// The totals in the file are not trusted.
func (r *reader) flatten(nested *nestedSuite, parent string) {
	name := cmp.Or(nested.Name, parent)
	if parent != "" && nested.Name != "" {
		name = parent + " / " + nested.Name
	}
	name = r.name(name, maxSuiteName)
	if len(nested.OwnFailures)+len(nested.OwnErrors) > 0 { // CI servers look for problems only in test cases.
		nested.Cases = append(nested.Cases, Case{Name: cmp.Or(name, "testsuite"), Failures: nested.OwnFailures, Errors: nested.OwnErrors})
	}
	suite := Suite{
		Name: name, Seconds: r.seconds(nested.Seconds), Other: r.cleanAttributes(nested.Other),
		Properties: nested.Properties, Cases: nested.Cases, Stdout: nested.Stdout, Stderr: nested.Stderr,
	}
	r.cleanCommon(suite.Properties, suite.Stdout, suite.Stderr)
	for i := range suite.Cases {
		applyStatus(&suite.Cases[i])
		r.cleanCase(&suite.Cases[i])
		suite.Count(&suite.Cases[i])
	}
	r.checkTotals(nested, &suite)
	hasContent := suite.Properties != nil || len(suite.Cases)+len(suite.Stdout)+len(suite.Stderr) > 0
	hasOwnDuration := nested.XMLName.Local == "testsuite" && strings.Trim(suite.Seconds, "0.") != ""
	if hasContent || hasOwnDuration {
		r.report.Suites = append(r.report.Suites, suite)
		r.report.Add(suite.Totals)
	}
	for i := range nested.Suites {
		r.flatten(&nested.Suites[i], name)
	}
}
