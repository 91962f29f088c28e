package bridgecmd

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// These match the errors of the server's parser, which quote the file. Any of them may contain part
// of an unquoted password, parsed as a value, a field or a variable.
var (
	inInclude   = regexp.MustCompile(`(?s)^error parsing include file '([^']*)', (.*)`)
	badSyntax   = regexp.MustCompile(`(?s)^Parse error on line (\d+): '(.*)'$`)
	badVariable = regexp.MustCompile(`(?s)^variable reference for '.*?' on line (\d+) (can not be found|could not be parsed)`)
	badEnd      = regexp.MustCompile(`^config is invalid \(.*:(\d+):\d+\)$`)
	badField    = regexp.MustCompile(`: unknown field "(\w+)"$`)
	badSetting  = regexp.MustCompile(`(?s)^(.*?):(\d+):\d+: (.*)`)

	quoted = regexp.MustCompile(`(?s)(^|[^A-Za-z])["'](?:.*["']|.*)`)
	values = regexp.MustCompile(`(?s)[,:]? ?(?:\bbut got\b|\bgot\b|\bold=|map\[|&?\{|\[|wrong type: ).*`)
)

// withoutValues removes quoted configuration values, which may be passwords, from an error of the
// server.
func withoutValues(text string) string {
	return strings.TrimSpace(quoted.ReplaceAllString(values.ReplaceAllString(text, ""), "$1..."))
}

// explain returns an error with the location and cause of each problem in a configuration file.
func (t *configText) explain(path string, problems []error) error {
	var lines []string
	for _, problem := range problems {
		place, line, reason := locate(path, problem.Error())
		number, err := strconv.Atoi(line)
		switch {
		case err != nil:
		case t.altered:
			place = t.places[min(max(number, 1), len(t.places))-1]
		default:
			place += ":" + line
		}
		if m := badField.FindStringSubmatch(problem.Error()); m != nil && t.beginsWith(place, m[1]) {
			reason = fmt.Sprintf("unknown field %q", m[1])
		}
		lines = append(lines, place+": "+reason)
	}
	slices.Sort(lines)
	return errors.New(strings.Join(slices.Compact(lines), "; "))
}

// beginsWith reports whether the line at place starts with word, in which case word is not part of
// a password.
func (t *configText) beginsWith(place, word string) bool {
	i := slices.Index(t.places, place)
	return i >= 0 && strings.HasPrefix(strings.TrimSpace(t.lines[i]), word)
}

// locate splits a parser error into its location and reason. line is empty if the error has no line
// number.
func locate(path, text string) (file, line, reason string) {
	const quoteIt = "; put values that contain special characters in quotes"
	if m := inInclude.FindStringSubmatch(text); m != nil {
		return locate(filepath.Join(filepath.Dir(path), m[1]), m[2])
	}
	if m := badSyntax.FindStringSubmatch(text); m != nil {
		expected, _, _ := strings.Cut(withoutValues(m[2]), " ...")
		return path, m[1], "syntax error: " + strings.TrimSuffix(expected, ".") + quoteIt
	}
	if m := badVariable.FindStringSubmatch(text); m != nil {
		return path, m[1], "a $variable " + m[2] + ": set it in the hub's environment" + quoteIt + ", even inside the variable"
	}
	if m := badEnd.FindStringSubmatch(text); m != nil {
		return path, m[1], "syntax error: the last setting has no value"
	}
	if m := badSetting.FindStringSubmatch(text); m != nil {
		reason = withoutValues(m[3])
		if strings.HasPrefix(reason, "interface conversion") || strings.HasPrefix(reason, "runtime error") {
			reason = "a value has the wrong type; put numeric passwords in quotes"
		}
		return m[1], m[2], reason
	}
	return path, "", withoutValues(text)
}
