package console

import (
	"os"

	"golang.org/x/sys/windows"
)

// enableEscapes turns on ANSI escape codes for a console, and reports whether that worked. Consoles
// before Windows 10 do not support them.
func enableEscapes(f *os.File) bool {
	console := windows.Handle(f.Fd())
	var mode uint32
	if windows.GetConsoleMode(console, &mode) != nil {
		return false
	}
	return mode&windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING != 0 ||
		windows.SetConsoleMode(console, mode|windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING) == nil
}
