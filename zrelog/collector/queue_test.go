package collector

import (
	"testing"

	"github.com/zyremesh/go-zyre/zrelog"
)

func TestManyAttributesCountTowardTheQueue(t *testing.T) {
	for values, want := range map[int]int{1: 0, freeValues: 0, zrelog.MaxValues: (zrelog.MaxValues - freeValues) * valueBytes} {
		r := &zrelog.Record{Attrs: map[string]any{"list": make([]any, values-1)}}
		if got := expansion(r); got != want {
			t.Errorf("%d values add %d bytes, want %d", values, got, want)
		}
	}
}
