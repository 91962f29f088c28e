package transfer

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
)

func TestOnlyFilesThatAreStillArrivingAreUnfinished(t *testing.T) {
	u := Unfinished{}
	for name, end := range map[string]content.Kind{"a": content.Delivered, "b": content.Retracted, "c": content.Failed} {
		u.note(&content.Event{Kind: content.Progress, File: filemq.Entry{Path: name}})
		u.note(&content.Event{Kind: end, File: filemq.Entry{Path: name}})
	}
	if err := u.Err(); err != nil {
		t.Error(err)
	}
	u.note(&content.Event{Kind: content.Progress, Group: "G", File: filemq.Entry{Path: "a"}})
	u.note(&content.Event{Kind: content.Delivered, File: filemq.Entry{Path: "a"}})
	if err := u.Err(); err == nil || !strings.Contains(err.Error(), "1 file incomplete: @G/a;") {
		t.Errorf("got %v", err)
	}
}
