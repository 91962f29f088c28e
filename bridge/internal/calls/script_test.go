package calls

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// TestScripts runs the scripts in testdata, whose README explains the commands.
func TestScripts(t *testing.T) {
	enginetest.Run(t, "testdata/*/*.txt", func(t *testing.T) func(string) string {
		s := &script{t: t, cfg: Config{ID: enginetest.ID("me"), Site: "here", Inbox: "IN", Codec: jsonCodec{}}}
		s.alias("<me>", s.cfg.ID.String())
		for _, name := range []string{"ann", "zoe"} {
			s.alias("<"+name+">", enginetest.ID(name).String())
		}
		for _, letter := range []string{"a", "b", "c"} {
			s.alias("<"+letter+">", strings.Repeat(letter, 16))
		}
		return s.run
	})
}

type jsonCodec struct{}

func (jsonCodec) Encode(_ string, d Description) []byte {
	text := d.Name + " at " + d.Site + ":"
	for _, p := range d.Endpoints {
		text += fmt.Sprintf(" %s (%d requests, %d errors)", p.Subject, p.Requests, p.Errors)
	}
	return []byte(text)
}

func (jsonCodec) Decode(data []byte) (d Description, err error) {
	err = json.Unmarshal(data, &d)
	return d, err
}

// script drives one engine. It simulates the server's replies to PINGs and discovery requests.
type script struct {
	t       *testing.T
	cfg     Config
	verbose bool
	e       *Engine
	now     mono.Time
	began   mono.Time // of the command
	link    bool
	pinged  mono.Time

	aliases   []string // pairs of a short and a long word
	remotes   []Description
	endpoints []string
	served    map[string]string
	runs      []*Run
	calls     []*Call
	out       strings.Builder
}

func (s *script) alias(short, long string) { s.aliases = append(s.aliases, short, long) }

func (s *script) run(command string) string {
	s.out.Reset()
	s.began = s.now
	line := enginetest.Read(s.t, strings.NewReplacer(s.aliases...).Replace(command))
	verb := line.Word()
	if !s.ofBridge(verb, line) && !s.ofMesh(verb, line) && !s.ofCalls(verb, line) {
		s.t.Fatalf("unknown command %q", command)
	}
	if s.e != nil {
		s.perform()
	}
	text := s.out.String()
	for i := 0; i < len(s.aliases); i += 2 {
		text = strings.ReplaceAll(text, s.aliases[i+1], s.aliases[i])
	}
	return text
}

func (s *script) ofBridge(verb string, line *enginetest.Line) bool {
	switch verb {
	case "config":
		s.configure(line)
	case "up":
		if s.e == nil {
			s.e = New(s.now, s.cfg)
		}
		s.link = true
		s.e.LinkUp(s.now, line.Number())
	case "down":
		s.link = false
		s.e.LinkDown(s.now)
	case "wait":
		line.Pass(&s.now, s.now.Add(line.Duration()), s.e.Next, s.tick)
	case "nats":
		s.receive(line)
	case "denied":
		s.e.Denied(s.now, line.Word())
	case "close":
		s.e.Close(s.now)
	case "quit":
		s.printf("%d shouts are lost", s.e.Leave(s.now))
	case "state":
		s.printf("acting %v, idle %v, unanswered %d", s.e.Acting(), s.e.Idle(), s.e.Unanswered())
	default:
		return false
	}
	return true
}

func (s *script) configure(line *enginetest.Line) {
	switch key := line.Word(); key {
	case "cluster":
		s.cfg.Cluster = line.Word()
	case "group":
		s.cfg.Groups = strings.Fields(line.Rest())
	case "export":
		s.cfg.Export = strings.Fields(line.Rest())
	case "import":
		s.cfg.Import = strings.Fields(line.Rest())
	case "key":
		s.cfg.Key = line.Word()
	case "verbose":
		s.verbose = true
	default:
		s.t.Fatalf("unknown setting %q", key)
	}
}

func (s *script) tick() {
	s.e.Tick(s.now)
	s.perform()
	if s.now.Sub(s.pinged) >= time.Second {
		s.ping()
	}
}

func (s *script) ping() {
	if s.link && s.pinged < s.now {
		s.pinged = s.now
		s.e.Answered(s.now)
		s.e.Confirmed(s.now, s.now)
		s.perform()
	}
}

// receive reads "SUBJECT [REPLY] | name: value | ... | = data".
func (s *script) receive(line *enginetest.Line) {
	parts := strings.Split(line.Rest(), " | ")
	subject, reply, _ := strings.Cut(parts[0], " ")
	m := newMessage(subject)
	m.Reply = reply
	for _, part := range parts[1:] {
		if data, ok := strings.CutPrefix(part, "= "); ok {
			m.Data = bytesOf(data)
		} else {
			name, value, _ := strings.Cut(part, ": ")
			m.set(name, string(bytesOf(value)))
		}
	}
	s.e.Receive(s.now, &m)
}

// bytesOf reads data. A number with B stands for that many bytes, and \n for a line break.
func bytesOf(text string) []byte {
	digits, isSize := strings.CutSuffix(text, "B")
	if n, err := strconv.Atoi(digits); isSize && err == nil {
		return []byte(strings.Repeat("x", n))
	}
	return []byte(strings.ReplaceAll(text, `\n`, "\n"))
}

func (s *script) ofMesh(verb string, line *enginetest.Line) bool {
	switch verb {
	case "enter":
		s.e.Entered(s.now, line.Node(), line.Word())
	case "join", "leave":
		peer := line.Node()
		for group := range strings.FieldsSeq(line.Rest()) {
			s.e.Offers(peer, group, verb == "join")
			s.e.Member(s.now, peer, group, verb == "join")
		}
	case "exit":
		peer := line.Node()
		s.e.Exited(peer)
		s.e.Gone(s.now, peer)
	case "shout":
		peer := line.Node()
		s.e.Heard(s.now, shout{Peer: peer, Name: enginetest.Name(peer), Group: line.Word(), Frames: [][]byte{bytesOf(line.Rest())}})
	case "mark":
		heard := shout{Peer: line.Node(), Group: line.Word()}
		marked := shout{Site: line.Word(), Run: line.Word(), Number: uint64(line.Number())}
		heard.Frames = [][]byte{nil, marked.Mark()}
		s.e.Heard(s.now, heard)
	case "whisper":
		s.e.Whispered(s.now, line.Node(), bytesOf(line.Rest()))
	case "trip":
		s.e.MeshTrip(line.Duration())
	default:
		return false
	}
	return true
}

func (s *script) ofCalls(verb string, line *enginetest.Line) bool {
	switch verb {
	case "endpoints":
		s.endpoints = strings.Fields(line.Rest())
	case "remote":
		s.addRemote(line)
	case "silent":
		s.remotes = nil
	case "output":
		s.e.Output(s.now, s.runs[line.Number()-1], bytesOf(line.Rest()))
	case "finish":
		s.e.Finish(s.now, s.runs[line.Number()-1], errorOf(line))
	case "call":
		request := Request{Name: line.Word(), Body: bytesOf(line.Word())}
		switch line.Word() {
		case "key":
			request.Key = line.Word()
		case "crossed":
			request.Crossed = true
		}
		s.calls = append(s.calls, s.e.Call(s.now, request, len(s.calls)+1))
	case "taken":
		s.e.Taken(s.now, s.calls[line.Number()-1], line.Number())
	case "abandon":
		s.e.Abandon(s.now, s.calls[line.Number()-1], false)
	default:
		return false
	}
	return true
}

// addRemote reads "KIND ID SITE SUBJECT".
func (s *script) addRemote(line *enginetest.Line) {
	kind := line.Word()
	d := Description{ID: line.Word(), Site: strings.Trim(line.Word(), "-")}
	d.Endpoints = []Endpoint{{Name: defaultEndpoint, Subject: line.Word()}}
	if kind == "direct" {
		d.Direct = d.Endpoints[0].Subject + ".$" + d.ID
	}
	s.remotes = append(s.remotes, d)
}

func errorOf(line *enginetest.Line) error {
	switch word := line.Word(); word {
	case "":
		return nil
	case "busy":
		return engine.ErrBusy
	case "declined":
		return engine.ErrDeclined
	case "nobody":
		return engine.ErrNoInstance
	case "late":
		return fmt.Errorf("%w: %w", context.DeadlineExceeded, engine.ErrInDoubt)
	case "lost":
		return engine.ErrInDoubt
	default:
		code, err := strconv.Atoi(word)
		line.Check(err)
		return &engine.Failure{Code: code, Text: string(bytesOf(line.Rest()))}
	}
}
