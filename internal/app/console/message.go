package console

import (
	"context"
	"errors"
	"regexp"
	"strings"

	"github.com/zyremesh/go-zyre/service"
)

var (
	// packageNames matches what errors say to programmers: the packages that they come from.
	packageNames = regexp.MustCompile(`(^|: |; )(?:(?:zyre|zre|curve|beacon|link|gossip|swim|filemq|dirstore|content|pieces|zrelog|collector|history|remote|actor|netlab): )+`)
	// configField matches a field of zyre.Config.
	configField = regexp.MustCompile(`\bConfig\.([A-Z][A-Za-z.]*[A-Za-z])`)
)

// Message returns the text of err for users: with flags, not fields, and without the
// names of packages. The text of another node stays as it is.
func Message(err error) string {
	ours, theirs := err.Error(), ""
	if failure := (*service.Failure)(nil); errors.As(err, &failure) {
		if i := strings.Index(ours, failure.Error()); i >= 0 {
			ours, theirs = ours[:i], ours[i:]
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

// WithoutPackages returns the text of an error without the names of packages.
func WithoutPackages(text string) string { return packageNames.ReplaceAllString(text, "$1") }
