package pipe

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// maxSeconds limits the durations in requests to ten years, well within the range of time.Duration.
const maxSeconds = 10 * 365 * 24 * 60 * 60

// A body is the content of a message, a call or a map entry. At most one field is set.
type body struct {
	Text   *byteString `json:"text,omitempty"`
	Body64 *[]byte     `json:"body64,omitempty"`
}

// A byteString is encoded as a JSON string. A Go string would need a second copy, and garbage collection
// dominates the cost of large messages.
type byteString []byte

// MarshalText implements encoding.TextMarshaler.
func (s byteString) MarshalText() ([]byte, error) { return s, nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (s *byteString) UnmarshalText(text []byte) error {
	*s = bytes.Clone(text)
	return nil
}

// newBody uses text if possible, and base64 for invalid UTF-8 or for control characters, which JSON
// would expand sixfold. The result refers to content.
func newBody(content []byte) body {
	if console.IsText(content) {
		return body{Text: new(byteString(content))}
	}
	return body{Body64: &content}
}

// bytes returns the content, which is empty if neither field is set.
func (b body) bytes() ([]byte, error) {
	switch {
	case b.Text != nil && b.Body64 != nil:
		return nil, errorf(codeParams, "pass either text or body64, not both")
	case b.Text != nil:
		return *b.Text, nil
	case b.Body64 != nil:
		return *b.Body64, nil
	}
	return nil, nil
}

// seconds is a duration that is encoded as a JSON number of seconds.
type seconds time.Duration

// UnmarshalJSON implements json.Unmarshaler.
func (s *seconds) UnmarshalJSON(text []byte) error {
	var n float64
	if err := json.Unmarshal(text, &n); err != nil || n < 0 || n > maxSeconds {
		return fmt.Errorf("%.40s is not a duration: expected a number of seconds, from 0 to ten years", text)
	}
	*s = seconds(n * float64(time.Second))
	return nil
}

// A byteSize is a number of bytes, or a string such as "500M".
type byteSize struct {
	bytes int64
	isSet bool
}

// UnmarshalJSON implements json.Unmarshaler.
func (b *byteSize) UnmarshalJSON(text []byte) (err error) {
	if string(text) == "null" {
		return nil
	}
	b.bytes, err = usertext.ParseSize(strings.Trim(string(text), `"`))
	if err != nil {
		return fmt.Errorf(`%.40s is not a size: pass a number of bytes, or a string such as "500M"`, text)
	}
	b.isSet = true
	return nil
}

// isZero reports whether the size was explicitly set to 0.
func (b *byteSize) isZero() bool { return b.isSet && b.bytes == 0 }

// names is an array of strings, or a single string.
type names []string

// UnmarshalJSONFrom implements json.UnmarshalerFrom.
func (n *names) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	if d.PeekKind() != jsontext.KindString {
		return json.UnmarshalDecode(d, (*[]string)(n))
	}
	*n = make(names, 1)
	return json.UnmarshalDecode(d, &(*n)[0])
}

// A selector is an optional parameter that narrows a request. It must not be empty, which would widen it.
type selector string

// UnmarshalText implements encoding.TextUnmarshaler.
func (s *selector) UnmarshalText(text []byte) error {
	if *s = selector(text); *s == "" {
		return errors.New("it is empty") // see describeValue
	}
	return nil
}

// A shape describes the struct for the parameters of a method.
type shape struct {
	required []requiredField
	known    string // lists the JSON names, for errors
}

// A requiredField is a field that has the tag "required".
type requiredField struct {
	name  string
	index []int // for FieldByIndex
}

// shapes caches the result of shapeOf.
var shapes sync.Map

func shapeOf(t reflect.Type) *shape {
	if cached, ok := shapes.Load(t); ok {
		return cached.(*shape)
	}
	s := &shape{}
	var names []string
	for _, field := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name != "" {
			names = append(names, name)
		}
		if field.Tag.Get("required") != "" {
			s.required = append(s.required, requiredField{name, field.Index})
		}
	}
	s.known = "the fields are " + strings.Join(names, ", ")
	shapes.Store(t, s)
	return s
}

// paramsOptions rejects unknown fields, which are probably misspelled.
var paramsOptions = json.JoinOptions(lenient, json.RejectUnknownMembers(true))

// decode fills the struct that params points to, and does not retain text. It requires a nonzero value in fields
// that have the tag "required".
func decode(text jsontext.Value, params any) error {
	value := reflect.ValueOf(params).Elem()
	s := shapeOf(value.Type())
	if text != nil && !isEmptyArray(text) {
		if err := json.Unmarshal(text, params, paramsOptions); err != nil {
			return errorf(codeParams, "%s; %s", describeJSONError(err), s.known)
		}
	}
	for _, field := range s.required {
		if value.FieldByIndex(field.index).IsZero() {
			return errorf(codeParams, "%s is missing; %s", field.name, s.known)
		}
	}
	return nil
}

// isEmptyArray reports whether a JSON value is [], which some client libraries send for no parameters.
func isEmptyArray(value jsontext.Value) bool {
	rest, isArray := bytes.CutPrefix(value, []byte("["))
	return isArray && string(bytes.TrimSpace(rest)) == "]"
}

// describeJSONError rewords an error from package json, with the field's name and without Go type names.
func describeJSONError(err error) string {
	invalid, ok := errors.AsType[*json.SemanticError](err)
	if !ok {
		return fmt.Sprintf("%.200s", err)
	}
	if errors.Is(err, json.ErrUnknownName) {
		return fmt.Sprintf("unknown field %.200q", invalid.JSONPointer.LastToken())
	}
	if invalid.JSONPointer == "" {
		return describeValue(invalid)
	}
	return fieldPath(invalid.JSONPointer) + ": " + describeValue(invalid)
}

// fieldPath formats a pointer that is not empty as "command[1]" or "error.code".
func fieldPath(pointer jsontext.Pointer) (path string) {
	for token := range pointer.Tokens() {
		if _, err := strconv.Atoi(token); err == nil {
			path += "[" + token + "]"
		} else {
			path += "." + token
		}
	}
	return strings.TrimPrefix(path, ".")
}

// describeValue explains what is wrong with a value.
func describeValue(invalid *json.SemanticError) string {
	want := "an object"
	switch invalid.GoType {
	case reflect.TypeFor[seconds](), reflect.TypeFor[byteSize]():
		return invalid.Err.Error()
	case reflect.TypeFor[[]byte]():
		if invalid.JSONKind == jsontext.KindString {
			return fmt.Sprintf("expected base64 with padding: %v", invalid.Err)
		}
		want = "a string"
	case reflect.TypeFor[selector]():
		return "expected a string that is not empty: omit the field instead"
	case reflect.TypeFor[string](), reflect.TypeFor[byteString]():
		want = "a string"
	case reflect.TypeFor[bool]():
		want = "true or false"
	case reflect.TypeFor[[]string]():
		want = "an array"
	case reflect.TypeFor[int]():
		want = "a whole number"
	}
	got := invalid.JSONKind.String()
	switch {
	case invalid.JSONKind == jsontext.KindBeginObject:
		got = "object"
	case invalid.JSONKind == jsontext.KindBeginArray:
		got = "array"
	case invalid.JSONValue != nil:
		got += " " + string(invalid.JSONValue)
	}
	return fmt.Sprintf("expected %s, got %.40s", want, got)
}
