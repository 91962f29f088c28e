package topic

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// script runs one engine, and plays its driver. The commands are:
//
//	subscribe NAME FILTER, unsubscribe NAME FILTER
//	publish TOPIC PAYLOAD [COUNT]     a payload such as 40000B stands for that many bytes
//	retain TOPIC [PAYLOAD]
//	window PEER BYTES                 the room that the link to the peer has now; unlimited by default
//	close
//	nodes TOPIC                       the number of nodes that subscribe
//	join PEER [MAXMESSAGE], exit PEER a peer whose name begins with "py" runs another implementation
//	hold BYTES                        Engine.HoldBytes
//	early                             sets Engine.WatchesEarly
//	from PEER KIND "BODY"             a whisper; "_" in KIND stands for a space
//	block PEER, unblock PEER          the node's queue for the peer is full, or has room again
//	at TIME, undelivered
type script struct {
	engine  Engine
	now     mono.Time
	blocked map[string]bool
	limits  map[string]int
	windows map[string]int
	out     strings.Builder
}

func TestScripts(t *testing.T) {
	enginetest.Run(t, "testdata/*.txt", func(t *testing.T) func(string) string {
		s := &script{blocked: map[string]bool{}, limits: map[string]int{}, windows: map[string]int{}}
		return func(command string) string {
			s.out.Reset()
			s.run(enginetest.Read(t, command))
			s.flush()
			return s.out.String()
		}
	})
}

func (s *script) printf(format string, args ...any) { fmt.Fprintf(&s.out, format+"\n", args...) }

func (s *script) run(line *enginetest.Line) {
	e := &s.engine
	switch verb := line.Word(); verb {
	case "subscribe":
		name := line.Word()
		filter := line.Word()
		line.Check(e.Subscribe(filter, name))
		e.OwnValues(filter, name, func(m *Message) { s.printf("own value: %s[%s]", m.Topic, m.Payload) })
	case "retain":
		s.retain(line)
	case "window":
		name := line.Word()
		s.windows[name] = line.Number()
	case "hold":
		e.HoldBytes = line.Number()
	case "early":
		e.WatchesEarly = true
	case "close":
		e.Close()
	case "unsubscribe":
		name := line.Word()
		e.Unsubscribe(line.Word(), name)
	case "publish":
		s.publish(line)
	case "nodes":
		route, err := e.Route(line.Word())
		line.Check(err)
		s.printf("%d", route.Nodes)
	case "join":
		id := line.Node()
		m := member(enginetest.Name(id))
		m.KnowsLabels = !strings.HasPrefix(m.Name, "py")
		if line.More() {
			m.MaxMessage = line.Number()
		}
		s.limits[m.Name] = m.MaxMessage
		e.Joined(id, m)
	case "exit":
		if lost := e.Exited(line.Node()); lost > 0 {
			s.printf("lost %d", lost)
		}
	case "from":
		id := line.Node()
		frames := [][]byte{[]byte(Prefix + strings.ReplaceAll(line.Word(), "_", " "))}
		if line.More() {
			frames = append(frames, []byte(line.Text()))
		}
		e.Receive(id, frames, func(route *Route, run Run) {
			mark := ""
			if route.Retained {
				mark = " retained"
			}
			s.printf("deliver to %v: %s%s%s", route.Local, route.Topic, describeRun(run), mark)
		})
	case "block", "unblock":
		s.blocked[line.Word()] = verb == "block"
	case "at":
		s.now = line.Time(s.now)
		e.Tick(s.now)
		s.printf("next %v", e.Next())
	case "undelivered":
		s.printf("%v", e.Undelivered())
	default:
		line.Fail("unknown command")
	}
}

func readMessage(line *enginetest.Line) Message {
	m := Message{Topic: line.Word()}
	if line.More() {
		m.Payload = []byte(line.Word())
	}
	if size := 0; strings.HasSuffix(string(m.Payload), "B") {
		fmt.Sscanf(string(m.Payload), "%d", &size)
		m.Payload = make([]byte, size)
	}
	return m
}

func (s *script) retain(line *enginetest.Line) {
	m := readMessage(line)
	m.Retained = true
	m.Encode()
	route, err := s.engine.Route(m.Topic)
	line.Check(err)
	if err := s.engine.Retain(route, &m); err != nil {
		s.printf("error: %v", err)
	}
}

func (s *script) window(id zre.ID, sent int) int {
	room, isLimited := s.windows[enginetest.Name(id)]
	if !isLimited {
		return 1 << 20
	}
	room = max(0, room-sent)
	s.windows[enginetest.Name(id)] = room
	return room
}

func (s *script) publish(line *enginetest.Line) {
	m := readMessage(line)
	count := 1
	if line.More() {
		count = line.Number()
	}
	m.Encode()
	for i := range count {
		route, err := s.engine.Route(m.Topic)
		if err == nil {
			err = s.engine.Publish(route, &m)
		}
		switch {
		case errors.Is(err, node.ErrSlowPeer):
			s.printf("full after %d", i)
			return
		case err != nil:
			s.printf("error: %v", err)
			return
		case len(route.Local) > 0:
			s.printf("deliver to %v", route.Local)
		}
	}
}

func (s *script) flush() {
	for madeProgress := true; madeProgress; {
		madeProgress = false
		s.engine.Tick(s.now)
		for _, w := range s.engine.Outgoing(nil) {
			if s.blocked[enginetest.Name(w.To)] {
				s.engine.Blocked(&w)
				continue
			}
			madeProgress = true
			if limit, ok := s.limits[enginetest.Name(w.To)]; ok && len(w.Kind)+len(w.Body) > limit {
				s.engine.Refused(s.now, &w, "too large")
				continue
			}
			s.printf("to %s: %s%s", enginetest.Name(w.To), strings.TrimPrefix(w.Kind, Prefix), describeBody(&w))
			s.engine.Sent(s.now, &w)
		}
		madeProgress = s.engine.Pace(s.window) || madeProgress
	}
	for _, n := range s.engine.TakeNotes() {
		s.printf("note %s: %s: %s", enginetest.Name(n.Peer), n.Text, n.Info)
	}
}

func describeBody(w *Whisper) (text string) {
	switch {
	case w.Kind == Filters:
		return fmt.Sprintf(" %q", w.Body)
	case w.Messages > 0:
		for rest := w.Body; len(rest) > 0; {
			var topic []byte
			var run Run
			topic, run, rest, _ = cutRun(rest)
			text += " " + string(topic) + describeRun(run)
		}
		text += fmt.Sprintf(", %d bytes", len(w.Kind)+len(w.Body))
	}
	return text
}

func describeRun(run Run) string {
	count := run.Count
	var payloads []string
	for run.Count > 0 {
		p := run.Cut()
		if len(p) > 0 && p[0] == 0 {
			p = fmt.Appendf(nil, "%dB", len(p))
		}
		payloads = append(payloads, string(p))
	}
	if count > 1 && len(slices.Compact(slices.Clone(payloads))) == 1 {
		return fmt.Sprintf("[%d × %s]", count, payloads[0])
	}
	return fmt.Sprint(payloads)
}
