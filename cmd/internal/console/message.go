package console

import (
	"context"
	"errors"
	"regexp"
	"strings"

	"github.com/zyremesh/go-zyre/service"
)

var (
	// packageNames matches the package prefixes of errors, which mean nothing to users.
	packageNames = regexp.MustCompile(`(^|: |; )(?:(?:zyre|zre|curve|beacon|link|gossip|swim|filemq|dirstore|content|pieces|zrelog|collector|history|remote|actor|netlab): )+`)
	// configField matches a field of zyre.Config.
	configField = regexp.MustCompile(`\bConfig\.([A-Z][A-Za-z.]*[A-Za-z])`)
)

// Message formats err for users: it replaces Config fields with flags and removes package prefixes.
// Text from another node is left unchanged.
func Message(err error) string {
	ours, theirs := err.Error(), ""
	if failure, ok := errors.AsType[*service.Failure](err); ok {
		if i := strings.Index(ours, failure.Error()); i >= 0 {
			theirs = ours[i:]
			ours = ours[:i]
		}
	}
	ours = strings.ReplaceAll(ours, context.Canceled.Error(), "interrupted")
	ours = strings.ReplaceAll(ours, context.DeadlineExceeded.Error(), "timed out")
	text := configField.ReplaceAllStringFunc(ours, func(field string) string {
		if flag := flagOf[strings.TrimPrefix(field, "Config.")]; flag != "" {
			return "--" + flag
		}
		return field
	})
	return WithoutPackages(text) + theirs
}

// WithoutPackages removes package prefixes from an error message.
func WithoutPackages(text string) string { return packageNames.ReplaceAllString(text, "$1") }
