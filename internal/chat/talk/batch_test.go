package talk

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestBatchesAreDistinguished(t *testing.T) {
	f := newFixture(t)
	for range 2 { // in the same millisecond
		f.must(f.host.Send(t.Context(), Conversation{Room: FirstRoom}, f.staged(f.host, "dir/a", "a"), f.staged(f.host, "dir/b", "b")))
	}
	m := f.want(FirstRoom, "", "", "", "")
	for i := range m {
		check.Equal(t, "batch", m[i].Batch, Batch{ID: m[i/2*2].Batch.ID, Index: i % 2, Count: 2})
	}
	check.Equal(t, "same ID", m[0].Batch.ID == m[2].Batch.ID, false)

	r := f.room(FirstRoom).Entries()[0].Record
	for name, change := range map[string]func(*record){
		"node":  func(r *record) { r.From.Node = bobID },
		"guest": func(r *record) { r.From.Guest = miaID },
		"room":  func(r *record) { r.Room = "TEA" },
		"count": func(r *record) { r.Text = "1/3" },
	} {
		other := r
		change(&other)
		check.Equal(t, "joins with another "+name, other.Batch().ID == r.Batch().ID, false)
	}
}

func TestOnlyAValidCaptionMakesABatch(t *testing.T) {
	for text, count := range map[string]int{
		"1/2": 2, "1000/1000": 1000, "1/1001": 0, "0/2": 0, "3/2": 0, "1/1": 0, "01/2": 0, "1/2 ": 0, "+1/2": 0, "": 0,
	} {
		check.Equal(t, text, (&record{Text: text, File: File{Name: "a"}}).Batch().Count, count)
	}
	check.Equal(t, "without a file", (&record{Text: "1/2"}).Batch(), Batch{})
}
