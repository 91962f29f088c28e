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
	d.text.para("Alice and Bob are nodes in this process; Carol runs in a separate process. Each node broadcasts a " +
		"small UDP beacon. A node that receives one connects over TCP and sends HELLO with its name, groups " +
		"and headers. The application then gets an ENTER event and can send messages to the new peer.")
	for _, name := range []string{alice, bob} {
		if err := d.start(ctx, name); err != nil {
			return err
		}
	}
	met, err := d.both(alice, bob, zyre.Enter)
	if err != nil {
		return err
	}
	d.text.fact("alice and bob connected %s after bob started", console.FormatDuration(met.Sub(d.started[bob])))
	return d.connectCarol(ctx)
}

// connectCarol starts carol and waits until all three know each other.
func (d *demo) connectCarol(ctx context.Context) error {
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
		return errors.New("carol's process exited immediately after starting")
	}
	d.text.fact("carol is running as process %d, listening on %s", d.carol.PID(), ready.endpoint)
	for _, name := range []string{alice, bob} {
		met, err := d.both(name, carol, zyre.Enter)
		if err != nil {
			return err
		}
		d.text.fact("%s and carol connected %s after carol was ready", name, console.FormatDuration(met.Sub(ready.when)))
	}
	return nil
}

func (d *demo) group(context.Context) error {
	d.text.para("A group is just a name: nobody creates or owns it. When a node joins or leaves one, all of its peers " +
		"are notified. Carol started as a member of " + teaGroup + ". Alice and Bob now join it too, and Bob briefly joins " + workGroup + ".")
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
	d.text.para("A whisper is sent directly to one peer. It is delivered once and in order, and is not lost as long as " +
		"the peer stays connected.")
	const question, answer = "Is the tea ready?", "In two minutes."
	asked := time.Now()
	if err := d.sendWhisper(ctx, alice, bob, question); err != nil {
		return err
	}
	heard, err := d.await("bob to receive the whisper", func(o observation) bool {
		return o.at(bob, "WHISPER", alice) && o.text == question
	})
	if err != nil {
		return err
	}
	d.text.fact("bob received %q from alice after %s", heard.text, console.FormatDuration(heard.when.Sub(asked)))
	if err := d.sendWhisper(ctx, bob, alice, answer); err != nil {
		return err
	}
	heard, err = d.await("alice to receive the reply", func(o observation) bool {
		return o.at(alice, "WHISPER", bob) && o.text == answer
	})
	if err != nil {
		return err
	}
	d.text.fact("alice received the reply %q %s after asking", heard.text, console.FormatDuration(heard.when.Sub(asked)))
	return nil
}

func (d *demo) shout(ctx context.Context) error {
	d.text.para("A shout is sent to every member of a group.")
	const text = "The kettle is on!"
	asked := time.Now()
	if err := d.nodes[alice].Shout(ctx, teaGroup, []byte(text)); err != nil {
		return err
	}
	for _, name := range []string{bob, carol} {
		o, err := d.await(name+" to receive the shout", func(o observation) bool {
			return o.at(name, "SHOUT", alice) && o.group == teaGroup && o.text == text
		})
		if err != nil {
			return err
		}
		d.text.fact("%s received %q from alice in %s after %s", name, o.text, o.group, console.FormatDuration(o.when.Sub(asked)))
	}
	return nil
}

func (d *demo) crash(context.Context) error {
	d.text.para("Carol's process is killed with kill -9, so it cannot notify its peers. They see the connection close, " +
		"fail to reconnect, and report an EXIT event with the reason.")
	d.clearObserved()
	killed := time.Now()
	if err := d.carol.Kill(); err != nil {
		return fmt.Errorf("killing carol: %w", err)
	}
	if _, err := d.await("carol's process to exit", func(o observation) bool { return o.at(carol, processEnded, "") }); err != nil {
		return err
	}
	for _, name := range []string{alice, bob} {
		o, err := d.await(name+" to detect the crash", func(o observation) bool { return o.at(name, "EXIT", carol) })
		if err != nil {
			return err
		}
		d.text.fact("%s detected the crash after %s: EXIT, reason %q", name, console.FormatDuration(o.when.Sub(killed)), o.reason)
		if o.reason == zyre.ReasonGoodbye {
			return fmt.Errorf("%s reported the crash as a clean shutdown", name)
		}
	}
	return nil
}

func (d *demo) restartCarol(ctx context.Context) error {
	d.text.para("Carol is restarted with a new ID and a new port. Nothing needs to be reconfigured: the other nodes " +
		"discover her from her beacon.")
	d.clearObserved()
	if err := d.connectCarol(ctx); err != nil {
		return err
	}
	const text = "Welcome back!"
	asked := time.Now()
	if err := d.sendWhisper(ctx, bob, carol, text); err != nil {
		return err
	}
	o, err := d.await("carol to receive the whisper", func(o observation) bool {
		return o.at(carol, "WHISPER", bob) && o.text == text
	})
	if err != nil {
		return err
	}
	d.text.fact("carol received %q from bob after %s", o.text, console.FormatDuration(o.when.Sub(asked)))
	return nil
}

func (d *demo) goodbye(context.Context) error {
	d.text.para("A node that shuts down cleanly first delivers the messages it has sent, and then notifies its peers.")
	d.clearObserved()
	asked := time.Now()
	if err := lifecycle.Leave(d.nodes[bob]); err != nil {
		return err
	}
	for _, name := range []string{alice, carol} {
		o, err := d.await(name+" to see bob exit", func(o observation) bool { return o.at(name, "EXIT", bob) })
		if err != nil {
			return err
		}
		d.text.fact("%s saw bob exit after %s: EXIT, reason %q", name, console.FormatDuration(o.when.Sub(asked)), o.reason)
		if o.reason != zyre.ReasonGoodbye {
			return fmt.Errorf("%s reported the reason %q for a clean shutdown", name, o.reason)
		}
	}
	return nil
}
