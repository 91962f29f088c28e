// Package sequence is part of tester: it draws a sequence diagram for two nodes of a history.
// Messages are shown as arrows, with application events beside them.
package sequence

import (
	"fmt"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// maxRows limits a diagram, since longer ones are unreadable.
const maxRows = 10_000

// Diagram collects the records about a pair of nodes. Use New to make one.
type Diagram struct {
	ids   [2]zre.ID
	names [2]string
	rows  []row
	sent  [2][]int // rows of the messages in flight from each node, oldest first
	cut   int      // number of records left out
}

// row is a line of the diagram.
type row struct {
	at    time.Duration
	who   int // 0 or 1 for a node, 2 for the tester
	text  string
	arrow bool
	// arrived is when a message arrived; 0 if it did not.
	arrived time.Duration
}

// New returns a diagram of two nodes, from left to right.
func New(left, right zre.ID) *Diagram {
	return &Diagram{ids: [2]zre.ID{left, right}, names: [2]string{history.Short(left), history.Short(right)}}
}

// Take adds r if it concerns the pair.
func (d *Diagram) Take(r *history.Record) {
	who := 2
	for i, id := range d.ids {
		if r.Node == id {
			who = i
		}
	}
	concernsPair := who < 2 || r.Node.IsZero()
	switch {
	case r.Kind == history.Fault && concernsPair:
		d.add(row{at: r.At, who: 2, text: r.Text})
	case who == 2:
	case r.Kind == history.Up:
		if r.Name != "" {
			d.names[who] = r.Name
		}
		d.add(row{at: r.At, who: who, text: fmt.Sprintf("up, life %d", r.Life)})
	case r.Kind == history.Crashed, r.Kind == history.Closed:
		d.add(row{at: r.At, who: who, text: r.Kind.String()})
	case r.Peer != d.ids[1-who]:
	case r.Kind == history.Wire:
		if d.add(row{at: r.At, who: who, text: r.Text, arrow: true}) {
			d.sent[who] = append(d.sent[who], len(d.rows)-1)
		}
	case r.Kind == history.Read:
		d.arrive(1-who, r)
	case r.Kind >= history.Enter && r.Kind < history.Quiet && r.Kind != history.Whisper && r.Kind != history.Shout:
		d.add(row{at: r.At, who: who, text: about(r)})
	}
}

// about returns a short description of an event.
func about(r *history.Record) string {
	s := r.Kind.String()
	if r.Group != "" {
		s += " " + r.Group
	}
	if r.Kind == history.Exit {
		s += fmt.Sprintf(" %s, lost %d", r.Reason, r.Lost)
	}
	return s
}

func (d *Diagram) add(r row) bool {
	if len(d.rows) >= maxRows {
		d.cut++
		return false
	}
	d.rows = append(d.rows, r)
	return true
}

// arrive finds the message that was read. Earlier ones with another text were lost with
// their connection.
func (d *Diagram) arrive(from int, r *history.Record) {
	for i, n := range d.sent[from] {
		if d.rows[n].text == r.Text {
			d.rows[n].arrived = max(r.At, 1)
			d.sent[from] = append(d.sent[from][:i:i], d.sent[from][i+1:]...)
			return
		}
	}
}

const width = 56 // characters between the two nodes

// Text draws the diagram as plain text, with one line per record. The arrow of a lost message ends
// in an x.
func (d *Diagram) Text() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%14s  %-*s%s\n", "", width, d.names[0], d.names[1])
	for _, r := range d.rows {
		fmt.Fprintf(&b, "%14s  ", r.at)
		switch {
		case r.arrow:
			b.WriteString(arrow(r))
		case r.who == 0:
			fmt.Fprintf(&b, "* %-*s|", width-2, r.text)
		case r.who == 1:
			fmt.Fprintf(&b, "|%*s* %s", width-1, "", r.text)
		default:
			fmt.Fprintf(&b, "~ %s", r.text)
		}
		b.WriteByte('\n')
	}
	if d.cut > 0 {
		fmt.Fprintf(&b, "%d more rows are omitted\n", d.cut)
	}
	return b.String()
}

func arrow(r row) string {
	text := r.text
	if len(text) > width-8 {
		text = text[:width-11] + "..."
	}
	line := strings.Repeat("-", width-1-len(text)-4)
	head := ">"
	if r.arrived == 0 {
		head = "x"
	}
	if r.who == 0 {
		return fmt.Sprintf("|- %s %s%s|", text, line, head)
	}
	if r.arrived != 0 {
		head = "<"
	}
	return fmt.Sprintf("|%s%s %s -|", head, line, text)
}

// SVG draws the diagram as an SVG image. Time runs downwards.
func (d *Diagram) SVG() string {
	const left, right, step = 260, 760, 18
	var b strings.Builder
	height := 60 + step*len(d.rows)
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" width="1020" height="%d" font-family="monospace" font-size="11">`+"\n", height)
	b.WriteString(`<defs><marker id="a" markerWidth="8" markerHeight="8" refX="7" refY="3" orient="auto"><path d="M0,0 L7,3 L0,6 z"/></marker></defs>` + "\n")
	x := [2]int{left, right}
	for i, name := range d.names {
		fmt.Fprintf(&b, `<text x="%d" y="20" text-anchor="middle" font-weight="bold">%s</text>`+"\n", x[i], usertext.XML(name))
		fmt.Fprintf(&b, `<line x1="%d" y1="28" x2="%d" y2="%d" stroke="#888"/>`+"\n", x[i], x[i], height-10)
	}
	for i, r := range d.rows {
		y := 45 + step*i
		fmt.Fprintf(&b, `<text x="4" y="%d" fill="#666">%s</text>`+"\n", y, r.at)
		text := usertext.XML(r.text)
		switch {
		case r.arrow:
			from, to, color, mark := x[r.who], x[1-r.who], "#000", ` marker-end="url(#a)"`
			if r.arrived == 0 {
				to = (from + to) / 2
				color = "#c00"
				mark = ""
			}
			fmt.Fprintf(&b, `<line x1="%d" y1="%d" x2="%d" y2="%d" stroke="%s"%s/>`+"\n", from, y, to, y+4, color, mark)
			fmt.Fprintf(&b, `<text x="%d" y="%d" text-anchor="middle" fill="%s">%s</text>`+"\n", (left+right)/2, y-2, color, text)
		case r.who == 0:
			fmt.Fprintf(&b, `<text x="%d" y="%d" text-anchor="end" font-weight="bold">%s</text>`+"\n", left-6, y, text)
		case r.who == 1:
			fmt.Fprintf(&b, `<text x="%d" y="%d" font-weight="bold">%s</text>`+"\n", right+6, y, text)
		default:
			fmt.Fprintf(&b, `<text x="%d" y="%d" text-anchor="middle" fill="#a60">%s</text>`+"\n", (left+right)/2, y, text)
		}
	}
	b.WriteString("</svg>\n")
	return b.String()
}
