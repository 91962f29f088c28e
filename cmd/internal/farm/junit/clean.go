package junit

import (
	"encoding/xml"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

const (
	// MaxText limits each output in a report, because CI servers reject large files.
	MaxText = 512 << 10
	// maxLabel limits a name, a message or a property.
	maxLabel = 16 << 10
	// maxSuiteName is lower, because every nested suite repeats the names of its parents.
	maxSuiteName = 256
	// minSecretInName is the length of the shortest secret that is redacted in names. NODE_ENV=test or
	// CI=true would otherwise rename tests.
	minSecretInName = 6
)

// A cleaner makes the texts of a report safe to pass on.
type cleaner struct{ secrets, secretsInNames secrets.Redactor }

func newCleaner(hidden secrets.Redactor) cleaner {
	isShort := func(value []byte) bool { return len(value) < minSecretInName }
	return cleaner{secrets: hidden, secretsInNames: slices.DeleteFunc(slices.Clone(hidden), isShort)}
}

func (c cleaner) name(s string, limit int) string { return clean(s, c.secretsInNames, limit) }
func (c cleaner) label(s string) string           { return clean(s, c.secrets, maxLabel) }
func (c cleaner) text(s string) string            { return clean(s, c.secrets, MaxText) }

// clean redacts before it truncates, so that a cut cannot expose part of a secret.
func clean(s string, hidden secrets.Redactor, limit int) string {
	s = hidden.String(s)
	s = strings.ReplaceAll(s, "\r\n", "\n") // from &#13; in reports written on Windows
	if len(s) > limit {
		first := strings.ToValidUTF8(s[:limit/2], "")
		last := strings.ToValidUTF8(s[len(s)-limit/2:], "")
		s = fmt.Sprintf("%s[%d bytes are left out]%s", first, len(s)-limit, last)
	}
	return usertext.Lines(s)
}

func (r *reader) cleanCase(test *Case) {
	test.XMLName = xml.Name{}
	for _, name := range []*string{&test.Name, &test.Class, &test.File, &test.Line} {
		*name = r.name(*name, maxLabel)
	}
	test.Seconds = r.seconds(test.Seconds)
	test.Other = r.cleanAttributes(test.Other)
	for _, problems := range [][]Problem{test.Failures, test.Errors, test.Skipped} {
		for i, p := range problems {
			problems[i] = Problem{Message: r.label(p.Message), Type: r.name(p.Type, maxLabel), Other: r.cleanAttributes(p.Other), Text: r.text(p.Text)}
		}
	}
	for _, reruns := range [][]Rerun{test.RerunFailures, test.FlakyFailures, test.RerunErrors, test.FlakyErrors} {
		for i := range reruns {
			r.cleanRerun(&reruns[i])
		}
	}
	r.cleanCommon(test.Properties, test.Stdout, test.Stderr)
}

func (r *reader) cleanRerun(rerun *Rerun) {
	rerun.Message = r.label(rerun.Message)
	rerun.Type = r.name(rerun.Type, maxLabel)
	rerun.Seconds = r.seconds(rerun.Seconds)
	rerun.Other = r.cleanAttributes(rerun.Other)
	// The text ends with the indentation of the child elements.
	rerun.Text = strings.TrimRight(r.text(rerun.Text), " \t\n")
	r.cleanCommon(nil, rerun.Traces, rerun.Stdout, rerun.Stderr)
}

// cleanCommon cleans the elements that suites, tests and reruns have.
func (c cleaner) cleanCommon(properties *Properties, streams ...[]Text) {
	if properties != nil {
		for i, p := range properties.List {
			properties.List[i] = Property{Name: c.name(p.Name, maxLabel), Value: c.label(p.Value), Other: c.cleanAttributes(p.Other), Text: c.text(p.Text)}
		}
	}
	for _, outputs := range streams {
		for i := range outputs {
			outputs[i].Text = c.text(outputs[i].Text)
		}
	}
}

// cleanAttributes also drops the attributes that would make the merged report invalid: duplicates, and
// those of namespaces, such as the location of a schema.
func (c cleaner) cleanAttributes(all Attributes) (kept Attributes) {
	for _, attribute := range all {
		name := attribute.Name.Local
		hasNamespace := attribute.Name.Space != "" || name == "xmlns" || strings.Contains(name, ":")
		isDuplicate := slices.ContainsFunc(kept, func(other xml.Attr) bool { return other.Name == attribute.Name })
		if !hasNamespace && !isDuplicate && isName(name) && c.name(name, maxLabel) == name {
			kept = append(kept, xml.Attr{Name: attribute.Name, Value: c.label(attribute.Value)})
		}
	}
	return kept
}

// isName reports whether a name is valid without its prefix. The decoder reads e:1 as 1 after xmlns:e="".
func isName(name string) bool {
	if name != "" && name[0] >= 'a' && name[0] <= 'z' { // The rest is known to be valid, and a decoder is expensive.
		return true
	}
	_, err := newDecoder("<" + name + ">").RawToken()
	return err == nil
}
