package pipe

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// maxSeconds limits the durations in requests to ten years, well within the range of time.Duration.
const maxSeconds = 10 * 365 * 24 * 60 * 60

// A body is the content of a message, a call or a map entry. At most one field is set.
type body struct {
	Text   *string `json:"text,omitempty"`
	Body64 *string `json:"body64,omitempty"`

	scanned []byte // the content, if storeContent has decoded it; its field then points to an empty string
}

// storeContent decodes the string "text" or "body64" straight from the line, and reports whether it could. A
// second copy would double the garbage collections, which dominate the cost of large messages.
func (b *body) storeContent(f *field) bool {
	if string(f.name) == "text" {
		b.Text = new(string)
		b.scanned = f.appendText(nil)
		return true
	}
	b.Body64 = new(string)
	encoded := f.value[1 : len(f.value)-1]
	if bytes.IndexByte(encoded, '\\') >= 0 {
		encoded = f.appendText(nil)
	}
	var err error
	b.scanned, err = base64.StdEncoding.AppendDecode(nil, encoded)
	return err == nil
}

// newBody uses text if possible, and base64 for invalid UTF-8 or for control characters, which JSON
// would expand sixfold.
func newBody(content []byte) body {
	if console.IsText(content) {
		return body{Text: new(string(content))}
	}
	return body{Body64: new(base64.StdEncoding.EncodeToString(content))}
}

// bytes returns the content, which is empty if neither field is set.
func (b body) bytes() ([]byte, error) {
	switch {
	case b.Text != nil && b.Body64 != nil:
		return nil, errorf(codeParams, "pass either text or body64, not both")
	case b.scanned != nil:
		return b.scanned, nil
	case b.Text != nil:
		return []byte(*b.Text), nil
	case b.Body64 == nil:
		return nil, nil
	}
	content, err := base64.StdEncoding.DecodeString(*b.Body64)
	if err != nil {
		return nil, errorf(codeParams, "body64: expected base64 with padding: %v", err)
	}
	return content, nil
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

// UnmarshalJSON implements json.Unmarshaler.
func (n *names) UnmarshalJSON(text []byte) error {
	if text[0] == '"' {
		*n = make(names, 1)
		return json.Unmarshal(text, &(*n)[0])
	}
	return json.Unmarshal(text, (*[]string)(n))
}

// A shape describes the struct for the parameters of a method.
type shape struct {
	index    map[string][]int // for FieldByIndex, by JSON name
	required []string         // the names of the fields that have the tag "required"
	known    string           // lists the names, for errors
}

// shapes caches the result of shapeOf.
var shapes sync.Map

func shapeOf(t reflect.Type) *shape {
	if cached, ok := shapes.Load(t); ok {
		return cached.(*shape)
	}
	s := &shape{index: map[string][]int{}}
	var names []string
	for _, field := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name != "" {
			names = append(names, name)
			s.index[name] = field.Index
		}
		if field.Tag.Get("required") != "" {
			s.required = append(s.required, name)
		}
	}
	s.known = "the fields are " + strings.Join(names, ", ")
	shapes.Store(t, s)
	return s
}

// fill stores fields in a zero struct. If one is unknown, repeated or invalid, it reports false and leaves the
// struct zero.
func (s *shape) fill(params reflect.Value, fields []field) bool {
	for i := range fields {
		if !s.store(params, &fields[i]) {
			params.SetZero()
			return false
		}
	}
	return true
}

func (s *shape) store(params reflect.Value, f *field) bool {
	index, isKnown := s.index[string(f.name)]
	if !isKnown || !params.FieldByIndex(index).IsZero() {
		return false
	}
	b, hasBody := params.Addr().Interface().(interface{ storeContent(*field) bool })
	if isContent := string(f.name) == "text" || string(f.name) == "body64"; hasBody && isContent && f.isString() {
		return b.storeContent(f)
	}
	return f.store(params.FieldByIndex(index).Addr().Interface())
}

// decode fills the struct that params points to, and does not retain text. It rejects unknown fields, which are
// probably misspelled, and requires a nonzero value in fields that have the tag "required". fields are those of
// text, or nil if it has not been scanned.
func decode(text json.RawMessage, fields []field, params any) error {
	value := reflect.ValueOf(params).Elem()
	s := shapeOf(value.Type())
	isFilled := fields != nil && s.fill(value, fields)
	if !isFilled && text != nil && !isEmptyArray(text) {
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.DisallowUnknownFields()
		decoder.UseNumber()
		if err := decoder.Decode(params); err != nil {
			return errorf(codeParams, "%s; %s", describeJSONError(err), s.known)
		}
	}
	for _, name := range s.required {
		if value.FieldByIndex(s.index[name]).IsZero() {
			return errorf(codeParams, "%s is missing; %s", name, s.known)
		}
	}
	return nil
}

// isEmptyArray reports whether a JSON value is [], which some client libraries send for no parameters.
func isEmptyArray(value json.RawMessage) bool {
	rest, isArray := bytes.CutPrefix(value, []byte("["))
	return isArray && string(bytes.TrimSpace(rest)) == "]"
}

// describeJSONError rewords an error from encoding/json without Go type names.
func describeJSONError(err error) string {
	typeErr, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok {
		return fmt.Sprintf("%.200s", strings.TrimPrefix(err.Error(), "json: "))
	}
	want := "an object"
	switch typeErr.Type.Kind() {
	case reflect.String:
		want = "a string"
	case reflect.Bool:
		want = "true or false"
	case reflect.Slice:
		want = "an array"
	case reflect.Int:
		want = "a whole number"
	}
	text := fmt.Sprintf("expected %s, got %.40s", want, typeErr.Value)
	if typeErr.Field == "" {
		return text
	}
	return typeErr.Field[strings.LastIndex(typeErr.Field, ".")+1:] + ": " + text
}
