package calls

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// printf prints a line of output, with the time since its command if any has passed.
func (s *script) printf(format string, args ...any) {
	if s.now > s.began {
		fmt.Fprintf(&s.out, "+%v ", s.now.Sub(s.began))
	}
	fmt.Fprintf(&s.out, format+"\n", args...)
}

func show(data []byte) string {
	if len(data) > 40 && strings.Trim(string(data), "x") == "" {
		return fmt.Sprintf("%dB", len(data))
	}
	return strings.ReplaceAll(string(data), "\n", `\n`)
}

// perform prints the effects, and gives the answers that scripts leave to it.
func (s *script) perform() {
	fx := s.e.Effects()
	s.printServer(&fx)
	s.printMesh(&fx)
	s.printCalls(&fx)
	for _, n := range fx.Notices {
		s.printf("log %s %v", n.Text, n.Args)
	}
	for _, in := range fx.Inspect {
		s.e.Inspected(in.Service, s.endpoints)
		s.perform()
	}
	for _, m := range fx.Publish {
		if strings.HasPrefix(m.Subject, microPrefix) {
			s.describe(m.Reply)
		}
	}
	if fx.Ping {
		s.ping()
	}
}

func (s *script) describe(reply string) {
	for _, d := range s.remotes {
		data, _ := json.Marshal(d)
		s.e.Receive(s.now, &Message{Subject: reply, Data: data})
		s.perform()
	}
}

func (s *script) printServer(fx *Effects) {
	if s.verbose {
		for _, sub := range fx.Subscribe {
			s.printf("subscribe %s", strings.TrimSpace(sub.Subject+" "+sub.Queue))
		}
		for _, subject := range fx.Unsubscribe {
			s.printf("unsubscribe %s", subject)
		}
	}
	for _, m := range fx.Publish {
		if m.Size() > s.e.maxPayload {
			s.t.Errorf("a message on %s has %d bytes, and the server takes %d", m.Subject, m.Size(), s.e.maxPayload)
		}
		if s.verbose || !strings.HasPrefix(m.Subject, microPrefix) {
			s.printMessage(&m)
		}
	}
}

func (s *script) printMessage(m *Message) {
	if verb, id, _ := m.head(); verb == "SHOUT" && !slices.Contains(s.aliases, id[:16]) {
		s.alias(fmt.Sprintf("<run%d>", len(s.aliases)/2-5), id[:16])
	}
	parts := []string{strings.TrimSpace(m.Subject + " " + m.Reply)}
	for _, name := range slices.Sorted(maps.Keys(m.Header)) {
		parts = append(parts, strings.TrimSpace(name+": "+show([]byte(m.get(name)))))
	}
	if len(m.Data) > 0 {
		parts = append(parts, "= "+show(m.Data))
	}
	s.printf("publish %s", strings.Join(parts, " | "))
}

func (s *script) printMesh(fx *Effects) {
	if fx.Leave {
		s.printf("leave the bridges")
	}
	if fx.Join {
		s.printf("join the bridges")
	}
	for _, d := range fx.Deliver {
		s.printf("deliver %s of %s to %s: %q", d.ID(), d.Site, d.Group, d.Frames)
	}
	for _, w := range fx.Whisper {
		s.printf("whisper %s %s", enginetest.Name(w.To), show(w.Data))
	}
	if fx.Busy && s.verbose {
		s.printf("say BUSY")
	}
}

func (s *script) printCalls(fx *Effects) {
	if s.served == nil {
		s.served = map[string]string{}
	}
	for _, served := range fx.Serve {
		if names := fmt.Sprint(served.Names); names != s.served[served.Service] {
			s.served[served.Service] = names
			s.printf("serve %s", names)
		}
	}
	for _, r := range fx.Begin {
		s.runs = append(s.runs, r)
		r.Ref = r
		text := fmt.Sprintf("begin run %d: %s %q from %s within %v", len(s.runs), r.Name, r.Body, r.Site, r.Timeout)
		if r.Key != "" {
			text += " with its key at " + enginetest.Name(r.To)
		}
		s.printf("%s", text)
	}
	for _, r := range fx.Cancel {
		s.printf("cancel run %d", slices.Index(s.runs, r)+1)
	}
	for _, ref := range fx.Wake {
		if number, isCall := ref.(int); isCall {
			s.printCall(number)
		}
	}
}

func (s *script) printCall(number int) {
	c := s.calls[number-1]
	for piece, ok := c.Piece(); ok; piece, ok = c.Piece() {
		s.printf("call %d gets %s", number, show(piece))
	}
	if answer, ended, err := c.Result(); err != nil {
		s.printf("call %d fails: %v", number, err)
	} else if ended {
		s.printf("call %d ends with %s", number, show(answer))
	}
}
