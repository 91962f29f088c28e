package logparse

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/internal/text/jsonreader"
)

// maxNesting limits the decoder's recursion. It exceeds zrelog.MaxDepth, so that a level is still found after a value
// that is too deep for an attribute.
const maxNesting = 1000

// jsonFields decodes a line that is one JSON object. If it is not, jsonFields returns the fields before the error.
// Unlike json.Unmarshal, it keeps duplicate keys and their order.
func jsonFields(line string) (all fields, ok bool) {
	r := jsonreader.Reader{Rest: []byte(quoteNonFinite(line))}
	all, ok = jsonObject(&r, maxNesting)
	return all, ok && len(bytes.TrimSpace(r.Rest)) == 0
}

// stringOrNonFinite matches a JSON string, even a truncated one, or a number that JSON lacks.
var stringOrNonFinite = pattern(`"(?:[^"\\]|\\.)*"?|NaN|-?Infinity`)

// quoteNonFinite turns NaN and the infinities into strings. Python's json module writes them without quotes.
func quoteNonFinite(line string) string {
	if !strings.Contains(line, "NaN") && !strings.Contains(line, "Infinity") {
		return line
	}
	return stringOrNonFinite().ReplaceAllStringFunc(line, func(token string) string {
		if token[0] == '"' {
			return token
		}
		return `"` + token + `"`
	})
}

func jsonObject(r *jsonreader.Reader, depth int) (all fields, ok bool) {
	ok = r.Object(func(key string) bool {
		value, ok := jsonValue(r, depth)
		if ok {
			all = append(all, field{key, value})
		}
		return ok
	})
	return all, ok
}

func jsonValue(r *jsonreader.Reader, depth int) (any, bool) {
	if depth == 0 {
		return nil, false
	}
	switch r.Peek() {
	case '{':
		inner, ok := jsonObject(r, depth-1)
		return inner.addTo(map[string]any{}), ok
	case '[':
		all := []any{}
		ok := r.Array(func() bool {
			value, ok := jsonValue(r, depth-1)
			all = append(all, value)
			return ok
		})
		return all, ok
	}
	return r.Scalar(numberValue)
}

// numberValue converts a JSON number. An integer beyond 64 bits stays a string, so that it keeps its digits.
func numberValue(text string) any {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n
	}
	if n, err := strconv.ParseUint(text, 10, 64); err == nil {
		return n
	}
	if n, err := strconv.ParseFloat(text, 64); err == nil && strings.ContainsAny(text, ".eE") {
		return n
	}
	return text
}
