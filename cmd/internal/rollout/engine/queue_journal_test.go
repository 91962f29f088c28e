package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// The receipt of a file has the key that delivered it. If another publisher has started the command
// since, it is that one whose permissions must be checked after a restart.
func TestARestoredJobKeepsThePublisherThatStartedIt(t *testing.T) {
	file := parseFile("fw@1")
	deliverer := Sender{Key: curve.Key{1}}
	starter := Sender{ID: enginetest.ID("DESK"), Key: curve.Key{2}}
	before := NewQueue(new(script), true)
	before.Delivered(file, starter)

	after := NewQueue(new(script), true)
	after.Restore([]Delivery{{File: file, Sender: deliverer}}, before.TakeEffects().Store)
	if job := after.Next(); job == nil || job.Sender != starter {
		t.Errorf("the restored job is %+v, want one from %+v", job, starter)
	}
}
