package logparse

import (
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestJSONFieldsBeforeAnError(t *testing.T) {
	first := fields{{"a", int64(1)}}
	for line, isValid := range map[string]bool{
		`{"a":1}`: true, "{\"a\":1}\u00a0": true,
		`{"a":1`: false, `{"a":1x}`: false, `{"a":1,}`: false, `{"a":1} x`: false, `{"a":1,"b":"cut`: false,
		`{"a":1,"b":[2`: false, `{"a":1,"b":{"c":2`: false, `{"a":1,"b":tru}`: false,
	} {
		if got, ok := jsonFields(line); ok != isValid || !reflect.DeepEqual(got, first) {
			t.Errorf("%s: got %v, %v", line, got, ok)
		}
	}
}

func TestJSONNestingIsLimited(t *testing.T) {
	for opening, closing := range map[string]string{"[": "]", `{"a":`: "}"} {
		for depth, want := range map[int]bool{maxNesting - 1: true, maxNesting: false} {
			_, ok := jsonFields(`{"a":` + strings.Repeat(opening, depth) + "1" + strings.Repeat(closing, depth) + "}")
			check.Equal(t, "valid", ok, want)
		}
	}
}

func TestIsCamelCase(t *testing.T) {
	want := regexp.MustCompile(`[a-z][A-Z]`)
	const letters = "`az{@AZ[é"
	for _, a := range letters {
		for _, b := range letters {
			word := string(a) + string(b)
			check.Equal(t, word, isCamelCase(word), want.MatchString(word))
		}
	}
}
