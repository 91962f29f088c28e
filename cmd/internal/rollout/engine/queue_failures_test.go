package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestOnlyANewRefusalReplacesTheListedOne(t *testing.T) {
	e := NewQueue(&script{}, true)
	for _, step := range []struct{ about, file, reason, want string }{
		{"the first refusal", "fw@1", "10 bytes are free", "fw@1: 10 bytes are free"},
		{"a retry", "fw@1", "9 bytes are free", "fw@1: 10 bytes are free"},
		{"another version", "fw@2", "9 bytes are free", "fw@2: 9 bytes are free"},
		{"another reason", "fw@2", "conflict", "fw@2: conflict"},
	} {
		e.Refuse(parseFile(step.file), step.reason)
		var got []string
		for _, item := range e.List(nil).Items {
			got = append(got, formatFile(item.File)+": "+item.Reason)
		}
		check.Equal(t, "the list after "+step.about, got, []string{step.want})
	}
}
