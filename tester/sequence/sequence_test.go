package sequence

import (
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

func sample() *Diagram {
	a, b, c := zre.ID{0xa0}, zre.ID{0xb0}, zre.ID{0xc0}
	d := New(a, b)
	for _, r := range []history.Record{
		{At: 1 * time.Second, Kind: history.Up, Node: a, Life: 1, Name: "alice"},
		{At: 1 * time.Second, Kind: history.Up, Node: b, Life: 1, Name: "<bob>"},
		{At: 2 * time.Second, Kind: history.Wire, Node: a, Peer: b, Text: "HELLO seq 1"},
		{At: 2 * time.Second, Kind: history.Wire, Node: a, Peer: c, Text: "HELLO seq 1, to another"},
		{At: 3 * time.Second, Kind: history.Read, Node: b, Peer: a, Text: "HELLO seq 1"},
		{At: 3 * time.Second, Kind: history.Enter, Node: b, Peer: a},
		{At: 4 * time.Second, Kind: history.Fault, Node: a, Text: "cut"},
		{At: 5 * time.Second, Kind: history.Wire, Node: b, Peer: a, Text: "PING seq 2"},
		{At: 6 * time.Second, Kind: history.Exit, Node: b, Peer: a, Reason: "closed", Lost: 3},
		{At: 7 * time.Second, Kind: history.Crashed, Node: a},
	} {
		d.Take(&r)
	}
	return d
}

func TestText(t *testing.T) {
	const want = `
                alice                                                   <bob>
            1s  * up, life 1                                            |
            1s  |                                                       * up, life 1
            2s  |- HELLO seq 1 ---------------------------------------->|
            3s  |                                                       * ENTER
            4s  ~ cut
            5s  |x----------------------------------------- PING seq 2 -|
            6s  |                                                       * EXIT closed, lost 3
            7s  * crashed                                               |
`
	if got := "\n" + sample().Text(); got != want {
		t.Errorf("got%s\nwant%s", got, want)
	}
}

func TestSVGIsWellFormed(t *testing.T) {
	svg := sample().SVG()
	dec := xml.NewDecoder(strings.NewReader(svg))
	for {
		if _, err := dec.Token(); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatalf("%v in\n%s", err, svg)
		}
	}
	for _, want := range []string{"&lt;bob&gt;", "HELLO seq 1<", "EXIT closed, lost 3", "#c00"} {
		if !strings.Contains(svg, want) {
			t.Errorf("it lacks %q", want)
		}
	}
}

func TestDiagramsAreBounded(t *testing.T) {
	d := New(zre.ID{1}, zre.ID{2})
	for range maxRows + 5 {
		d.Take(&history.Record{Kind: history.Fault, Text: "again"})
	}
	if len(d.rows) != maxRows || !strings.HasSuffix(d.Text(), "\n5 more rows are omitted\n") {
		t.Errorf("%d lines", len(d.rows))
	}
}
