package console

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

func TestTerminalsDecideWidthAndColors(t *testing.T) {
	terminal, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Skip(err)
	}
	defer terminal.Close()
	for columns, want := range map[uint16]int{0: 80, 19: 20, 21: 21, 79: 79, 81: 80} {
		if err := unix.IoctlSetWinsize(int(terminal.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 20, Col: columns}); err != nil {
			t.Fatal(err)
		}
		if got := PageWidthOf(terminal); got != want {
			t.Errorf("%d columns: the page has %d, want %d", columns, got, want)
		}
	}
	for _, c := range []struct {
		term, noColor    string
		escapes, colored bool
	}{{"xterm", "", true, true}, {"xterm", "1", true, false}, {"dumb", "", false, false}} {
		t.Setenv("TERM", c.term)
		t.Setenv("NO_COLOR", c.noColor)
		if IsTerminal(terminal) != c.escapes || PaletteOf(terminal).On != c.colored || !NewPrinter(terminal, false).W.terminal {
			t.Errorf("%+v: escapes %t, colors %t", c, IsTerminal(terminal), PaletteOf(terminal).On)
		}
	}
	t.Setenv("TERM", "xterm")
	file, err := os.Create(filepath.Join(t.TempDir(), "file"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if IsTerminal(file) || PaletteOf(file).On || PageWidthOf(file) != 80 {
		t.Error("a file is taken for a terminal")
	}
}
