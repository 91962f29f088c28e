package pipe

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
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

// decode fills the struct that params points to. It rejects unknown fields, which are probably
// misspelled, and requires a nonzero value in fields that have the tag "required".
func decode(text json.RawMessage, params any) error {
	value := reflect.ValueOf(params).Elem()
	var names []string
	var required []reflect.StructField
	for _, field := range reflect.VisibleFields(value.Type()) {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
			names = append(names, name)
		}
		if field.Tag.Get("required") != "" {
			required = append(required, field)
		}
	}
	known := "the fields are " + strings.Join(names, ", ")
	if text != nil && !isEmptyArray(text) {
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.DisallowUnknownFields()
		decoder.UseNumber()
		if err := decoder.Decode(params); err != nil {
			return errorf(codeParams, "%s; %s", describeJSONError(err), known)
		}
	}
	for _, field := range required {
		if value.FieldByIndex(field.Index).IsZero() {
			return errorf(codeParams, "%s is missing; %s", field.Tag.Get("json"), known)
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
