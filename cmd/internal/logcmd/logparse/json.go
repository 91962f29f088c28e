package logparse

import (
	"bytes"
	"encoding/json/jsontext"
	"strconv"
	"strings"
)

// maxNesting limits the decoder's recursion. It exceeds zrelog.MaxDepth, so that a level is still found after a value
// that is too deep for an attribute.
const maxNesting = 1000

// jsonFields decodes a line that starts with a brace. Unless it is one JSON object, jsonFields returns the fields
// before the error. Unlike json.Unmarshal, it keeps duplicate keys and their order.
func jsonFields(line string) (all fields, ok bool) {
	text := bytes.NewBufferString(quoteNonFinite(line))
	d := jsontext.NewDecoder(text, jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	_, _ = d.ReadToken() // It cannot fail on the opening brace.
	all, ok = jsonObject(d)
	return all, ok && len(bytes.TrimSpace(d.UnreadBuffer())) == 0 // d has read all of a bytes.Buffer at once.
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

// jsonObject reads what follows the opening brace of an object.
func jsonObject(d *jsontext.Decoder) (all fields, ok bool) {
	all = make(fields, 0, 8)
	for {
		token, err := d.ReadToken()
		if token.Kind() != jsontext.KindString {
			return all, err == nil
		}
		key := token.String()
		value, ok := jsonValue(d)
		if !ok {
			return all, false
		}
		all = append(all, field{key, value})
	}
}

func jsonValue(d *jsontext.Decoder) (_ any, ok bool) {
	if d.StackDepth() > maxNesting {
		return nil, false
	}
	token, err := d.ReadToken()
	switch token.Kind() {
	case jsontext.KindBeginObject:
		inner, ok := jsonObject(d)
		return inner.addTo(map[string]any{}), ok
	case jsontext.KindBeginArray:
		all := []any{}
		for d.PeekKind() != jsontext.KindEndArray {
			value, ok := jsonValue(d)
			if !ok {
				return nil, false
			}
			all = append(all, value)
		}
		_, err = d.ReadToken()
		return all, err == nil
	case jsontext.KindString:
		return token.String(), true
	case jsontext.KindNumber:
		return numberValue(token.String()), true
	case jsontext.KindTrue, jsontext.KindFalse:
		return token.Bool(), true
	}
	return nil, err == nil
}

// numberValue converts a JSON number. An integer beyond 64 bits stays a string, so that it keeps its digits.
func numberValue(text string) any {
	if n, err := strconv.ParseFloat(text, 64); err == nil && strings.ContainsAny(text, ".eE") {
		return n
	}
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n
	}
	if n, err := strconv.ParseUint(text, 10, 64); err == nil {
		return n
	}
	return text
}
