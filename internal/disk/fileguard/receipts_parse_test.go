package fileguard

import (
	"encoding/json"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func FuzzParsePlainAgreesWithPackageJSON(f *testing.F) {
	for _, line := range []string{
		`{"name":"a"}`, `{"name":"a\u0041"}`, `{"name":"a\"","sender":"b"}`, "{\"name\":\"\xff\"}", "{\"name\":\"\t\"}", `{"name":"a}`,
		`{"name":"a","mirror":"b}`, `{"name":"a","mirror":"b","sender":"c"}`, `{"name":"a","name":"b"}`, `{"name":"a","linked":truer}`,
		`,"sender":"a"}`, `{"name":"a"}}`, `}`,
	} {
		f.Add([]byte(line + "\n"))
	}
	f.Add([]byte(`{"name":"a"`))
	f.Fuzz(func(t *testing.T, line []byte) {
		if got, ok := (Receipt{}).ParsePlain(line); ok {
			var want Receipt
			check.NoError(t, json.Unmarshal(line, &want))
			check.Equal(t, "the receipt", got, want)
		}
	})
}

func TestParsePlainAcceptsTheUsualLines(t *testing.T) {
	for _, want := range []Receipt{
		{Name: "a"}, {Name: "d/küche", SHA256: "01", Mirror: "02"},
		{Name: "a", Sender: "name b", SHA256: "01", Before: "02", Mirror: "03", WasLinked: true},
	} {
		got, ok := Receipt{}.ParsePlain(append(check.Must(json.Marshal(want)), '\n'))
		if !ok || got != want {
			t.Errorf("got %v and %t, want %v", got, ok, want)
		}
	}
}
