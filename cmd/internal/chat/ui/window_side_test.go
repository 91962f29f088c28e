package ui

import (
	"fmt"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestSideFits(t *testing.T) {
	s := side{room: "TEA", self: "ann", rooms: []sideRoom{{"CHAT", 3, 2}, {"TEA", 1, 5}}, whispers: 20}
	for i := range 40 {
		s.here = append(s.here, sidePerson{label: fmt.Sprintf("somebody with the number %d", i), state: zyre.Ready, whispers: 1})
	}
	for _, height := range []int{1, 8, 60} {
		rows := s.draw(sideWidth, height, console.Palette{})
		if len(rows) != height {
			t.Errorf("%d rows, want %d", len(rows), height)
		}
		for _, row := range rows {
			if ansi.StringWidth(row) > sideWidth {
				t.Errorf("%q is too wide", row)
			}
		}
	}
	drawn := strings.Join(s.draw(sideWidth, 8, console.Palette{}), "\n")
	for _, want := range []string{"CHAT 2 •3", "▸ TEA 5\n", "People 41", "ann (you)", "… •1", "… 39 more"} {
		if !strings.Contains(drawn, want) {
			t.Errorf("%q is missing:\n%s", want, drawn)
		}
	}
	if got := s.title(false); got != "(23) zyre chat" {
		t.Errorf("the title is %q", got)
	}
}
