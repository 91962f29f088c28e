package ui

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestPastedLinesAreNotCommands(t *testing.T) {
	for _, tt := range []struct {
		typed, pasted string
		want          Input
	}{
		{"", "/quit\n", Input{Line: "/quit"}},
		{"", "/quit\r\nnow", Input{Line: "/quit\nnow", IsText: true}},
		{"", "  // a\r\tb\r", Input{Line: "  // a\n\tb", IsText: true}},
		{"/w bob ", "/etc\n/usr", Input{Line: "/w bob /etc\n/usr"}},
	} {
		if got := inputOf(tt.typed + draftOf(tt.pasted)); got != tt.want {
			t.Errorf("%q after %q is %+v, want %+v", tt.pasted, tt.typed, got, tt.want)
		}
	}
}

func TestPasteReader(t *testing.T) {
	keys := "a\x1b[A" + pasteStart + "b\r\x03c" + pasteEnd + altEnter + pasteStart + strings.Repeat("x", 20_000) + pasteEnd + "\r"
	var refusal string
	got, err := io.ReadAll(newPasteReader(iotest.OneByteReader(strings.NewReader(keys)), func(text string) { refusal = text }))
	if want := "a\x1b[A" + pasteStart + "b" + draftBreak + "c" + pasteEnd + draftBreak + "\r"; err != nil || string(got) != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
	if !strings.Contains(refusal, "19.5 KiB is too long") {
		t.Errorf("the refusal is %q", refusal)
	}
}
