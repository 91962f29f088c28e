package logparse

import (
	"encoding/json"
	"strconv"
	"strings"
)

// maxNesting limits the decoder's recursion. It exceeds zrelog.MaxDepth, so that a level is still found after a value
// that is too deep for an attribute.
const maxNesting = 1000

// jsonFields decodes a line that is one JSON object. If it is not, jsonFields returns the fields before the error.
// Unlike json.Unmarshal, it keeps duplicate keys and their order.
func jsonFields(line string) (all fields, ok bool) {
	line = quoteNonFinite(line)
	dec := json.NewDecoder(strings.NewReader(line))
	dec.UseNumber()
	if !skipDelimiter(dec, '{') {
		return nil, false
	}
	all, ok = jsonObject(dec, maxNesting)
	return all, ok && strings.TrimSpace(line[dec.InputOffset():]) == ""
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

func skipDelimiter(dec *json.Decoder, want json.Delim) bool {
	got, err := dec.Token()
	return err == nil && got == want
}

func jsonObject(dec *json.Decoder, depth int) (fields, bool) {
	var all fields
	for dec.More() {
		next, err := dec.Token()
		key, isKey := next.(string)
		if err != nil || !isKey {
			return all, false
		}
		value, ok := jsonValue(dec, depth)
		if !ok {
			return all, false
		}
		all = append(all, field{key, value})
	}
	return all, skipDelimiter(dec, '}')
}

func jsonArray(dec *json.Decoder, depth int) ([]any, bool) {
	all := []any{}
	for dec.More() {
		value, ok := jsonValue(dec, depth)
		if !ok {
			return nil, false
		}
		all = append(all, value)
	}
	return all, skipDelimiter(dec, ']')
}

func jsonValue(dec *json.Decoder, depth int) (any, bool) {
	next, err := dec.Token()
	if err != nil || depth == 0 {
		return nil, false
	}
	switch next {
	case json.Delim('{'):
		inner, ok := jsonObject(dec, depth-1)
		return inner.addTo(map[string]any{}), ok
	case json.Delim('['):
		return jsonArray(dec, depth-1)
	}
	if number, ok := next.(json.Number); ok {
		return numberValue(string(number)), true
	}
	return next, true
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
