package pipe

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
)

func codeOf(err error) int {
	if err == nil {
		return 0
	}
	return toRPCError(err).Code
}

// The codes are spelled out, because clients depend on them.
func TestErrorCodes(t *testing.T) {
	for err, want := range map[error]int{
		service.ErrInDoubt:     -32003,
		service.Fail(502, "x"): -32003,
		service.Fail(418, "x"): 418,
		access.ErrDenied:       403,
		service.ErrNoInstance:  -32001,
		zyre.ErrUnknownPeer:    -32001,
		lookup.ErrNoPeer:       -32001,
		service.ErrBusy:        -32002,
		zyre.ErrSlowPeer:       -32002,
		zyre.ErrTooLarge:       413,
		shared.ErrTooLarge:     413,
		zyre.ErrInvalidGroup:   -32602,
		errors.New("other"):    -32000,
	} {
		if got := codeOf(fmt.Errorf("wrapped: %w", err)); got != want {
			t.Errorf("%v: code %d, want %d", err, got, want)
		}
	}
	if got := *toRPCError(context.Canceled); got != (rpcError{-32000, "zyre has stopped"}) {
		t.Errorf("a canceled request: %v", got)
	}
	for code, want := range map[int]int{399: 500, 400: 400, 599: 599, 600: 500} {
		if got := codeOf(toFailure(&rpcError{Code: code})); got != want {
			t.Errorf("the client's code %d became %d, want %d", code, got, want)
		}
	}
}

func TestParse(t *testing.T) {
	for _, c := range []struct {
		line, id   string
		code       int
		isResponse bool
	}{
		{` {"jsonrpc":"2.0","id":"a","method":"m"}`, `"a"`, 0, false},
		{`{"jsonrpc":"2.0","id":null,"method":"m"}`, `null`, 0, false},
		{`{"jsonrpc":"2.0","id":1,"method":"m","result":1}`, `1`, 0, false},
		{`{"jsonrpc":"2.0","id":1,"error":{}}`, `1`, 0, true},
		{`{"jsonrpc":"2.0","id":1}`, `1`, codeRequest, false},
		{`{"jsonrpc":"1.0","id":1,"method":"m"}`, `1`, codeRequest, false},
		{`{"jsonrpc":"2.0","id":true,"method":"m"}`, ``, codeRequest, false},
		{`{"jsonrpc":"2.0","id":false,"method":"m"}`, ``, codeRequest, false},
		{`{"jsonrpc":"2.0","id":[1],"method":"m"}`, ``, codeRequest, false},
		{`{"jsonrpc":"2.0","method":1,"id":1}`, `1`, codeRequest, false},
		{`{"jsonrpc":"2.0","error":{"code":"x"},"id":1}`, `1`, codeRequest, true},
		{`{"JSONRPC":"2.0","Id":1,"id":12345678901234567890123,"method":"m","method":null}`, `12345678901234567890123`, 0, false},
		{`{"jsonrpc":"2.0","id":"\ud83d","method":"m","unknown":[]}`, `"\ud83d"`, 0, false},
		{`{"id":1,"method":1,oops}`, ``, codeParse, false},
		{`{"id":1,"method":oops}`, ``, codeParse, false},
		{`{"id":1,"result":oops}`, `1`, codeParse, true},
		{`{"id":1,"error":oops}`, `1`, codeParse, true},
		{"{\"id\":1,\"n\":2,\"method\":\"\xff\"}", `1`, codeParse, false},
		{"{\"id\":\"\xff\"}", ``, codeParse, false},
		{"[\"id\",1,\"\xff\"]", ``, codeParse, false},
		{`{"x":"` + strings.Repeat("\xff", writeSize) + `","id":1}`, ``, codeParse, false},
	} {
		m, err := parse([]byte(c.line), true)
		if string(m.ID) != c.id || codeOf(err) != c.code || m.isResponse() != c.isResponse {
			t.Errorf("%.80q: ID %q, response %v, %v", c.line, m.ID, m.isResponse(), err)
		}
	}
}

func TestSeconds(t *testing.T) {
	const invalid = -1
	for text, want := range map[string]time.Duration{
		"0": 0, "1.5": 1500 * time.Millisecond, "315360000": 87600 * time.Hour, "315360001": invalid, "-0.1": invalid, `"1"`: invalid,
	} {
		var got seconds
		if json.Unmarshal([]byte(text), &got) != nil {
			got = invalid
		}
		if time.Duration(got) != want {
			t.Errorf("%s: got %v, want %v", text, time.Duration(got), want)
		}
	}
}

func TestParameterErrors(t *testing.T) {
	for _, c := range [][3]string{
		{"shout", `{"text":"a"}`, "group is missing; the fields are group, text, body64, latest, wait"},
		{"whisper", `{}`, "peer is missing"},
		{"call", `{}`, "service is missing"},
		{"call", `{"idempotent":1}`, "idempotent: expected true or false, got number"},
		{"serve", `{}`, "service is missing"},
		{"serve", `{"parallel":1.5}`, "parallel: expected a whole number"},
		{"map.get", `{"map":"m"}`, "key is missing"},
		{"map.set", `{"key":"k"}`, "map is missing"},
		{"map.set", `{"key":1}`, "key: expected a string"},
		{"map.set", `{"map":"m","key":"k","body64":"?"}`, "body64: expected base64"},
		{"map.watch", `{}`, "map is missing"},
		{"log", `{}`, "text is missing"},
		{"log", `{"attrs":[]}`, "attrs: expected an object, got array"},
		{"log", `{"txet":"a"}`, `unknown field "txet"; the fields are text, level, attrs`},
		{"log", `["a"]`, "expected an object, got array"},
		{"publish", `{"text":{}}`, "text: expected a string, got object"},
		{"publish", `{"body64":[1]}`, "body64: expected a string, got array"},
		{"publish", `{"wait":"1s"}`, `wait: "1s" is not a duration`},
		{"receive", `{"command":["sleep",5]}`, "command[1]: expected a string, got number"},
		{"receive", `{"from":["a",true]}`, "from[1]: expected a string, got true"},
		{"receive", `{"from":1}`, "from: expected an array, got number"},
		{"receive", `{"reserve":"much"}`, `reserve: "much" is not a size`},
		{"receive", `{"maxfile":1}`, `unknown field "maxfile"`},
	} {
		_, err := methods[c[0]](nil, &message{Params: []byte(c[1])})
		if codeOf(err) != -32602 || !strings.HasPrefix(err.Error(), c[2]) {
			t.Errorf("%s %s: got %v, want %s", c[0], c[1], err, c[2])
		}
	}
}

func TestParseNumber(t *testing.T) {
	for text, want := range map[json.Number]any{"1": int64(1), "1.5": 1.5, "1e999": "1e999"} {
		if got := parseNumber(text); got != want {
			t.Errorf("%s: got %#v", text, got)
		}
	}
}

func TestUnusualBodiesAreAccepted(t *testing.T) {
	for params, want := range map[string]string{
		`{"TEXT":"a"}`:                             "a",
		`{"t\u0065xt":"a"}`:                        "a",
		`{"text":"long","text":"b"}`:               "b",
		`{"text":"a","text":null,"body64":"AP8="}`: "\x00\xff",
		`{"text":"\ud83d\ude00 \ud83d \ude00"}`:    "😀 \ufffd \ufffd",
		`{"body64":"AP\/\/\r\nAA==\n"}`:            "\x00\xff\xff\x00",
		`{"body64":null}`:                          "",
		`null`:                                     "",
		`[ ]`:                                      "",
	} {
		var b body
		text := []byte(params)
		decodeErr := decode(text, &b)
		clear(text) // The body must not refer to it.
		got, err := b.bytes()
		if err = errors.Join(decodeErr, err); err != nil || string(got) != want {
			t.Errorf("%s: got %q, %v; want %q", params, got, err, want)
		}
	}
}

func TestAttributesKeepTheirDigits(t *testing.T) {
	var p logParams
	err := decode([]byte(`{"text":"a","attrs":{"a":9007199254740993,"b":{"c":1e999},"d":[1.50,{"e":18446744073709551616}]}}`), &p)
	convertAttrs(p.Attrs)
	const want = `map[a:9007199254740993 b:map[c:1e999] d:[1.50,{"e":18446744073709551616}]]`
	if got := fmt.Sprint(p.Attrs); err != nil || got != want {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestDeepNestingIsAParseError(t *testing.T) {
	const depth = 10_001 // more than package json accepts
	line := `{"jsonrpc":"2.0","method":"m","params":` + strings.Repeat(`{"a":`, depth) + "1" + strings.Repeat("}", depth+1)
	if _, err := parse([]byte(line), true); codeOf(err) != codeParse {
		t.Errorf("got %v", err)
	}
}

func TestAnEmptyResultIsEncodedLikeAnyOther(t *testing.T) {
	for _, id := range []string{`1`, `null`, "\"<é\u009b\u2028\\n\""} {
		got := encodeResponse([]byte(id), emptyResult{}, nil)
		if want := encodeResponse([]byte(id), struct{}{}, nil); !bytes.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
