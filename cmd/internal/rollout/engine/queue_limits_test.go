package engine

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func open(t *testing.T, e *Queue, from Sender, files ...Asked) *Query {
	t.Helper()
	q, err := e.Open("run", from, files)
	if err != nil {
		t.Fatal(err)
	}
	return q
}

func TestRefusalsAreLimited(t *testing.T) {
	e := NewQueue(new(script), false)
	fail := func(i int) { e.TransferFailed(File{Name: strconv.Itoa(i)}, zre.ID{}, "full") }
	for i := range 4096 {
		fail(i)
	}
	fail(0) // replaces a refusal, and so needs no room
	if len(e.refusals) != 4096 {
		t.Fatalf("%d refusals at the limit", len(e.refusals))
	}
	fail(4096)
	if len(e.refusals) != 1 {
		t.Errorf("%d refusals after the limit", len(e.refusals))
	}
}

func TestRecordsWithoutAFileAreLimited(t *testing.T) {
	e := NewQueue(new(script), false)
	admit := func(name string) File {
		f := File{Name: name, SHA256: "2"}
		if err := e.Admit(f, Sender{}, &Offer{Stamp: "gw:2", Fresh: true}); err != nil {
			t.Fatal(err)
		}
		return f
	}
	stored := []Record{{Path: "restored", SHA256: "2", Stamp: "gw:2", Seen: "gw:2"}, {Path: "lost", SHA256: "2"}}
	e.RestoreRecords([]Delivery{{File: File{Name: "restored", SHA256: "2"}}}, stored)
	e.Delivered(admit("delivered"), Sender{})
	deleted := admit("deleted")
	e.Delivered(deleted, Sender{})
	e.Retracted(deleted)
	for i := range 100_000 - 2 { // in addition to "lost" and "deleted"
		admit(strconv.Itoa(i))
	}
	if len(e.records) != 100_002 {
		t.Fatalf("%d records at the limit", len(e.records))
	}
	e.TakeEffects()
	admit("next")
	if got := slices.Sorted(maps.Keys(e.records)); !slices.Equal(got, []string{"delivered", "next", "restored"}) {
		t.Errorf("the records after the limit are %.10v", got[:min(len(got), 10)])
	}
	if got := len(e.TakeEffects().Records); got != 100_001 {
		t.Errorf("%d records are stored, want the deletions and the new one", got)
	}
}

func TestAnotherQueryIsExpectedAfterAFullOne(t *testing.T) {
	gw := Sender{ID: zre.ID{1}}
	for count, want := range map[int]bool{255: true, 256: false} {
		e := NewQueue(new(script), false)
		files := make([]Asked, count)
		for i := range files {
			files[i].File.Name = strconv.Itoa(i)
		}
		e.Close(open(t, e, gw, files...), []zre.ID{gw.ID})
		if got := e.IsServed(gw.ID); got != want {
			t.Errorf("after a query of %d files, IsServed is %v", count, got)
		}
	}
}

func TestReasonsAreTruncated(t *testing.T) {
	e := NewQueue(new(script), false)
	long := strings.Repeat("x", MaxReason+1)
	q := open(t, e, Sender{}, Asked{File: parseFile("a@1")}, Asked{File: parseFile("b@1"), Declined: long})
	e.TransferFailed(parseFile("a@1"), zre.ID{}, long)
	updates, _ := q.TakeUpdates()
	if len(updates) != 2 || len(updates[0].Reason) != MaxReason || len(updates[1].Reason) != MaxReason {
		t.Errorf("got %.20v", updates)
	}
	if updates, _ := q.TakeUpdates(); updates == nil || len(updates) > 0 {
		t.Errorf("got %#v, want an empty list", updates)
	}
}
