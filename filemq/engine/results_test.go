package engine

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// committingClient returns a client that is committing the empty files /a, /b and /c, with the serials 1 to 3.
func committingClient(isAsked bool) *Client {
	c := NewClient(ClientConfig{})
	c.Options.Reports = true
	c.server = server{state: open, link: 1, flow: newFlowControl(c.cfg.Limits.Window)}
	c.subs = []*subscription{{path: "/", repairAt: mono.Never}}
	for i, path := range []string{"/a", "/b", "/c"} {
		m := wire.Msg{Kind: wire.CHEEZBURGER, Op: wire.Create, Name: path, EOF: true, Headers: headersOf(&Entry{SHA256: SHA256{1}})}
		(&client{reports: isAsked}).requestResult(&m.Headers, uint64(7+i))
		c.Step(0, &Read{Link: 1, Msgs: []wire.Msg{m}}, new(Effects))
	}
	return c
}

func TestAStoppedClientReportsItsLastFilesInOneBatch(t *testing.T) {
	var fx Effects
	c := committingClient(true)
	c.Stop(&fx)
	for serial := range uint64(3) {
		check.Equal(t, "messages before the last commit", len(fx.Sends), 0)
		c.Step(0, &Kept{Serial: serial + 1}, &fx)
	}
	check.Equal(t, "messages", len(fx.Sends), 2)
	check.Equal(t, "the last one", fx.Sends[1].Msg.Kind, wire.KTHXBAI)
	records, _ := fx.Sends[0].Msg.Options.Get(optionStored)
	for length := range len(records) + 1 { // A truncated record is ignored.
		s, got := NewServer(ServerConfig{}), ""
		s.Options.Observe = func(f verdict.Fact) { got += fmt.Sprint(f.Path, f.Revision) }
		s.readStored(new(client), records[:length])
		check.Equal(t, "the facts", got, "/a7/b8/c9"[:length/(storedRecordBytes+2)*3])
	}
}

func TestOnlyAServerThatAsksGetsResults(t *testing.T) {
	for isAsked, want := range map[bool]string{false: "X-HELD X-HELD", true: "X-HELD X-CAUSE X-HELD X-DECLINED X-STORED"} {
		var fx Effects
		c := committingClient(isAsked)
		c.Step(0, &Kept{Serial: 1}, &fx)
		c.Step(0, &Kept{Serial: 2, Err: errors.New("disk full")}, &fx)
		c.Step(0, &Kept{Serial: 3, Err: errors.New("denied by a rule"), Never: true}, &fx)
		var options []string
		for _, send := range fx.Sends {
			for name := range send.Msg.Options.All() {
				options = append(options, string(name))
			}
		}
		check.Equal(t, "the options", strings.Join(options, " "), want)
	}
}

func TestAServerRecognizesDamagedContentByItsText(t *testing.T) {
	const released = `dirstore: "a": filemq: content does not match the announcement: 1 bytes, expected 2`
	for cause, want := range map[string]bool{released: true, "disk full": false} {
		var report wire.Msg
		report.Options.Add(optionCause, cause)
		err := NewServer(ServerConfig{}).observeFailure(new(client), new(file), &report)
		check.Equal(t, "the text", err.Error(), reasonNotStored+": "+cause)
		check.Equal(t, cause, errors.Is(err, ErrContent), want)
	}
}
