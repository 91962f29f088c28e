package ui

import (
	"io"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

func TestOnlyAnAuthorHasAnIdentity(t *testing.T) {
	ann := talk.Who{Name: "ann", Member: "ann"}
	guest := talk.Who{Guest: "1234", Name: "Mia", Host: "ann", Member: "ann"}
	for _, tt := range []struct {
		message talk.Message
		ends    string
	}{
		{talk.Message{From: ann}, `"key":"k","member":"ann","time":"0001-01-01T00:00:00Z"}`},
		{talk.Message{From: ann, PassedOn: true}, `[""],"time":"0001-01-01T00:00:00Z"}`},
		{talk.Message{From: ann, FromDevice: true}, `[""],"time":"0001-01-01T00:00:00Z"}`},
		{talk.Message{From: talk.Who{Name: "ann"}}, `[""],"time":"0001-01-01T00:00:00Z"}`},
		{talk.Message{From: guest}, `[""],"time":"0001-01-01T00:00:00Z","guest":{"id":"1234","host":"ann"}}`},
	} {
		var out strings.Builder
		j := newJSONLines(console.NewPrinter(&out, true), io.Discard, NewStyle(console.Palette{}, nil))
		j.print("SHOUT", tt.message, console.Identity{Key: "k", Member: "ann"})
		j.Refresh()
		if !strings.HasSuffix(out.String(), tt.ends+"\n") {
			t.Errorf("%s does not end with %s", &out, tt.ends)
		}
	}
}
