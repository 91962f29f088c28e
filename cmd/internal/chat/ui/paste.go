package ui

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// A draft is the text of the input line. The line editors support neither newlines nor tabs, so Unicode
// noncharacters stand in for them.
const (
	draftBreak = "\ufdd0"
	draftTab   = "\ufdd1"
	draftSlash = "\ufdd2" // a slash that does not start a command
)

var (
	toDraft    = strings.NewReplacer("\r\n", draftBreak, "\r", draftBreak, "\n", draftBreak, "\t", draftTab)
	fromDraft  = strings.NewReplacer(draftBreak, "\n", draftTab, "\t", draftSlash, "/")
	shownDraft = strings.NewReplacer(draftBreak, "↵", draftTab, "→", draftSlash, "/")
)

// draftOf converts pasted text to a draft. A paste of several lines is never a command.
func draftOf(pasted string) string {
	pasted = strings.Trim(pasted, "\r\n")
	visible := strings.TrimLeftFunc(pasted, IsInvisible)
	if rest, ok := strings.CutPrefix(visible, "/"); ok && strings.ContainsAny(rest, "\r\n") {
		pasted = strings.TrimSuffix(pasted, visible) + draftSlash + rest
	}
	return toDraft.Replace(pasted)
}

// inputOf converts a draft back to input.
func inputOf(draft string) Input {
	before, _, hasSlash := strings.Cut(draft, draftSlash)
	return Input{
		Line:   strings.TrimRight(fromDraft.Replace(draft), "\n"),
		IsText: hasSlash && strings.TrimLeftFunc(before, IsInvisible) == "",
	}
}

// pasteRefusal returns the notice for a paste that would make the input line too long.
func pasteRefusal(size int) string {
	return fmt.Sprintf("Not pasted: %s is too long for a message, which is limited to %d bytes. Send it with /file.", usertext.Size(int64(size)), talk.MaxText)
}

// What terminals send around a paste, and for Alt+Enter.
const (
	pasteStart = "\x1b[200~"
	pasteEnd   = "\x1b[201~"
	altEnter   = "\x1b\r"
)

// A pasteReader passes the keys of a terminal to package term, with each paste as a draft.
type pasteReader struct {
	in     *bufio.Reader
	refuse func(notice string)
	ready  bytes.Buffer
}

func newPasteReader(in io.Reader, refuse func(notice string)) *pasteReader {
	return &pasteReader{in: bufio.NewReader(in), refuse: refuse}
}

func (r *pasteReader) Read(b []byte) (int, error) {
	for r.ready.Len() == 0 {
		var err error
		switch {
		case r.skip(pasteStart):
			err = r.readPaste()
		case r.skip(altEnter):
			r.ready.WriteString(draftBreak)
		case r.skip("\r\n"):
			r.ready.WriteByte('\r')
		default:
			_, err = io.CopyN(&r.ready, r.in, 1)
		}
		if err != nil {
			return 0, err
		}
	}
	return r.ready.Read(b)
}

// skip drops keys if they come next. It waits for the rest of an escape sequence, and of nothing else.
func (r *pasteReader) skip(keys string) bool {
	for n := 1; n <= len(keys); n++ {
		if keys[0] != '\x1b' && r.in.Buffered() < n {
			return false
		}
		if next, _ := r.in.Peek(n); string(next) != keys[:n] { // the next read returns the error again
			return false
		}
	}
	_, _ = r.in.Discard(len(keys)) // they are in the buffer
	return true
}

func (r *pasteReader) readPaste() error {
	var text []byte
	size := 0
	for ; !r.skip(pasteEnd); size++ {
		b, err := r.in.ReadByte()
		if err != nil {
			return err
		}
		isControl := b < ' ' && b != '\r' && b != '\n' && b != '\t'
		if size < talk.MaxText && !isControl {
			text = append(text, b)
		}
	}
	if size > talk.MaxText {
		r.refuse(pasteRefusal(size))
		return nil
	}
	// Package term stops reading at a replacement character.
	valid := strings.ReplaceAll(strings.ToValidUTF8(string(text), "?"), "\ufffd", "?")
	r.ready.WriteString(pasteStart + draftOf(valid) + pasteEnd)
	return nil
}
