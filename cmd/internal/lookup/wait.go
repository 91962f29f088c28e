package lookup

import (
	"fmt"
	"io"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
)

// A Wait is the rule for how long a command waits for peers.
type Wait = waitrule.Wait[*zyre.Node]

// NoticeOn returns a Wait.Notice that writes to stderr if that is a terminal.
func NoticeOn(stderr io.Writer) func(whom string, hasRecipient bool) {
	return func(whom string, hasRecipient bool) {
		if !console.IsAnyTerminal(stderr) {
			return
		}
		text := "zyre: waiting for "
		if hasRecipient {
			text = "zyre: also waiting for "
		}
		if console.IsTerminal(stderr) {
			text = "\r\x1b[K" + text // It replaces a progress bar.
		}
		_, _ = fmt.Fprintln(stderr, text+console.Escape(whom))
	}
}
