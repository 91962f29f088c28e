// Package exactjson encodes the values of users as JSON, and refuses those that package encoding/json would change.
package exactjson

import (
	"bytes"
	"encoding"
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"sync"
)

var (
	options = json.JoinOptions(jsonv1.DefaultOptionsV1(), jsontext.AllowInvalidUTF8(false), jsontext.AllowDuplicateNames(false))
	// strict also refuses structs without exported fields.
	strict = json.JoinOptions(options, jsonv1.ReportErrorsWithLegacySemantics(false))
)

var emptyObject = []byte("{}")

// Marshal returns the same text as Marshal in package encoding/json. It returns an error instead if v contains a string
// that is not UTF-8, two keys with the same text, or a struct whose fields are all unexported.
func Marshal(v any) ([]byte, error) {
	if text, err := json.Marshal(v, strict); err == nil {
		return text, nil
	}
	// The strict mode also refuses types that lose nothing, such as one that embeds a mutex.
	text, err := json.Marshal(v, options)
	if _, isText := errors.AsType[*jsonv1.SyntaxError](err); isText {
		return nil, fmt.Errorf("json: %w: strings must be UTF-8, and keys must differ; use []byte for binary data", err)
	}
	if err == nil && bytes.Contains(text, emptyObject) {
		err = checkEmptyObjects(v, text)
	}
	if err != nil {
		return nil, err
	}
	return text, nil
}

// checkEmptyObjects returns an error if a {} in text, the encoding of v, stands for a struct that has lost its fields.
func checkEmptyObjects(v any, text []byte) (refusal error) {
	visit := json.MarshalToFunc(func(enc *jsontext.Encoder, pointer any) error {
		rest := text[min(int(enc.OutputOffset()), len(text)):]
		isEmpty := bytes.HasPrefix(bytes.TrimLeft(rest, ":,"), emptyObject)
		if refusal == nil && isEmpty {
			refusal = checkEmpty(pointer)
		}
		return errors.ErrUnsupported // The value is encoded as usual.
	})
	if err := json.MarshalWrite(io.Discard, v, options, json.WithMarshalers(visit)); err != nil {
		return err
	}
	return refusal
}

// checkEmpty returns an error unless {} is a complete encoding of the value at pointer.
func checkEmpty(pointer any) error {
	t := reflect.TypeOf(pointer).Elem()
	if t.Kind() != reflect.Struct || t.Size() == 0 || slices.ContainsFunc(reflect.VisibleFields(t), isMeantForJSON) {
		return nil
	}
	switch pointer.(type) {
	case *sync.Mutex, *sync.RWMutex: // A lock holds no data.
		return nil
	case json.Marshaler, json.MarshalerTo, encoding.TextMarshaler, encoding.TextAppender:
		if own, err := json.Marshal(pointer, options); err != nil || bytes.Equal(own, emptyObject) {
			return err
		}
		return fmt.Errorf("json: %v has no exported fields, and only its pointer can encode it: pass a pointer", t)
	}
	return fmt.Errorf("json: %v has no exported fields, so its content would be lost: export them, or add a MarshalJSON method", t)
}

// isMeantForJSON reports whether a field is encoded, or left out on purpose. An embedded struct counts by its fields.
func isMeantForJSON(f reflect.StructField) bool {
	t := f.Type
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	isFlattened := f.Anonymous && t.Kind() == reflect.Struct && f.Tag.Get("json") == ""
	return f.Tag.Get("json") == "-" || (f.IsExported() && !isFlattened)
}
