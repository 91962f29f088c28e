package link

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

// A complete message that follows a series in the same read is delivered immediately, even if it
// is very short.
func TestMessageAfterASeriesIsNotDelayed(t *testing.T) {
	_, messages := seriesOf(rand.New(rand.NewPCG(3, 4)), 41, 200)
	var o outbox
	o.addSeries([seriesHead]byte(headOf(41)), messages)
	stream := written(t, &o)
	for _, last := range [][][]byte{frames("", ""), frames("a", "b"), frames("abc", "def"), frames("", "", "")} {
		d := &decoder{limits: Limits{}.withDefaults()}
		var b Batch
		rest, err := d.decode(&b, append(bytes.Clone(stream), encode(last)...))
		if err != nil || len(rest) > 0 || b.Len() != len(messages)+1 || !sameFrames(b.Message(len(messages)), last) {
			t.Errorf("%q: %d messages, %x left, %v", last, b.Len(), rest, err)
		}
	}
}

// Incrementing the number of a series must not carry beyond its two bytes, where the length of
// the frame stands.
func TestSeriesNumberDoesNotOverflow(t *testing.T) {
	highest := bytes.Repeat([]byte{0xff}, seriesHead)
	wire := encode([][]byte{highest, make([]byte, 200)})
	want := [][][]byte{{highest, make([]byte, 200)}}
	for range 40 {
		msg := [][]byte{make([]byte, seriesHead+1), make([]byte, 100)}
		wire, want = append(wire, encode(msg)...), append(want, msg)
	}
	got, _, err := feed(new(decoder), wire)
	if err != nil {
		t.Fatal(err)
	}
	sameConversation(t, got, want)
}

// Where the number of a series wraps, the rest becomes another batch, so that neither batch
// needs an index. The rest is copied, so this happens only once in each read.
func TestSeriesIsSplitWhereItsNumberWraps(t *testing.T) {
	_, messages := seriesOf(rand.New(rand.NewPCG(5, 6)), 0, 400)
	var o outbox
	o.addSeries([seriesHead]byte(headOf(65_436)), messages[:100])
	o.addSeries([seriesHead]byte(headOf(0)), messages[100:200])
	highest := [seriesHead]byte(headOf(65_535))
	o.addSeries(highest, messages[200:201])
	o.addSeries(highest, messages[201:202])
	d := &decoder{limits: Limits{}.withDefaults()}
	var first, second, third Batch
	rest, err := d.decode(&first, written(t, &o))
	if n, _ := first.Series(); n != 100 || !d.decodeAgain || err != nil {
		t.Fatalf("a series of %d, parted %v, %v; want 100, parted", n, d.decodeAgain, err)
	}
	if rest, err = d.decode(&second, rest); second.Len() != 102 || d.decodeAgain || len(rest) > 0 || err != nil {
		t.Fatalf("%d messages follow, parted %v, %x left, %v; want 102 and no more", second.Len(), d.decodeAgain, rest, err)
	}

	o.addSeries([seriesHead]byte(headOf(0)), messages)
	if _, err = d.decode(&third, written(t, &o)); err != nil {
		t.Fatal(err)
	}
	if n, _ := third.Series(); n != len(messages) {
		t.Errorf("a series of %d in the next read, want %d", n, len(messages))
	}
}
