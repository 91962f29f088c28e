package jsonreader

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

func readValue(r *Reader) (any, bool) {
	switch r.Peek() {
	case '{':
		object := map[string]any{}
		ok := r.Object(func(key string) (ok bool) {
			object[key], ok = readValue(r)
			return ok
		})
		return object, ok
	case '[':
		array := []any{}
		ok := r.Array(func() bool {
			element, ok := readValue(r)
			array = append(array, element)
			return ok
		})
		return array, ok
	}
	return r.Scalar(func(text string) any { return json.Number(text) })
}

func FuzzReaderAgreesWithEncodingJSON(f *testing.F) {
	const sample = " {\"a\" :\t[1, -0.5e+3 ,2E-1,0,true,false,null,{},[]],\r\n" + `"é":"\"\\\/\b\ud83d\ude00\ud83d","":{"a":"x","a":90}} rest`
	for i := range len(sample) {
		f.Add(sample[:i])
		f.Add(sample[:i] + sample[i+1:])
	}
	for _, text := range []string{
		sample, "01", "[01]", "+1", ".5", "1e+-1", "[1,]", `{"a":1,}`, "{1:2}", "{a\":1}", "[1}", "\v1", "\x00", "truex",
		"\"\x1f\"", "\"\x7f\"", "\"a\xff\xfe\"", `"\x41"`, `"\'"`, `"\\"`,
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if len(text) > 10000 {
			t.Skip("encoding/json limits the depth")
		}
		input := []byte(text)
		dec := json.NewDecoder(bytes.NewReader(input))
		dec.UseNumber()
		var want any
		err := dec.Decode(&want)
		r := Reader{Rest: input}
		got, ok := readValue(&r)
		if ok != (err == nil) || ok && (!reflect.DeepEqual(got, want) || string(r.Rest) != text[dec.InputOffset():]) {
			t.Errorf("%q: got %#v, %v and the rest %q; want %#v, %v", text, got, ok, r.Rest, want, err)
		}
	})
}
