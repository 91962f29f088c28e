package calls

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// These helpers serve the tests of limits and boundaries, which call an engine directly.

const (
	second = mono.Time(time.Second)
	aKey   = "0123456789abcdef"
)

var ann, zoe = enginetest.ID("ann"), enginetest.ID("zoe")

// linked returns the bridge "me" of the site "here", connected to a server that accepts 1000 bytes.
func linked(cfg Config) *Engine {
	cfg.ID = enginetest.ID("me")
	cfg.Site = "here"
	cfg.Inbox = "IN"
	cfg.Codec = jsonCodec{}
	e := New(0, cfg)
	e.LinkUp(0, 1000)
	e.Effects()
	return e
}

// exporter returns a bridge that exports the service print of ann.
func exporter() *Engine {
	e := linked(Config{Export: []string{"print", "scan"}})
	e.Offers(ann, "@print", true)
	e.Inspected("print", nil)
	e.Effects()
	return e
}

// importer returns a bridge that imports print from bridges whose IDs are also the names of their sites.
func importer(ids ...string) *Engine {
	e := linked(Config{Import: []string{"print"}})
	for _, id := range ids {
		describe(e, bridgeAt(id))
	}
	e.Effects()
	return e
}

func bridgeAt(id string) Description {
	return Description{ID: id, Site: id, Direct: "zyre.-.call.print.$" + id, Endpoints: []Endpoint{{Name: "default", Subject: "zyre.-.call.print"}}}
}

func describe(e *Engine, d Description) {
	data, _ := json.Marshal(d)
	e.Receive(0, &Message{Subject: "IN.info.print.0", Data: data})
}

// message returns a message with the reply subject R. headers are names and values in turn.
func message(subject, head, data string, headers ...string) *Message {
	m := newMessage(subject, strings.Fields(head)...)
	m.Reply = "R"
	m.Data = []byte(data)
	for i := 0; i < len(headers); i += 2 {
		m.set(headers[i], headers[i+1])
	}
	return &m
}

func noResponders(subject string) *Message { return message(subject, "", "", statusHeader, "503") }

// begin passes a call of another bridge to the engine, and returns its run.
func begin(t *testing.T, e *Engine, now mono.Time, id string, headers ...string) *Run {
	t.Helper()
	e.Receive(now, message(e.directSubject("print"), "CALL "+id+" print", "", headers...))
	fx := e.Effects()
	if len(fx.Begin) != 1 {
		t.Fatalf("call %s does not begin: %+v", id, fx)
	}
	return fx.Begin[0]
}

// heads returns the heads of the published messages that have one, with the sizes of their data.
func heads(fx Effects) string {
	var all []string
	for _, m := range fx.Publish {
		head := m.get(headHeader)
		if head == "" {
			continue
		}
		if len(m.Data) > 0 && !strings.HasPrefix(head, "FAIL") && !strings.HasPrefix(head, "BUSY") {
			head += fmt.Sprintf(" %dB", len(m.Data))
		}
		all = append(all, head)
	}
	return strings.Join(all, ", ")
}

func wantHeads(t *testing.T, e *Engine, want string) Effects {
	t.Helper()
	fx := e.Effects()
	check.Equal(t, "published", heads(fx), want)
	return fx
}

func xs(n int) string { return strings.Repeat("x", n) }
