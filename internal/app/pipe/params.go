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

	"github.com/zyremesh/go-zyre/internal/app/console"
)

// maxSeconds bounds the times of requests: ten years.
const maxSeconds = 10 * 365 * 24 * 60 * 60

// A body is the content of a message, a call or an entry.
type body struct {
	Text   *string `json:"text,omitempty"`
	Body64 *string `json:"body64,omitempty"`
}

// bodyOf chooses text, unless the content has zeros or similar bytes, which would take six times
// their size.
func bodyOf(content []byte) body {
	if console.IsText(content) {
		return body{Text: new(string(content))}
	}
	return body{Body64: new(base64.StdEncoding.EncodeToString(content))}
}

// bytes returns the content, which is empty if there is neither field.
func (b body) bytes() ([]byte, error) {
	switch {
	case b.Text != nil && b.Body64 != nil:
		return nil, errorf(codeParams, "want text or body64, not both")
	case b.Text != nil:
		return []byte(*b.Text), nil
	case b.Body64 == nil:
		return nil, nil
	}
	content, err := base64.StdEncoding.DecodeString(*b.Body64)
	if err != nil {
		return nil, errorf(codeParams, "body64: want base64 with padding: %v", err)
	}
	return content, nil
}

// seconds is a time that a request has as a number.
type seconds time.Duration

// UnmarshalJSON implements json.Unmarshaler.
func (s *seconds) UnmarshalJSON(text []byte) error {
	var n float64
	if err := json.Unmarshal(text, &n); err != nil || n < 0 || n > maxSeconds {
		return fmt.Errorf("%.40s is not a time: want a number of seconds, from 0 to ten years", text)
	}
	*s = seconds(n * float64(time.Second))
	return nil
}

// decode fills the struct that params points to. It refuses fields that the struct lacks, since they
// are likely to be misspelled, and empty strings in fields with the tag need.
func decode(text json.RawMessage, params any) error {
	value := reflect.ValueOf(params).Elem()
	var names []string
	var needed []reflect.StructField
	for _, field := range reflect.VisibleFields(value.Type()) {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
			names = append(names, name)
		}
		if field.Tag.Get("need") != "" {
			needed = append(needed, field)
		}
	}
	known := "the fields are " + strings.Join(names, ", ")
	if text != nil {
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.DisallowUnknownFields()
		decoder.UseNumber()
		if err := decoder.Decode(params); err != nil {
			return errorf(codeParams, "%s; %s", explain(err), known)
		}
	}
	for _, field := range needed {
		if value.FieldByIndex(field.Index).IsZero() {
			return errorf(codeParams, "%s is missing; %s", field.Tag.Get("json"), known)
		}
	}
	return nil
}

// explain returns the text of an error of package json without the names of Go.
func explain(err error) string {
	wrong, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok {
		return fmt.Sprintf("%.200s", strings.TrimPrefix(err.Error(), "json: "))
	}
	want := "an object"
	switch wrong.Type.Kind() {
	case reflect.String:
		want = "a string"
	case reflect.Bool:
		want = "true or false"
	case reflect.Int:
		want = "a whole number"
	}
	text := fmt.Sprintf("want %s, got %.40s", want, wrong.Value)
	if wrong.Field == "" {
		return text
	}
	return wrong.Field[strings.LastIndex(wrong.Field, ".")+1:] + ": " + text
}
