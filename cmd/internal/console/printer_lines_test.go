package console

import (
	"bytes"
	"strings"
	"sync"
	"testing"
)

// Service handlers may print at the same time as the command.
func TestPrinterKeepsLinesWhole(t *testing.T) {
	const printers, lines = 4, 500
	var out bytes.Buffer
	p := NewPrinter(&out, false)
	var wg sync.WaitGroup
	for range printers {
		wg.Go(func() {
			for range lines {
				p.Linef("%s", strings.Repeat("x", 60))
				if err := p.Flush(); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	want := strings.Repeat(strings.Repeat("x", 60)+"\n", printers*lines)
	if out.String() != want {
		t.Errorf("got %d bytes with broken lines, want %d lines of 60", out.Len(), printers*lines)
	}
}
