package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestTheLatestRefusalIsListed(t *testing.T) {
	e := NewQueue(&script{}, true)
	for _, step := range []struct{ file, reason string }{
		{"fw@1", "10 bytes are free"}, {"fw@1", "9 bytes are free"}, {"fw@2", "9 bytes are free"}, {"fw@2", "conflict"},
	} {
		e.Refuse(parseFile(step.file), Public, step.reason)
		var got []string
		for _, item := range e.List(nil).Items {
			got = append(got, formatFile(item.File)+": "+item.Reason)
		}
		check.Equal(t, "the list", got, []string{step.file + ": " + step.reason})
	}
}

func TestARetryThatFailsAgainIsListedButNotStored(t *testing.T) {
	e := NewQueue(&script{}, true)
	file := parseFile("fw@1")
	check.NoError(t, e.Admit(file, Sender{}, nil))
	e.TakeEffects()
	for _, step := range []struct {
		reason              string
		isStored, isChanged bool
	}{
		{ErrUnordered.Error(), true, true},
		{"0 bytes are free", true, true}, // unlike the conflict, it is a failure
		{"0 bytes are free", false, false},
		{"9 bytes are free", false, true},
	} {
		e.Refuse(file, Public, step.reason)
		effects := e.TakeEffects()
		check.Equal(t, "stored and changed after "+step.reason, []bool{len(effects.Records) > 0, effects.Listed}, []bool{step.isStored, step.isChanged})
		check.Equal(t, "the listed reason", e.List(nil).Items[0].Reason, step.reason)
	}
}
