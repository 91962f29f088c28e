package junit

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
)

// contentOf returns the children that an element may have, separated by spaces, and whether it may have
// text. It must agree with the types that the elements are read into.
func contentOf(element string) (children string, hasText bool) {
	switch element {
	case "":
		return "testsuites testsuite", true
	case "testsuites", "testsuite":
		return "testsuite testcase properties failure error system-out system-err", false
	case "testcase":
		return "properties skipped failure error rerunFailure rerunError flakyFailure flakyError system-out system-err", false
	case "rerunFailure", "rerunError", "flakyFailure", "flakyError":
		return "stackTrace system-out system-err", true
	case "properties":
		return "property", false
	}
	return "", true
}

// scan reads a document without storing it, because a few bytes of XML can decode to a large struct. It
// checks the limits and that there is exactly one root element, and warns about what will be left out.
func (r *reader) scan(text string) error {
	d := newDecoder(text)
	open := []string{""} // the names of the enclosing elements; unknownElement for those that are left out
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
		parent := open[len(open)-1]
		switch token := token.(type) {
		case xml.StartElement:
			if parent == "" {
				roots++
			}
			open = append(open, r.scanElement(token, parent))
		case xml.EndElement:
			open = open[:len(open)-1]
		case xml.CharData:
			if _, hasText := contentOf(parent); !hasText && len(bytes.TrimSpace(token)) > 0 {
				r.warn("text directly inside <%s> is left out", parent)
			}
		}
		if r.elements > maxElements || r.attributes > maxAllAttributes {
			return errTooLarge
		}
		if len(open)-1 > maxDepth {
			return errTooDeep
		}
	}
	if roots != 1 {
		return errNotJUnit
	}
	return nil
}

// unknownElement is not a valid name in XML.
const unknownElement = "?"

// scanElement counts an element, and returns its name or unknownElement.
func (r *reader) scanElement(element xml.StartElement, parent string) string {
	r.elements++
	r.attributes += len(element.Attr)
	if r.decimalMark == "" {
		r.decimalMark = decimalMark(Attributes(element.Attr).get("time"))
	}
	children, _ := contentOf(parent)
	for child := range strings.FieldsSeq(children) {
		if child == element.Name.Local {
			return child
		}
	}
	if parent != unknownElement && parent != "" {
		r.warn("the unknown element <%s> inside <%s> is left out", element.Name.Local, parent)
	}
	return unknownElement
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

// applyStatus adds the element for an outcome that only an attribute states, as in CTest's and
// GoogleTest's disabled tests. CI servers would show such a test as passed.
func applyStatus(c *Case) {
	if len(c.Skipped)+len(c.Failures)+len(c.Errors) > 0 {
		return
	}
	for _, attribute := range []string{"status", "result"} {
		status := c.Other.get(attribute)
		switch strings.ToLower(status) {
		case "disabled", "notrun", "suppressed", "skipped", "skip", "ignored", "pending", "untested":
			c.Skipped = []Problem{{Message: status}}
		case "fail", "failed", "failure":
			c.Failures = []Problem{{Message: status}}
		case "error":
			c.Errors = []Problem{{Message: status}}
		default:
			continue
		}
		return
	}
}

// checkTotals warns if the totals that a suite declares are worse than its test cases show.
func (r *reader) checkTotals(nested *nestedSuite, suite *Suite) {
	declared := func(count string) int {
		n, _ := strconv.Atoi(count)
		return n
	}
	if len(nested.Suites) > 0 { // Runners disagree on whether nested tests count.
		return
	}
	name := cmp.Or(suite.Name, "testsuite")
	failures := declared(nested.Failures)
	hasProblem := func(c Case) bool { return len(c.Failures)+len(c.Errors) > 0 || c.hasReruns() }
	if failures+declared(nested.Errors) > 0 && !slices.ContainsFunc(suite.Cases, hasProblem) {
		r.warn(`suite "%s" counts failed tests, but lists none`, name)
	}
	tests := declared(nested.Tests)
	uncounted := suite.Passed() - max(tests-failures-declared(nested.Skipped)-declared(nested.Disabled), 0)
	if nested.Tests != "" && suite.Tests > tests && uncounted > 0 {
		r.warn(`suite "%s" does not count %d of the tests that it lists as passed; jest-junit writes test.todo that way`, name, uncounted)
	}
}
