package pipe

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
)

func TestOnlyContentMayBeLarge(t *testing.T) {
	large := strings.Repeat(",", maxFieldBytes)
	list := func(n int) string { return `{"attrs":{"a":[` + strings.Repeat("0,", n) + `0]}}` }
	for params, want := range map[string]bool{
		`{"text":"` + large + `"}`:                          false,
		`{"a":[{}],"Body64" : "` + large + `"}`:             false,
		`{"text":"\\\"` + large + `"}`:                      false,
		`{"text":"\\","peer":"` + large + `"}`:              true,
		`{"peer":"text","` + large + `":1}`:                 true,
		`{"from":{"text":"` + large + `"}}`:                 true,
		`{"from":{"attrs":{"a":"` + large + `"}}}`:          true,
		`{"error":{"a":"` + large + `"}}`:                   true,
		`{"attrs":{"a":[{"b":"` + large + `"}]}}`:           true,
		`{"attrs":{"a":[{}],"b":"` + large + `"}}`:          false,
		`{"attrs":{"a":[]},"level":"` + large + `"}`:        true,
		`{},"error":{"attrs":{},"message":"` + large + `"}`: false,
		`{"wait":` + strings.Repeat("1", len(large)):        true,
		`{"peer":"` + large[1000:] + `"}`:                   false,
		list(zrelog.MaxText / 2):                            false, // all that a record has room for
		list(maxFieldBytes / valueBytes):                    true,
	} {
		if got := isOversized([]byte(`{"params":` + params + `}`)); got != want {
			t.Errorf("%.30s, of %d bytes: got %v", params, len(params), got)
		}
	}
}

func TestAnOversizedLineFailsItsRequest(t *testing.T) {
	values := "[" + strings.Repeat("[", 1000) + strings.Repeat("]", 1000)
	values += strings.Repeat(","+values[1:], 70) + "]"
	for line, id := range map[string]string{
		`{"jsonrpc":"2.0","method":"log","params":` + values + `,"id":7}`:                      "7",
		`{"jsonrpc":"2.0","result":` + values + `,"id":7}`:                                     "7",
		`{"jsonrpc":"2.0","method":"peers","id":"` + strings.Repeat("x", maxFieldBytes) + `"}`: "",
	} {
		m, err := parse([]byte(line), true)
		check.Equal(t, "code", codeOf(err), codeTooLarge)
		check.Equal(t, "has the ID", string(m.ID) == id, true)
	}
}
