package logsearch

import "strings"

var (
	quotation = pattern(quoted + `|“[^”]*”`)
	negation  = pattern(`(^|\s)([-!][\pL"/]|NOT\s)|!=`)
	wildcard  = pattern(`\*\.?[\pL\pN]|\.\*`)
	operator  = pattern(`\s(OR|AND|&&|\|\|)\s|[\pL\pN]\|[\pL\pN]`)
)

// Hint explains what a search means if text or one of not looks like another tool's syntax, and otherwise returns "".
// exclusion is what the user interface calls not.
func Hint(text string, not []string, exclusion string) string {
	for _, search := range append([]string{text}, not...) {
		search = quotation().ReplaceAllString(strings.TrimSpace(search), `""`)
		switch {
		case negation().MatchString(search):
			return "A search cannot be negated with -, ! or NOT. To leave out lines, put just their words in " + exclusion + "."
		case wildcard().MatchString(search):
			return "* is a wildcard only at the end of a word, as in conn*. Elsewhere it is ignored."
		case operator().MatchString(search):
			return "OR, AND and | are not operators: a line must contain every word. Search for each alternative separately."
		}
	}
	return ""
}
