package junit

import (
	"encoding/xml"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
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
	if len(s) > limit {
		first := strings.ToValidUTF8(s[:limit/2], "")
		last := strings.ToValidUTF8(s[len(s)-limit/2:], "")
		s = fmt.Sprintf("%s[%d bytes are left out]%s", first, len(s)-limit, last)
	}
	return usertext.Lines(s)
}

func (c cleaner) cleanCase(test *Case) {
	test.XMLName = xml.Name{}
	for _, name := range []*string{&test.Name, &test.Class, &test.File, &test.Line} {
		*name = c.name(*name, maxLabel)
	}
	test.Seconds = cleanSeconds(test.Seconds)
	for _, problems := range [][]Problem{test.Failures, test.Errors, test.Skipped} {
		for i, p := range problems {
			problems[i] = Problem{Message: c.label(p.Message), Type: c.name(p.Type, maxLabel), Text: c.text(p.Text)}
		}
	}
	for _, reruns := range [][]Rerun{test.Reruns, test.Flaky} {
		for i, r := range reruns {
			reruns[i] = Rerun{Message: c.label(r.Message), Type: c.name(r.Type, maxLabel), Output: Text{Text: c.text(r.Output.Text)}}
		}
	}
	c.cleanCommon(test.Properties, test.Stdout, test.Stderr)
}

// cleanCommon cleans the elements that both suites and tests have.
func (c cleaner) cleanCommon(properties *Properties, streams ...[]Text) {
	if properties != nil {
		for i, p := range properties.List {
			properties.List[i] = Property{Name: c.name(p.Name, maxLabel), Value: c.label(p.Value)}
		}
	}
	for _, outputs := range streams {
		for i := range outputs {
			outputs[i].Text = c.text(outputs[i].Text)
		}
	}
}

var validSeconds = regexp.MustCompile(`^[0-9]{1,9}(\.[0-9]{1,20})?$`)

// cleanSeconds drops a duration that a CI server could not parse.
func cleanSeconds(s string) string {
	if validSeconds.MatchString(s) {
		return s
	}
	return ""
}
