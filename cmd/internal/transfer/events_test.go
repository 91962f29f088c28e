package transfer

import (
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
)

func TestDeletionIsNotSentAsAnEmptyFile(t *testing.T) {
	ev := content.Event{Kind: content.Sent, Name: "bob", File: filemq.Entry{Path: "plan", Deleted: true}}
	if line := Describe(&ev); line != "plan deleted" {
		t.Errorf("%q", line)
	}
	if j := JSONOf(&ev); !j.Deleted || j.Size != nil {
		t.Errorf("%+v", j)
	}
}
