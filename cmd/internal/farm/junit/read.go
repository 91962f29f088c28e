package junit

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

const (
	// maxBytes and maxElements limit all reports of one job together.
	maxBytes    = 32 << 20
	maxElements = 300_000
	// maxDepth limits the nesting of elements.
	maxDepth = 64
	// maxAttributes limits the attributes of one element.
	maxAttributes = 100
	// maxKeptFailures limits the result of OnlyFailed.
	maxKeptFailures = 1000
)

var (
	errTooLarge = fmt.Errorf("the job's reports exceed %d MiB or %d elements: split the job, or capture less output", maxBytes>>20, maxElements)
	errTooDeep  = fmt.Errorf("its elements are nested more than %d deep", maxDepth)
	errTooWide  = fmt.Errorf("an element has more than %d attributes", maxAttributes)
	errNotJUnit = errors.New("it is not a JUnit report, which has one <testsuites> or <testsuite> element at the top")
)

// A Report contains the tests of one job.
type Report struct {
	Suites []Suite
	Totals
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

// OnlyFailed returns a report with only the failed tests, and without their captured output.
func (r *Report) OnlyFailed() *Report {
	failed := new(Report)
	for suite, c := range r.Cases() {
		if p := c.Problem(); p != nil && len(failed.Suites) < maxKeptFailures {
			kept := Case{Name: c.Name, Class: c.Class, Failures: []Problem{*p}}
			failed.Suites = append(failed.Suites, Suite{Name: suite.Name, Cases: []Case{kept}})
		}
	}
	return failed
}

// A nestedSuite is a <testsuites> or <testsuite> element as it is read.
type nestedSuite struct {
	XMLName    xml.Name
	Name       string        `xml:"name,attr"`
	Seconds    string        `xml:"time,attr"`
	Properties *Properties   `xml:"properties"`
	Suites     []nestedSuite `xml:"testsuite"`
	Cases      []Case        `xml:"testcase"`
	Failures   []Problem     `xml:"failure"`
	Errors     []Problem     `xml:"error"`
	Stdout     []Text        `xml:"system-out"`
	Stderr     []Text        `xml:"system-err"`
}

// A reader holds what one job has used of the limits.
type reader struct {
	cleaner
	report   Report
	bytes    int64
	elements int
}

// Read combines the files of one job, which are untrusted. It redacts secrets, escapes control
// characters, and truncates long texts. It returns nil if there are no files. After an error, the
// report still contains the tests of the other files.
func Read(paths []string, hidden secrets.Redactor) (_ *Report, firstErr error) {
	if len(paths) == 0 {
		return nil, nil
	}
	r := &reader{cleaner: newCleaner(hidden)}
	for _, path := range paths {
		if err := r.readFile(path); err != nil && firstErr == nil {
			// A syntax error may quote the file.
			firstErr = errors.New(r.label(fmt.Sprintf("%s: %v", filepath.Base(path), err)))
		}
	}
	return &r.report, firstErr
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
	text := repair(raw)
	if err := r.checkLimits(text); err != nil {
		return err
	}
	var top nestedSuite
	if err := newDecoder(text).Decode(&top); err != nil {
		return err
	}
	switch top.XMLName.Local {
	case "testsuites":
		top.Name = ""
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

// checkLimits reads a document without storing it, because a few bytes of XML can decode to a large
// struct. It also checks that there is exactly one root element.
func (r *reader) checkLimits(text string) error {
	d := newDecoder(text)
	depth := 0
	roots := 0
	for {
		if hasTooManyAttributes(text[d.InputOffset():]) {
			return errTooWide
		}
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		switch token.(type) {
		case xml.StartElement:
			if depth == 0 {
				roots++
			}
			depth++
			r.elements++
		case xml.EndElement:
			depth--
		}
		if r.elements > maxElements {
			return errTooLarge
		}
		if depth > maxDepth {
			return errTooDeep
		}
	}
	if roots != 1 {
		return errNotJUnit
	}
	return nil
}

// hasTooManyAttributes examines a start tag at the beginning of text. The decoder would allocate all its
// attributes before it returned any.
func hasTooManyAttributes(text string) bool {
	if !strings.HasPrefix(text, "<") || strings.HasPrefix(text, "<!") {
		return false
	}
	for range maxAttributes + 1 {
		at := strings.IndexAny(text, `>"'`)
		if at < 0 || text[at] == '>' {
			return false
		}
		_, text, _ = strings.Cut(text[at+1:], text[at:at+1])
	}
	return true
}

// flatten adds a suite and those inside it to the report, because many CI servers ignore nested ones.
// The totals in the file are not trusted.
func (r *reader) flatten(nested *nestedSuite, parent string) {
	name := cmp.Or(nested.Name, parent)
	if parent != "" && nested.Name != "" {
		name = parent + " / " + nested.Name
	}
	name = r.name(name, maxSuiteName)
	if len(nested.Failures)+len(nested.Errors) > 0 { // CI servers look for problems only in test cases.
		nested.Cases = append(nested.Cases, Case{Name: cmp.Or(name, "testsuite"), Failures: nested.Failures, Errors: nested.Errors})
	}
	if len(nested.Cases) > 0 {
		suite := Suite{
			Name: name, Seconds: cleanSeconds(nested.Seconds), Properties: nested.Properties,
			Cases: nested.Cases, Stdout: nested.Stdout, Stderr: nested.Stderr,
		}
		r.cleanCommon(suite.Properties, suite.Stdout, suite.Stderr)
		for i := range suite.Cases {
			r.cleanCase(&suite.Cases[i])
			suite.Count(&suite.Cases[i])
		}
		r.report.Suites = append(r.report.Suites, suite)
		r.report.Add(suite.Totals)
	}
	for i := range nested.Suites {
		r.flatten(&nested.Suites[i], name)
	}
}

var (
	latin1Declaration = regexp.MustCompile(`(?i)^<\?xml[^>]*encoding=["'](iso-8859-1|latin-?1|windows-1252)["']`)
	// controlReference matches the references to characters below U+0020, except tab, LF and CR.
	controlReference = regexp.MustCompile(`&#(0*([0-8]|1[124-9]|2[0-9]|3[01])|x0*([0-8bBcCeEfF]|1[0-9a-fA-F]));`)
)

// repair converts a file to UTF-8, and escapes the characters that XML forbids. Some runners copy the
// color codes of a test's output into their report.
func repair(raw []byte) string {
	raw, _, _ = transform.Bytes(unicode.BOMOverride(transform.Nop), raw) // It replaces what is invalid.
	if !utf8.Valid(raw) && latin1Declaration.Match(raw) {
		var converted []byte
		for _, b := range raw {
			converted = utf8.AppendRune(converted, rune(b))
		}
		raw = converted
	}
	raw = bytes.ReplaceAll(raw, []byte("\r\n"), []byte("\n"))
	raw = bytes.ReplaceAll(raw, []byte("\r"), []byte("\n"))
	raw = controlReference.ReplaceAllLiteral(raw, []byte(string(utf8.RuneError)))
	return usertext.Lines(string(raw))
}
