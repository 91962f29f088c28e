package apptest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
)

func TestLinesStayShortText(t *testing.T) {
	input := "plain\r\n\n\x1b[2J\xff\ttab\n" + strings.Repeat("ä", 1<<20) + "\nno end"
	var got []string
	readLines(strings.NewReader(input), func(line []byte) { got = append(got, lineText(line)) })
	long := strings.Repeat("ä", maxLine/2) + "… (line truncated)"
	if want := []string{"plain", "", `\x1b[2J\xff` + "\ttab", long, "no end"}; !slices.Equal(got, want) {
		t.Errorf("got %.50q, want %.50q", got, want)
	}
}

func TestAFloodKeepsItsBeginningAndEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const lines = 100_000
		events := make(chan Event, lines)
		output := newThrottle("host-1", func(e Event) { events <- e })
		var want []string
		for i := range lines {
			output.onLine(fmt.Append(nil, i))
			if i == burstLines {
				want = append(want, fmt.Sprint("lines omitted: ", lines-burstLines-tailLines))
			}
			if i < burstLines || i >= lines-tailLines {
				want = append(want, fmt.Sprint(i))
			}
		}
		for _, text := range want { // the end comes without a call of flush
			if e := <-events; e.Text != text || e.Source != "host-1" {
				t.Fatalf("got %+v, want %q", e, text)
			}
		}
	})
}
