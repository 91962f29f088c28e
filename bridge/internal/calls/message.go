package calls

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/internal/bridge/mark"
)

// Headers of NATS messages.
const (
	headHeader = "zyre-head"

	peerHeader    = "zyre-peer"
	nameHeader    = "zyre-name"
	framesHeader  = "zyre-frames"
	agoHeader     = "zyre-ago"
	haveHeader    = "zyre-have"
	nodeKeyHeader = "zyre-node-key"

	timeoutHeader = "zyre-timeout"
	creditHeader  = "zyre-credit"
	keyHeader     = "zyre-key"
	siteHeader    = "zyre-site"
	offsetHeader  = "zyre-offset"

	codeHeader   = "Nats-Service-Error-Code"
	errorHeader  = "Nats-Service-Error"
	statusHeader = "Status"
)

// Message is a NATS message.
type Message struct {
	Subject string
	Reply   string
	Header  map[string][]string
	Data    []byte
}

// Subscription is a subject that the bridge listens to.
type Subscription struct {
	Subject string
	Queue   string // the queue group; "" for none
	Shouts  bool   // Its messages must keep their order with those of all such subscriptions, and with Confirmed.
}

// newMessage returns a message whose head has the given words.
func newMessage(subject string, head ...string) Message {
	m := Message{Subject: subject, Header: map[string][]string{}}
	if len(head) > 0 {
		m.set(headHeader, strings.Join(head, " "))
	}
	return m
}

func (m *Message) set(name, value string) { m.Header[name] = []string{value} }

func (m *Message) setNumber(name string, n int64) { m.set(name, strconv.FormatInt(n, 10)) }

func (m *Message) get(name string) string {
	if values := m.Header[name]; len(values) > 0 {
		return values[0]
	}
	return ""
}

// number returns the value of a header, or 0 if there is no such header.
func (m *Message) number(name string) (int64, error) {
	value := m.get(name)
	if value == "" {
		return 0, nil
	}
	n, err := strconv.ParseInt(value, 10, 64)
	if err != nil || n < 0 {
		return 0, fmt.Errorf("header %s: %.80q is not a non-negative integer", name, value)
	}
	return n, nil
}

// head returns the first three words of the head. Missing ones are empty.
func (m *Message) head() (verb, id, argument string) {
	words := append(strings.Fields(m.get(headHeader)), "", "", "")
	return words[0], words[1], words[2]
}

// noResponders reports whether the server reported that the request had no subscribers.
func (m *Message) noResponders() bool { return m.get(statusHeader) == "503" && len(m.Data) == 0 }

// Size returns the bytes that count against the server's max_payload.
func (m *Message) Size() int {
	if len(m.Header) == 0 {
		return len(m.Data)
	}
	size := len("NATS/1.0\r\n\r\n") + len(m.Data)
	for name, values := range m.Header { // in any order
		for _, value := range values {
			size += len(name) + len(": \r\n") + len(value)
		}
	}
	return size
}

// room returns how many more bytes the server accepts in a message. It is negative if the message is too large.
func (e *Engine) room(m *Message) int { return e.maxPayload - m.Size() }

func (e *Engine) subject(words ...string) string { return e.prefix + strings.Join(words, ".") }

// controlSubjectOf returns the subject for control messages about the calls of a service.
func (e *Engine) controlSubjectOf(service string) string {
	return e.subject("ctl", mark.Encode(service))
}

// decodeName reads an encoded name. Its error identifies the invalid name.
func decodeName(what, word string) (string, error) {
	name, ok := mark.Decode(word)
	if !ok {
		return "", fmt.Errorf("%s %.80q: expected letters, digits, - and _, with all other bytes escaped as uppercase %%XX", what, word)
	}
	return name, nil
}
