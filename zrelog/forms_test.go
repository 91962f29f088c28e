package zrelog

import (
	"fmt"
	"slices"
	"testing"
)

// A collector that subscribes to RECORD gets each record once. One that subscribes to
// everything gets both forms, and one that subscribes to LOG gets only that.
func TestMessageFormatsSentToACollector(t *testing.T) {
	for name, c := range map[string]struct {
		prefixes []string
		want     []string
	}{
		"all":               {[]string{""}, []string{"2 e", "1 e", "2 i", "1 i"}},
		"protocol":          {[]string{signature}, []string{"2 e", "1 e", "2 i", "1 i"}},
		"LOG":               {[]string{signature + "\x01"}, []string{"1 e", "1 i"}},
		"RECORD":            {[]string{signature + "\x02"}, []string{"2 e", "2 i"}},
		"both by name":      {[]string{signature + "\x01", signature + "\x02"}, []string{"2 e", "2 i"}},
		"errors":            {[]string{signature + "\x01\x01"}, []string{"1 e"}},
		"errors, as RECORD": {[]string{signature + "\x02\x01", signature}, []string{"2 e", "2 i", "1 i"}},
		"one event":         {[]string{signature + "\x02\x03\x00"}, []string{"2 i"}},
		"a node":            {[]string{signature + "\x01\x03\x00\xff\xff\xff", signature + "\x01\x01"}, []string{"1 e"}},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := mesh(t)
			node, s := start(t, cfg, "node"), listen(t, append(c.prefixes, signature+"\x02\x04")...)
			r := attach(t, node, Options{Level: Debug})
			collector := start(t, collects(cfg, s.endpoint()), "collector")
			entered(t, node, collector)
			r.Log(Error, "e", nil)
			r.Log(Info, "i", nil)
			r.Log(Debug, "end", nil)
			var got []string
			for {
				frame := wait(t, s.frames, "log message")
				rec := parse(t, frame)
				if rec.Text == "end" {
					break
				}
				if rec.Event == Text {
					got = append(got, fmt.Sprintf("%d %s", frame[2], rec.Text))
				}
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
