package transfer

import (
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
)

func TestOnlyFilesThatAreStillArrivingAreUnfinished(t *testing.T) {
	u := Unfinished{}
	for name, end := range map[string]content.Kind{"a": content.Delivered, "b": content.Retracted} {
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

func TestAFailedFileIsUnfinishedUntilItArrives(t *testing.T) {
	u := Unfinished{}
	u.note(&content.Event{Kind: content.Failed, Reason: "subscription refused"})
	u.note(&content.Event{Kind: content.Failed, File: filemq.Entry{Path: "modified", Deleted: true}})
	u.note(&content.Event{Kind: content.Failed, File: filemq.Entry{Path: "a"}})
	if err := u.Err(); err == nil || !strings.Contains(err.Error(), "1 file incomplete: a;") {
		t.Errorf("after the failure: %v", err)
	}
	u.note(&content.Event{Kind: content.Delivered, File: filemq.Entry{Path: "a"}})
	if err := u.Err(); err != nil {
		t.Errorf("after the retry: %v", err)
	}
}

func TestUnfinishedLimitsItsNamesWithoutHidingAFailure(t *testing.T) {
	u := Unfinished{}
	for i := range maxUnfinished {
		u.Add(strconv.Itoa(i))
	}
	u.Add("0")
	if err := u.Err(); err == nil || !strings.Contains(err.Error(), "stopped with 10000 files incomplete") {
		t.Errorf("at the limit: %v", err)
	}
	u.Add("one more")
	if len(u.names) != maxUnfinished {
		t.Errorf("%d names are stored", len(u.names))
	}
	for i := range maxUnfinished {
		u.Remove(strconv.Itoa(i))
	}
	if err := u.Err(); err == nil || !strings.Contains(err.Error(), "more than 10000 files") {
		t.Errorf("above the limit: %v", err)
	}
}
