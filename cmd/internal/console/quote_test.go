package console

import (
	"io"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func allBytes() string {
	var all []byte
	for c := range 256 {
		all = append(all, byte(c))
	}
	return string(all)
}

func FuzzAppendQuotedAgreesWithStrconv(f *testing.F) {
	for _, text := range []string{"", allBytes(), `say "it's \"`, "é\u00a0\u00ad\u2028\ufffd😀\U000e0001\U0010ffff", "\xe2\x82a\xed\xa0\x80\xc3"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		check.Equal(t, "quoted", string(appendQuoted([]byte("before"), []byte(text))), "before"+strconv.Quote(text))
	})
}

// BenchmarkEvent measures how fast "zyre listen" formats messages for a file or a pipe.
func BenchmarkEvent(b *testing.B) {
	const reading = `{"sensor":"attic","temperature":21.5,"note":"the window is open"}` + "\n"
	for name, frame := range map[string]string{
		"small":  reading,
		"json":   strings.Repeat(reading, 1000),
		"prose":  strings.Repeat("The window in the attic has been open since yesterday evening.\n", 1000),
		"binary": strings.Repeat(allBytes(), 256),
	} {
		b.Run(name, func(b *testing.B) {
			p := NewPrinter(io.Discard, false)
			ev := zyre.Event{Kind: zyre.Shout, Name: "ann", Group: "G", Frames: [][]byte{[]byte(frame)}}
			b.SetBytes(int64(len(frame)))
			for b.Loop() {
				p.Event(&ev)
			}
		})
	}
}
