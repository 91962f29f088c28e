package talk

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A desk is a simulated machine with a chat. Its settings apply from the next start.
type desk struct {
	*zyretest.Host
	t   *testing.T
	cfg zyre.Config
	opt Options
	// stateless leaves Options.Dir empty.
	stateless bool
	// firewalled and isolated restrict the network of the host from its first start.
	firewalled, isolated bool

	mu     sync.Mutex
	chat   *Chat
	dir    string
	skew   time.Duration
	events []Event // of all runs
}

func addDesk(t *testing.T, lan *zyretest.LAN, name string, changes ...func(*desk)) *desk {
	d := &desk{t: t, cfg: zyre.Config{Name: name}}
	for _, change := range changes {
		change(d)
	}
	d.Host = lan.Host(name, d.run)
	if d.firewalled {
		d.BlockIncoming(true)
	}
	if d.isolated {
		d.Isolate(true)
	}
	time.Sleep(2 * time.Second)
	return d
}

func (d *desk) run(ctx context.Context, dir string) error {
	opt := d.opt
	if !d.stateless {
		opt.Dir = dir
	}
	opt.Now = func() time.Time {
		d.mu.Lock()
		defer d.mu.Unlock()
		return time.Now().Add(d.skew)
	}
	c, err := Start(ctx, d.cfg, opt)
	if err != nil {
		return err
	}
	d.mu.Lock()
	d.chat = c
	d.dir = dir
	d.mu.Unlock()
	for ctx.Err() == nil {
		select {
		case <-c.Events().Ready():
			events := c.Events().Take()
			d.mu.Lock()
			d.events = append(d.events, events...)
			d.mu.Unlock()
		case <-ctx.Done():
		}
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	c.Close(ctx)
	return c.Node().Close(ctx)
}

func (d *desk) restart() {
	d.Stop()
	d.Start()
	time.Sleep(5 * time.Second)
}

func (d *desk) setSkew(skew time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.skew = skew
}

func (d *desk) current() *Chat {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.chat
}

func (d *desk) seat() *Seat { return d.current().Host() }

func (d *desk) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatalf("%s: %v", d, err)
	}
}

// say says each text in FirstRoom, and waits a second after each.
func (d *desk) say(texts ...string) {
	d.t.Helper()
	for _, text := range texts {
		d.must(d.seat().Say(d.t.Context(), FirstRoom, text))
		time.Sleep(time.Second)
	}
}

func (d *desk) whisper(name, text string) {
	d.t.Helper()
	whisperFrom(d.t, d.seat(), name, text)
}

func whisperFrom(t *testing.T, s *Seat, name, text string) {
	t.Helper()
	found, err := s.Find(name)
	if err == nil {
		err = s.Whisper(t.Context(), found[0].Who, text)
	}
	check.NoError(t, err)
	time.Sleep(time.Second)
}

func texts(messages []Message) []string {
	var all []string
	for _, m := range messages {
		all = append(all, m.Text)
	}
	return all
}

func wantTexts(t *testing.T, s *Seat, room string, want ...string) []Message {
	t.Helper()
	messages := s.Messages(room, -1)
	if got := texts(messages); !slices.Equal(got, want) {
		t.Fatalf("%s has %q in the room %q, want %q", s.Self(), got, room, want)
	}
	return messages
}

func (d *desk) want(room string, want ...string) []Message {
	d.t.Helper()
	return wantTexts(d.t, d.seat(), room, want...)
}

// shown returns the texts that the host was given by events of these kinds.
func (d *desk) shown(kinds ...Kind) (all []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, ev := range d.events {
		switch {
		case !slices.Contains(kinds, ev.Kind):
		case ev.Kind == Recalled:
			all = append(all, texts(ev.Messages)...)
		case ev.Asked:
			all = append(all, "asked")
		case ev.Kind == Notice:
			all = append(all, ev.Text)
		default:
			all = append(all, ev.Message.Text)
		}
	}
	return all
}

func (d *desk) wantNotice(text string) {
	d.t.Helper()
	wantContains(d.t, strings.Join(d.shown(Notice), "\n"), text)
}

// A program is a host whose node is not a chat.
type program struct {
	*zyretest.Host
	*zyre.Node
}

// addProgram adds a node in FirstRoom that is not a chat, and returns what it has received so far.
func addProgram(lan *zyretest.LAN, name string) (_ program, received func() []string) {
	return addProgramWith(lan, zyre.Config{Name: name})
}

func addProgramWith(lan *zyretest.LAN, cfg zyre.Config) (_ program, received func() []string) {
	cfg.Groups = []string{FirstRoom}
	var mu sync.Mutex
	var frames []string
	started := make(chan *zyre.Node, 1)
	host := lan.Host(cfg.Name, func(ctx context.Context, _ string) error {
		node, err := zyre.Start(ctx, cfg)
		if err != nil {
			return err
		}
		defer node.Close(ctx)
		started <- node
		for ev := range node.Events(ctx) {
			mu.Lock()
			for _, frame := range ev.Frames {
				frames = append(frames, string(frame))
			}
			mu.Unlock()
		}
		return nil
	})
	time.Sleep(2 * time.Second)
	return program{host, <-started}, func() []string {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(frames)
	}
}

func simulate(t *testing.T, test func(*testing.T, *zyretest.LAN)) {
	t.Parallel()
	zyretest.Simulate(t, 1, test)
}
