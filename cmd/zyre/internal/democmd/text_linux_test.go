package democmd

import (
	"io"
	"strings"
	"testing"
	"unicode/utf8"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

func TestNarratorFitsTheTerminal(t *testing.T) {
	t.Setenv("NO_COLOR", "1")
	story := strings.Repeat("a few words ", 50)
	for columns, want := range map[uint16]int{10: console.MinPageWidth, 40: 40, 200: console.PageWidth} {
		user, tty := clitest.OpenPTY(t)
		if err := unix.IoctlSetWinsize(int(user.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 20, Col: columns}); err != nil {
			t.Fatal(err)
		}
		shown := clitest.NewOutput()
		go func() { _, _ = io.Copy(shown, user) }() // ends when user is closed
		n := newTextWriter(tty)
		n.para(story)
		n.fact("%s", story)
		n.title("The end")
		if !shown.Await("The end\r\n") {
			t.Fatalf("%d columns: shown: %q", columns, shown)
		}
		longest := 0
		for line := range strings.Lines(shown.String()) {
			longest = max(longest, utf8.RuneCountInString(strings.TrimRight(line, "\r\n")))
		}
		if longest > want || longest < want-len("words ") {
			t.Errorf("%d columns: the longest line has %d, want %d or little less", columns, longest, want)
		}
	}
}
