package calls

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/bridge/internal/engine"
	"github.com/zyremesh/go-zyre/internal/bridge/mark"
	"github.com/zyremesh/go-zyre/zre"
)

// The first lines of handovers.
const (
	handledHead = mark.Magic + " HANDLED"
	yieldHead   = mark.Magic + " YIELD"
)

// maxAgo limits the durations in a message, so that adding them cannot overflow.
const maxAgo = 10 * 365 * 24 * time.Hour

func milliseconds(n int64) time.Duration {
	return time.Duration(max(min(n, maxAgo.Milliseconds()), -1)) * time.Millisecond
}

func shoutMessage(subject string, s *engine.Shout) Message {
	values := []string{"SHOUT " + s.ID(), s.Peer.String(), mark.Encode(s.Name)}
	m := Message{Subject: subject, Header: map[string][]string{headHeader: values[:1], peerHeader: values[1:2], nameHeader: values[2:]}}
	if len(s.Frames) == 1 {
		m.Data = s.Frames[0]
		return m
	}
	var sizes []string
	for _, f := range s.Frames {
		sizes = append(sizes, strconv.Itoa(len(f)))
	}
	m.Data = slices.Concat(s.Frames...)
	m.set(framesHeader, strings.Join(sizes, " "))
	return m
}

// shoutSize returns the size of the message of a shout, with the longest number that it may get.
func (e *Engine) shoutSize(s *engine.Shout) int {
	longest := *s
	longest.Run = "0123456789abcdef"
	longest.Number = 1 << 63
	m := shoutMessage("", &longest)
	return m.Size()
}

// tooLarge reports whether the server refuses a shout.
func (e *Engine) tooLarge(s *engine.Shout) bool {
	const fixedHeaders = 256 // upper limit on the size of the headers, excluding name and sizes
	const sizeWord = 12      // upper limit on the length of an encoded frame size
	bound := fixedHeaders + 3*len(s.Name)
	for _, f := range s.Frames {
		bound += len(f) + sizeWord
	}
	return bound > e.maxPayload && e.shoutSize(s) > e.maxPayload
}

// parseShout reads a shout. site and group are the encoded words of its subject.
func parseShout(site, group string, m *Message) (s engine.Shout, err error) {
	s.Site, err = decodeName("site", site)
	if err != nil {
		return s, err
	}
	s.Group, err = decodeName("group", group)
	if err != nil {
		return s, err
	}
	s.Peer, _ = zre.ParseID(m.get(peerHeader)) // An author need not be a node.
	s.Frames, err = parseFrames(m)
	if err != nil {
		return s, err
	}
	head := m.get(headHeader)
	if head == "" {
		s.Name, _ = mark.Decode(m.get(nameHeader)) // A NATS program need not give a name.
		return s, nil
	}
	id, ok := strings.CutPrefix(head, "SHOUT ")
	if !ok {
		return s, fmt.Errorf("header %s: %.80q does not describe a shout", headHeader, head)
	}
	s.Run, s.Number, ok = engine.ParseID(id)
	if !ok {
		return s, fmt.Errorf("header %s: %.80q lacks the run ID or sequence number", headHeader, head)
	}
	s.Name, err = decodeName("header "+nameHeader, m.get(nameHeader))
	return s, err
}

func parseFrames(m *Message) (frames [][]byte, err error) {
	sizes := strings.Fields(m.get(framesHeader))
	if len(sizes) == 0 {
		return [][]byte{m.Data}, nil
	}
	rest := m.Data
	for _, word := range sizes {
		n, err := strconv.Atoi(word)
		if err != nil || n < 0 || n > len(rest) {
			return nil, fmt.Errorf("header %s: %.80q is not a valid frame size for this payload", framesHeader, word)
		}
		frames = append(frames, rest[:n:n])
		rest = rest[n:]
	}
	if len(rest) > 0 {
		return nil, fmt.Errorf("header %s: %d bytes of the payload are not part of any frame", framesHeader, len(rest))
	}
	return frames, nil
}

// askMessage encodes a request for missed shouts. Runs that do not fit into it are left out, which
// only makes the answer longer.
func (e *Engine) askMessage(ask *engine.Ask) Message {
	m := newMessage(e.subject("ask", e.site))
	m.setNumber(agoHeader, ask.Ago.Milliseconds())
	m.set(haveHeader, "")
	var have []string
	for run, n := range ask.Have { // in any order
		if n > 0 {
			have = append(have, run+"-"+strconv.FormatUint(n, 10))
		}
	}
	slices.Sort(have)
	room := e.room(&m)
	have = slices.DeleteFunc(have, func(word string) bool {
		room -= len(word) + 1
		return room < 0
	})
	m.set(haveHeader, strings.Join(have, " "))
	return m
}

func parseAsk(m *Message) (engine.Ask, error) {
	ago, err := m.number(agoHeader)
	if err != nil {
		return engine.Ask{}, err
	}
	ask := engine.Ask{Ago: milliseconds(ago), Have: map[string]uint64{}}
	for word := range strings.FieldsSeq(m.get(haveHeader)) {
		at := strings.LastIndexByte(word, '-')
		n, err := strconv.ParseUint(word[at+1:], 10, 64)
		if err != nil || at <= 0 {
			return ask, fmt.Errorf("header %s: %.80q is not a run ID followed by a sequence number", haveHeader, word)
		}
		ask.Have[word[:at]] = n
	}
	return ask, nil
}

// reportMessages returns a report in as many messages as it needs.
func (e *Engine) reportMessages(report *engine.Report) (all []Message) {
	state := "alone"
	if report.Member {
		state = "member"
	}
	empty := newMessage(e.subject("ask", e.site), "SENT", report.Bridge.String(), state)
	if report.Key != "" {
		empty.set(nodeKeyHeader, report.Key)
	}
	m := empty
	for _, span := range report.Runs {
		line := spanLine(&span)
		if len(line) > e.room(&m) && len(m.Data) > 0 {
			all = append(all, m)
			m = empty
		}
		if len(line) <= e.room(&m) {
			m.Data = append(m.Data, line...)
		}
	}
	return append(all, m)
}

func parseReport(m *Message) (report engine.Report, err error) {
	_, id, state := m.head()
	report.Bridge, err = zre.ParseID(id)
	if err != nil {
		return report, fmt.Errorf("header %s: %w", headHeader, err)
	}
	report.Key = m.get(nodeKeyHeader)
	report.Member = state == "member"
	report.Runs, err = parseSpans(m.Data)
	return report, err
}

func handoverMessage(h *engine.Handover) []byte {
	head := handledHead
	if h.Yields {
		head = yieldHead
	}
	data := []byte(head + "\n\n")
	for _, span := range h.Runs {
		data = append(data, spanLine(&span)...)
	}
	return data
}

// A handover has a line for each run that a bridge tracks. The longest names fit into these limits.
const (
	maxHandoverRuns  = 4096
	maxHandoverBytes = maxHandoverRuns * 2048
)

// parseHandover reads a handover, and reports whether data is meant as one.
func parseHandover(data []byte) (h engine.Handover, ok bool, err error) {
	head, spans, _ := bytes.Cut(data, []byte("\n\n"))
	h.Yields = string(head) == yieldHead
	if !h.Yields && string(head) != handledHead {
		return h, false, nil
	}
	if len(spans) > maxHandoverBytes || bytes.Count(spans, []byte("\n")) > maxHandoverRuns {
		return h, true, fmt.Errorf("the handover exceeds the limit of %d runs or %d bytes", maxHandoverRuns, maxHandoverBytes)
	}
	h.Runs, err = parseSpans(spans)
	return h, true, err
}

func spanLine(s *engine.Span) string {
	age := int64(-1)
	if s.Age >= 0 {
		age = s.Age.Milliseconds()
	}
	return fmt.Sprintln(mark.Encode(s.Site), mark.Encode(s.Group), s.Run, s.First, s.Last, age, s.Idle.Milliseconds())
}

func parseSpans(data []byte) (spans []engine.Span, err error) {
	for line := range strings.Lines(string(data)) {
		var s engine.Span
		var first, last, age, idle int64
		_, err := fmt.Sscan(line, &s.Site, &s.Group, &s.Run, &first, &last, &age, &idle)
		if err != nil || first < 1 || last < 0 || len(s.Run) != 16 {
			return nil, fmt.Errorf("line %.80q: expected a site, a group, a run and four numbers", line)
		}
		s.Site, err = decodeName("site", s.Site)
		if err != nil {
			return nil, err
		}
		s.Group, err = decodeName("group", s.Group)
		if err != nil {
			return nil, err
		}
		s.First = uint64(first)
		s.Last = uint64(last)
		s.Age = milliseconds(age)
		s.Idle = milliseconds(idle)
		spans = append(spans, s)
	}
	return spans, nil
}
