package pipe

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"unicode/utf8"
)

// ordinaryLines must not need encoding/json.
var ordinaryLines = []string{
	`{"jsonrpc":"2.0","method":"publish","params":{"topic":"t","text":"a long text, é€😀","retain":true,"wait":1.5}}`,
	"\t" + `{ "id" : -1e3 , "jsonrpc" : "2.0", "method": "publish", "params": { "topic": "t", "body64": "", "retain": false, "wait": null } } `,
	`{"params":{"text":"\"\\\/\b\f\n\r\t\u00e9\uFEFF \ud83d\ude00 \ud83d \ude00\ud83d\u0041"},"method":"l\u006fg","id":"\n","jsonrpc":"2.0"}`,
	`{"jsonrpc":"2.0","id":null,"method":"log","params":{"attrs":{"a":{"b":1},"a":{"c":null,"d":{ }},"e":"","f":true,"g":false,"h":0.5}}}`,
	`{"jsonrpc":"2.0","id":7,"result":{"text":"","timeout":2}}`,
	`{"jsonrpc":"2.0","id":7,"result":{"body64":"AP\/\/AA==","text":null}}`,
}

var unusualLines = []string{
	`{"jsonrpc":"2.0","method":"m","params":{"topic":"a","Topic":"b"}}`,
	`{"jsonrpc":"2.0","method":"m","params":{"t\u006fpic":"a"}}`,
	`{"jsonrpc":"2.0","method":"m","params":{"text":"a","text":null,"attrs":{"a":1},"attrs":{"b":2}}}`,
	`{"jsonrpc":"2.0","method":"m","params":{"text":"a"},"params":null,"method":null}`,
	`{"jsonrpc":"2.0","method":"m","params":{"text":"a"},"result":{"text":"b"}}`,
	`{"jsonrpc":"2.0","result":{"text":"b"},"params":{"text":"a"}}`,
	`{"jsonrpc":"2.0","method":"m","result":{"text":"b"}}`,
	`{"jsonrpc":"2.0","id":1,"id":{},"method":"m","params":[]}`,
	`{"jsonrpc":"2.0","method":"m","params":{"attrs":{"a":[1]}}}`,
	`{"jsonrpc":"2.0","method":"m","params":{"retain":"true"}}`,
	`{"jsonrpc":"2.0","method":"m","params":{"attrs":1}}`,
	`{"jsonrpc":"2.0","method":"m","params":{"text":1}}`,
	`{"jsonrpc":"2.0","method":"m","params":{"text":"","body64":"AA=="}}`,
	`{"jsonrpc":"2.0","method":"m","params":{"text":"a","text":""}}`,
	`{"jsonrpc":"2.0","method":1}`,
	`{"method":"m"}`,
}

// everyParams has a field of each type that methods use.
type everyParams struct {
	publishParams
	Attrs   map[string]any `json:"attrs"`
	Timeout seconds        `json:"timeout"`
	Tries   int            `json:"tries"`
	From    names          `json:"from"`
	Reserve byteSize       `json:"reserve"`
}

// compareParsers fails if the fast path accepts a line, and its result differs from that of encoding/json.
func compareParsers(t *testing.T, line []byte) {
	t.Helper()
	got, ok := parseOrdinary(line)
	if !ok || !utf8.Valid(line) {
		return
	}
	fields := got.fields
	got.fields = nil
	want, err := parseAny(line)
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("%q: got %q, want %q, %v", line, fmt.Sprint(got), fmt.Sprint(want), err)
	}
	content := want.Params
	if want.isResponse() {
		content = want.Result
	}
	var gotParams, wantParams everyParams
	gotErr := decode(content, fields, &gotParams)
	wantErr := decode(content, nil, &wantParams)
	if got, want := takeContent(&gotParams.body), takeContent(&wantParams.body); got != want {
		t.Fatalf("%q: the body is %s, want %s", line, got, want)
	}
	if !reflect.DeepEqual(gotErr, wantErr) || !reflect.DeepEqual(gotParams, wantParams) {
		t.Fatalf("%q: got %+v, %v; want %+v, %v", line, gotParams, gotErr, wantParams, wantErr)
	}
}

// takeContent describes the content of a body, and resets it.
func takeContent(b *body) string {
	content, err := b.bytes()
	*b = body{}
	return fmt.Sprintf("%q, %v", content, err)
}

func FuzzParsersAgree(f *testing.F) {
	for _, line := range append(unusualLines, ordinaryLines...) {
		f.Add([]byte(line))
	}
	f.Fuzz(compareParsers)
}

func TestParsersAgreeAfterAnyTypo(t *testing.T) {
	for _, line := range ordinaryLines {
		for i := range len(line) + 1 {
			compareParsers(t, []byte(line[:i]))
			for _, typo := range append(strings.Split("\"\\{}[],: \t\v\r\x00\x10\x1f\x7f0-.eug@`é", ""), "") {
				compareParsers(t, []byte(line[:i]+typo+line[i:]))
				compareParsers(t, []byte(line[:i]+typo+line[min(i+1, len(line)):]))
			}
		}
	}
}

func TestOrdinaryLinesTakeTheFastPath(t *testing.T) {
	for _, line := range ordinaryLines {
		m, ok := parseOrdinary([]byte(line))
		params := reflect.ValueOf(new(everyParams)).Elem()
		if !ok || m.fields == nil || !shapeOf(params.Type()).fill(params, m.fields) {
			t.Errorf("%s was declined", line)
		}
	}
}

func TestDeepNestingIsLeftToTheLibrary(t *testing.T) {
	const depth = 10_001 // more than encoding/json accepts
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
