package console

import (
	"regexp"
	"strings"
)

// CheckGlobSyntax returns a UsageError if the value of a flag is a valid glob, but was probably written for another
// tool. As a glob, it would match nothing. The expressions are compiled on demand, because few commands need them.
func CheckGlobSyntax(flag, glob string) error {
	unescaped := regexp.MustCompile(`\\[^[:alnum:].*]|\[.+?\]|\{.*\}`).ReplaceAllString(glob, "_")
	items := strings.FieldsFunc(glob, func(r rune) bool { return strings.ContainsRune(",;| \r\n\"", r) })
	for _, other := range []struct{ sign, advice string }{
		{`^:?!|^\+ `, `a pattern cannot be negated: list only what it should match; for a name that begins like this, write '\` + glob + "'"},
		{`^- `, "this is a rule of rsync: write '" + strings.TrimPrefix(glob, "- ") + "'"},
		{`^\^|\$$|\.[*+]\\\.|\(.*\|.*\)|\\d\b`, `this is a regular expression: write a glob, such as '*.log' or '*.{log,tmp}', and ^ or $ in a name as \^ or \$`},
		{`[,;|\n]|^\*\..* \*\.`, "for a list, write --" + flag + " '" + strings.Join(items, "' --"+flag+" '") +
			"'; for one name, write '" + regexp.MustCompile(`[,;| ]`).ReplaceAllString(glob, `\$0`) + "'"},
		{`\\[[:alnum:]]|^\.\\|\w\\\*`, "a backslash does not separate directories: write '" + strings.ReplaceAll(glob, `\`, "/") + "'"},
		{`^['"].*['"]$|^\s|\s$`, "it is inside quotes or whitespace: write '" + strings.Trim(glob, "'\" \t\r") + "'"},
	} {
		if regexp.MustCompile(other.sign).MatchString(unescaped) {
			return Usagef("--%s '%s': %s", flag, Escape(glob), Escape(other.advice))
		}
	}
	return nil
}
