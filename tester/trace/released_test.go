package trace

import (
	"reflect"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/tester/history"
)

// Release 0.0.1 wrote the sample. Never rewrite it: add one for a new format.
func TestReleasedTrace(t *testing.T) {
	var got []history.Record
	err := Each("testdata/v1.trace", func(r *history.Record) error {
		got = append(got, *r)
		return nil
	})
	want := []history.Record{{At: time.Second, Kind: history.Fault, Text: "cable cut"}, {At: 2 * time.Second, Kind: history.Quiet}}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v", got, err)
	}
}
