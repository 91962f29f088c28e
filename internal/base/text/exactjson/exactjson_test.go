package exactjson

import (
	"encoding/json"
	"errors"
	"math"
	"math/big"
	"net/netip"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

type (
	opaque  struct{ n int }
	Opaque  struct{ n int }
	Label   string
	ordered struct{ keys []string }
	folded  struct{ Name string }
	inner   struct {
		N int `json:",omitempty"`
	}
	optional struct{ *inner }
	locked   struct {
		sync.Mutex
		Value any
	}
)

func (*ordered) MarshalJSON() ([]byte, error) { return []byte("{}"), nil }

func (f folded) MarshalText() ([]byte, error) { return []byte(strings.ToLower(f.Name)), nil }

func TestValuesKeepTheirForm(t *testing.T) {
	for name, v := range map[string]any{
		"nothing":                  nil,
		"a duration":               time.Second,
		"a time":                   time.Unix(1, 2).UTC(),
		"nil slices and maps":      []any{[]int(nil), map[string]int(nil)},
		"bytes":                    []any{[]byte("\xff"), [2]byte{1, 2}},
		"HTML and separators":      "<a>&\u2028\ufffd{}",
		"sorted keys":              map[int]string{3: "", 10: "", 2: ""},
		"an empty struct":          struct{}{},
		"a set":                    map[string]struct{}{"a": {}, "b": {}},
		"an empty map":             map[string]int{},
		"a struct of no size":      struct{ _ [0]func() }{},
		"omitted fields":           []any{inner{}, optional{}, optional{&inner{}}, struct{ Label }{}},
		"an embedded mutex":        &locked{Value: struct{}{}},
		"a method that returns {}": []any{&ordered{}, ordered{keys: []string{}}},
		"types with methods":       []any{struct{}{}, big.NewInt(7), netip.MustParseAddr("::1"), &struct{ N big.Int }{*big.NewInt(7)}},
		"a method beside a mutex":  &locked{Value: []any{big.NewInt(7), struct{}{}}},
		"an exported mutex":        &struct{ Mu sync.RWMutex }{},
		"raw JSON":                 json.RawMessage(`{"a": {}}`),
		"an unexported field":      struct{ A, b any }{struct{}{}, opaque{1}},
		"a field that is left out": struct {
			A opaque `json:"-"`
		}{opaque{1}},
		"an option without effect": struct {
			A []int `json:"a,omitempty,string"` //nolint:staticcheck // Programs have such tags.
		}{},
	} {
		want, _ := json.Marshal(v)
		if got, err := Marshal(v); err != nil || string(got) != string(want) {
			t.Errorf("%s: got %s, %v; want %s", name, got, err, want)
		}
	}
}

func TestValuesThatWouldChangeAreRefused(t *testing.T) {
	for name, c := range map[string]struct {
		value any
		want  string
	}{
		"a string":              {"caf\xe9", "UTF-8"},
		"a nested string":       {map[string]any{"a": []string{"\xff"}}, "UTF-8"},
		"a key":                 {map[string]int{"\xfe": 1, "\xff": 2}, "UTF-8"},
		"keys with one text":    {map[folded]int{{"A"}: 1, {"a"}: 2}, "duplicate"},
		"unexported fields":     {opaque{1}, "exactjson.opaque has no exported fields"},
		"a tag on such a field": {reflect.New(reflect.StructOf([]reflect.StructField{{Name: "n", PkgPath: "p", Type: reflect.TypeFor[int](), Tag: `json:"n"`}})).Interface(), "export them"},
		"their zero value":      {&opaque{}, "export them"},
		"an embedded struct":    {struct{ Opaque }{Opaque{1}}, "export them"},
		"an embedded pointer":   {struct{ *Opaque }{&Opaque{1}}, "export them"},
		"an error":              {struct{ Err error }{errors.New("jammed")}, "export them"},
		"after a mutex":         {&locked{Value: opaque{1}}, "export them"},
		"before a set":          {[]any{1, opaque{1}, struct{}{}}, "export them"},
		"in a large map":        {map[string]any{"a": strings.Repeat("x", 1<<20), "b": []opaque{{1}}}, "export them"},
		"an atomic number":      {new(atomic.Int64), "export them"},
		"a method of a pointer": {struct{ N big.Int }{*big.NewInt(7)}, "pass a pointer"},
		"not a number":          {math.NaN(), "NaN"},
	} {
		if got, err := Marshal(c.value); err == nil || got != nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %.80s, %v; want an error with %q", name, got, err, c.want)
		} else {
			t.Logf("%s: %v", name, err)
		}
	}
}

func BenchmarkMarshal(b *testing.B) {
	type order struct {
		ID, Item string
		Number   int
	}
	values := map[string]any{"struct": order{"shop-1", "tea", 7}, "set": map[string]struct{}{"a": {}, "b": {}}}
	for name, v := range values {
		for encoder, marshal := range map[string]func(any) ([]byte, error){"exact": Marshal, "standard": json.Marshal} {
			b.Run(name+"/"+encoder, func(b *testing.B) {
				for b.Loop() {
					marshal(v)
				}
			})
		}
	}
}
