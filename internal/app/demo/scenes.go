package demo

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/zyre"
)

// The groups of the demo.
const (
	teaGroup  = "TEA"
	workGroup = "WORK"
)

// The nodes of the demo. Carol runs in her own process, so that it can be killed.
const (
	alice = "alice"
	bob   = "bob"
	carol = "carol"
)

func (d *demo) meet(ctx context.Context) error {
	d.text.para("Alice and bob are nodes in this process, carol is one in a process of her own. " +
		"Each shouts \"I am here\" in a small UDP broadcast, its beacon; who hears one connects " +
		"over TCP and says HELLO, with its name, groups and headers. " +
		"From ENTER on, a peer can be talked to.")
	for _, name := range []string{alice, bob} {
		if err := d.start(ctx, name); err != nil {
			return err
		}
	}
	met, err := d.both(alice, bob, zyre.Enter)
	if err != nil {
		return err
	}
	d.text.fact("alice and bob met %s after bob's start", console.FormatDuration(met.Sub(d.started[bob])))
	return d.meetCarol(ctx)
}

// meetCarol starts carol and waits until all three know each other.
func (d *demo) meetCarol(ctx context.Context) error {
	if err := d.startCarol(ctx); err != nil {
		return err
	}
	ready, err := d.await("carol to be ready", func(o observation) bool {
		return o.at(carol, "READY", "") || o.at(carol, processEnded, "")
	})
	if err != nil {
		return err
	}
	if ready.kind == processEnded {
		return errors.New("carol's process ended as soon as it was started")
	}
	d.text.fact("carol runs as process %d, on %s", d.carol.PID(), ready.endpoint)
	for _, name := range []string{alice, bob} {
		met, err := d.both(name, carol, zyre.Enter)
		if err != nil {
			return err
		}
		d.text.fact("%s and carol met %s after carol was ready", name, console.FormatDuration(met.Sub(ready.when)))
	}
	return nil
}

func (d *demo) group(context.Context) error {
	d.text.para("A group is a name. Joining tells every peer; nobody has to create it, and nobody " +
		"owns it. Carol was started as a member of " + teaGroup + "; alice and bob join now, and bob " +
		"joins " + workGroup + " and leaves it again.")
	asked := time.Now()
	for _, name := range []string{alice, bob} {
		if err := d.nodes[name].Join(teaGroup); err != nil {
			return err
		}
	}
	for _, pair := range [][2]string{{alice, bob}, {bob, alice}, {carol, alice}, {carol, bob}} {
		o, err := d.await(fmt.Sprintf("%s to see %s join", pair[0], pair[1]), func(o observation) bool {
			return o.at(pair[0], "JOIN", pair[1]) && o.group == teaGroup
		})
		if err != nil {
			return err
		}
		d.text.fact("%s saw %s join %s after %s", pair[0], pair[1], teaGroup, console.FormatDuration(o.when.Sub(asked)))
	}
	if err := d.nodes[bob].Join(workGroup); err != nil {
		return err
	}
	asked = time.Now()
	if err := d.nodes[bob].Leave(workGroup); err != nil {
		return err
	}
	o, err := d.await("alice to see bob leave", func(o observation) bool {
		return o.at(alice, "LEAVE", bob) && o.group == workGroup
	})
	if err != nil {
		return err
	}
	d.text.fact("alice saw bob leave %s after %s", workGroup, console.FormatDuration(o.when.Sub(asked)))
	return nil
}

func (d *demo) whisper(ctx context.Context) error {
	d.text.para("A message to one peer. It goes straight to it, arrives in order and once, and " +
		"nothing is lost as long as the peer is there.")
	const question, answer = "Two lumps or three?", "Three. It is Monday."
	asked := time.Now()
	if err := d.sendWhisper(ctx, alice, bob, question); err != nil {
		return err
	}
	heard, err := d.await("bob to hear the whisper", func(o observation) bool {
		return o.at(bob, "WHISPER", alice) && o.text == question
	})
	if err != nil {
		return err
	}
	d.text.fact("bob heard alice whisper %q after %s", heard.text, console.FormatDuration(heard.when.Sub(asked)))
	if err := d.sendWhisper(ctx, bob, alice, answer); err != nil {
		return err
	}
	heard, err = d.await("alice to hear the answer", func(o observation) bool {
		return o.at(alice, "WHISPER", bob) && o.text == answer
	})
	if err != nil {
		return err
	}
	d.text.fact("alice had his answer, %q, %s after her question", heard.text, console.FormatDuration(heard.when.Sub(asked)))
	return nil
}

func (d *demo) shout(ctx context.Context) error {
	d.text.para("A message to every member of a group.")
	const text = "The kettle is on!"
	asked := time.Now()
	if err := d.nodes[alice].Shout(ctx, teaGroup, []byte(text)); err != nil {
		return err
	}
	for _, name := range []string{bob, carol} {
		o, err := d.await(name+" to hear the shout", func(o observation) bool {
			return o.at(name, "SHOUT", alice) && o.group == teaGroup && o.text == text
		})
		if err != nil {
			return err
		}
		d.text.fact("%s heard alice shout %q to %s after %s", name, o.text, o.group, console.FormatDuration(o.when.Sub(asked)))
	}
	return nil
}

func (d *demo) crash(context.Context) error {
	d.text.para("Carol's process is killed (kill -9): no goodbye, no clean-up. Her peers see the " +
		"connection close, find that nobody answers where she was, and report EXIT with the reason.")
	d.clearObserved()
	killed := time.Now()
	if err := d.carol.Kill(); err != nil {
		return fmt.Errorf("killing carol: %w", err)
	}
	if _, err := d.await("carol's process to end", func(o observation) bool { return o.at(carol, processEnded, "") }); err != nil {
		return err
	}
	for _, name := range []string{alice, bob} {
		o, err := d.await(name+" to notice the crash", func(o observation) bool { return o.at(name, "EXIT", carol) })
		if err != nil {
			return err
		}
		d.text.fact("%s noticed after %s: EXIT, reason %q", name, console.FormatDuration(o.when.Sub(killed)), o.reason)
		if o.reason == zyre.ReasonGoodbye {
			return fmt.Errorf("%s took a crash for a goodbye", name)
		}
	}
	return nil
}

func (d *demo) comeBack(ctx context.Context) error {
	d.text.para("Carol is started again. She has a new ID and a new port; nobody has to be told, " +
		"her beacon does it.")
	d.clearObserved()
	if err := d.meetCarol(ctx); err != nil {
		return err
	}
	const text = "Welcome back!"
	asked := time.Now()
	if err := d.sendWhisper(ctx, bob, carol, text); err != nil {
		return err
	}
	o, err := d.await("carol to hear the welcome", func(o observation) bool {
		return o.at(carol, "WHISPER", bob) && o.text == text
	})
	if err != nil {
		return err
	}
	d.text.fact("carol heard bob whisper %q after %s", o.text, console.FormatDuration(o.when.Sub(asked)))
	return nil
}

func (d *demo) goodbye(context.Context) error {
	d.text.para("A node that is closed tells its peers, so that they need not wonder. What it sent " +
		"before is delivered first.")
	d.clearObserved()
	asked := time.Now()
	if err := lifecycle.Leave(d.nodes[bob]); err != nil {
		return err
	}
	for _, name := range []string{alice, carol} {
		o, err := d.await(name+" to see bob go", func(o observation) bool { return o.at(name, "EXIT", bob) })
		if err != nil {
			return err
		}
		d.text.fact("%s saw bob go after %s: EXIT, reason %q", name, console.FormatDuration(o.when.Sub(asked)), o.reason)
		if o.reason != zyre.ReasonGoodbye {
			return fmt.Errorf("%s was given %q for a goodbye", name, o.reason)
		}
	}
	return nil
}
