package zyre_test

import (
	"bytes"
	"context"
	"encoding/hex"
	"io"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// examplesAfter returns the lines in the code blocks of a page in docs/protocols that follow the given text. An
// indented line is joined to the one before it.
func examplesAfter(t *testing.T, page, start string) (lines []string) {
	text, err := os.ReadFile("../docs/protocols/" + page)
	_, rest, found := strings.Cut(string(text), start)
	if err != nil || !found {
		t.Fatalf("%s lacks %q: %v", page, start, err)
	}
	for i, block := range strings.Split(rest, "```\n") {
		if i%2 == 1 {
			lines = slices.AppendSeq(lines, strings.Lines(strings.ReplaceAll(block, "\n ", " ")))
		}
	}
	return lines
}

// specifiedBytes decodes hexadecimal and quoted text.
func specifiedBytes(t *testing.T, text string) (b []byte) {
	for _, word := range regexp.MustCompile(`"[^"]*"|\S+`).FindAllString(text, -1) {
		decoded, err := hex.DecodeString(word)
		if word[0] == '"' {
			decoded = []byte(word[1 : len(word)-1])
		} else if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		b = append(b, decoded...)
	}
	return b
}

func TestTheSpecifiedProof(t *testing.T) {
	values := map[string][]byte{}
	for _, line := range examplesAfter(t, "headers.md", "For example, this is the client's proof") {
		name, value, _ := strings.Cut(line, " ")
		values[name] = specifiedBytes(t, value)
	}
	proof := curve.NewMeshSecret("correct horse battery staple").Proof(curve.Key(values["sender"]), curve.Key(values["receiver"]), false)
	if !bytes.Equal(proof[:], values["proof"]) {
		t.Errorf("the proof is %x, but the page has %x", proof, values["proof"])
	}
}

func TestTheSpecifiedDoctor(t *testing.T) {
	headers := map[string]string{}
	frames := map[string][][]byte{}
	for _, line := range examplesAfter(t, "doctor.md", "## Example") {
		if words := strings.Fields(line); words[0] == "header" {
			headers[words[1]] = words[2]
		} else {
			frames[words[0]] = append(frames[words[0]], specifiedBytes(t, strings.TrimPrefix(line, words[0])))
		}
	}
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		addStation(lan, "ann", zyre.Config{ID: zyre.ID{0xA0}, Listen: "5000"})
		bob := addStation(lan, "bob", zyre.Config{ID: zyre.ID{0xB0}, Listen: "5000", Headers: headers})
		wantAnswer := func(kind string) {
			time.Sleep(10 * time.Second)
			var answers [][][]byte
			for _, ev := range bob.got(zyre.Whisper) {
				if ev.Name != "ann" {
					continue
				}
				if slices.EqualFunc(ev.Frames, frames[kind], bytes.Equal) {
					return
				}
				answers = append(answers, ev.Frames)
			}
			t.Errorf("%s: ann has sent\n%q, but the page has\n%q", kind, answers, frames[kind])
		}
		wantAnswer("peers")
		addStation(lan, "original", zyre.Config{ID: zyre.ID{0xC0}, Listen: "5000"})
		addStation(lan, "clone", zyre.Config{ID: zyre.ID{0xC0}, Listen: "5000"})
		wantAnswer("duplicates")
	})
}

func TestANodeAnswersFourDoctorsAtATime(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		addStation(lan, "ann", zyre.Config{})
		addDoctor := func(name string, wantAnswer bool) *station {
			d := addStation(lan, name, zyre.Config{Headers: map[string]string{"X-DOCTOR": "zyre-peers/1"}})
			time.Sleep(5 * time.Second)
			isAnswered := slices.ContainsFunc(d.got(zyre.Whisper), func(ev zyre.Event) bool { return ev.Name == "ann" })
			if isAnswered != wantAnswer {
				t.Errorf("ann has answered the %s doctor: %v, want %v", name, isAnswered, wantAnswer)
			}
			return d
		}
		first := addDoctor("first", true)
		addDoctor("second", true)
		addDoctor("third", true)
		addDoctor("fourth", true)
		addDoctor("fifth", false)
		first.host.Stop()
		time.Sleep(5 * time.Second)
		addDoctor("sixth", true)
	})
}

// specifiedPeer plays Bob's part in the example of a session.
type specifiedPeer struct {
	t       *testing.T
	network virtual.Network
	inbox   net.Listener
	conns   map[string]net.Conn
}

// connect opens the connection with the given number, and exchanges the greetings.
func (p *specifiedPeer) connect(dialer, number string) {
	var nc net.Conn
	var err error
	if dialer == "bob" {
		nc, err = p.network.Dial(p.t.Context(), "tcp", "10.0.0.1:5000")
	} else {
		nc, err = p.inbox.Accept()
	}
	if err != nil {
		p.t.Fatalf("connection %s: %v", number, err)
	}
	p.t.Cleanup(func() { nc.Close() })
	p.conns[number] = nc
	greeting := make([]byte, 64)
	copy(greeting, "\xff\x00\x00\x00\x00\x00\x00\x00\x00\x7f\x03\x00NULL")
	p.write(number, greeting)
	p.read(number, len(greeting))
}

func (p *specifiedPeer) write(number string, b []byte) {
	if _, err := p.conns[number].Write(b); err != nil {
		p.t.Fatalf("writing on connection %s: %v", number, err)
	}
}

func (p *specifiedPeer) read(number string, size int) []byte {
	b := make([]byte, size)
	_ = p.conns[number].SetReadDeadline(time.Now().Add(time.Second)) // if that fails, so does Read
	if n, err := io.ReadFull(p.conns[number], b); err != nil {
		p.t.Fatalf("reading on connection %s: %v, after %q", number, err, b[:n])
	}
	return b
}

func TestTheSpecifiedSession(t *testing.T) {
	lines := examplesAfter(t, "sessions.md", "## Example")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addStation(lan, "ann", zyre.Config{ID: zyre.ID{0xA0}, Seed: 1, Listen: "5000", BeaconPort: -1})
		bob := &specifiedPeer{t: t, conns: map[string]net.Conn{}}
		host := lan.Host("bob", func(ctx context.Context, _ string) (err error) {
			if bob.network, err = virtual.Choose(ctx, nil); err != nil {
				return err
			}
			if bob.inbox, err = bob.network.Listen("tcp", ":5000"); err != nil {
				return err
			}
			<-ctx.Done()
			return bob.inbox.Close()
		})
		for _, line := range lines {
			switch words := strings.Fields(line); {
			case words[0] == "reset":
				lan.Reset(ann.host, host)
			case words[1] == "dials":
				bob.connect(words[0], words[2])
			case words[1] == "whispers":
				if err := ann.Whisper(t.Context(), zyre.ID{0xB0}, specifiedBytes(t, words[2])); err != nil {
					t.Fatalf("ann cannot whisper: %v", err)
				}
			case words[1] == "bob":
				bob.write(words[0], specifiedBytes(t, strings.Join(words[2:], " ")))
			default:
				want := specifiedBytes(t, strings.Join(words[2:], " "))
				if got := bob.read(words[0], len(want)); !bytes.Equal(got, want) {
					t.Fatalf("on connection %s, ann has sent\n%q, but the page has\n%q", words[0], got, want)
				}
			}
		}
		var texts []string
		for _, ev := range ann.got(zyre.Whisper) {
			texts = append(texts, string(ev.Frames[0]))
		}
		if !slices.Equal(texts, []string{"one", "two", "three"}) {
			t.Errorf("ann has received %q", texts)
		}
		ann.want(t, zyre.Exit, 0)
	})
}
