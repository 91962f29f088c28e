package talk

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/outbox"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyretest"
)

// fillQueue pretends that n of the host's whispers are waiting for a person.
func (d *desk) fillQueue(to Address, n int) {
	c := d.current()
	c.mu.Lock()
	defer c.mu.Unlock()
	for range n {
		c.outbox.Begin(c.ctx, &entry{From: c.host.address(), To: to}).End()
	}
}

func (d *desk) last(room string) Message { return d.seat().Messages(room, 1)[0] }

func TestAFullQueueBlocksOnlyItsRecipient(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		dan := addDesk(t, lan, "dan")
		toDan := dan.seat().Self()
		dan.Stop()
		ann.fillQueue(toDan.Address, outbox.MaxWaiting-1)
		ann.whisper("dan", "the last that fits")
		err := ann.seat().Whisper(t.Context(), toDan, "too many")
		check.Equal(t, "names dan", strings.Contains(fmt.Sprint(err), "1000 of your whispers to dan"), true)
		ann.whisper("bob", "lunch")
		ann.whisperParty("agenda", "bob", "dan")
		bob.want(Whispers, "lunch", "agenda")
		check.Equal(t, "state", ann.last(Whispers).State, Failed)
		check.Equal(t, "names dan", strings.HasPrefix(ann.last(Whispers).Reason, "not delivered to dan: 1000"), true)

		ann.fillQueue(Address{}, outbox.MaxWaitingTotal-outbox.MaxWaiting)
		stranger := Who{Guest: miaID}
		check.Equal(t, "a further offline queue is refused", ann.current().checkOutbox(ann.seat().address(), stranger, 1) != nil, true)
		ann.whisper("bob", "still here")
		bob.want(Whispers, "lunch", "agenda", "still here")
	})
}

func TestCancelQueue(t *testing.T) {
	long.ParallelIfQuick(t)
	for _, stateless := range []bool{false, true} {
		t.Run(fmt.Sprint("stateless=", stateless), func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				ann := addDesk(t, lan, "ann", func(d *desk) { d.stateless = stateless })
				addDesk(t, lan, "bob")
				dan := addDesk(t, lan, "dan")
				to := dan.seat().address()
				dan.Stop()
				mia := ann.admit("Mia")
				ann.whisper("dan", "one")
				whisperFrom(t, mia, "dan", "of Mia")
				ann.must(ann.seat().AttachFor(t.Context(), Who{Address: to}, "plan", strings.NewReader("x")))
				ann.whisperParty("two", "bob", "dan")
				check.Equal(t, "queued", ann.seat().Queues()[0].Count, 3)

				count, err := ann.seat().CancelQueue(t.Context(), to)
				ann.must(err)
				check.Equal(t, "canceled", count, 3)
				check.Equal(t, "queues", len(ann.seat().Queues()), 0)
				if !stateless {
					ann.restart()
				}
				wantStates(t, ann.seat(), Failed, Failed, Delivered)
				check.Equal(t, "IsCanceled", ann.seat().Messages(Whispers, -1)[0].IsCanceled(), true)
				check.Equal(t, "reason", ann.last(Whispers).Reason, "canceled for dan")
				ann.whisper("dan", "later")
				dan.restart()
				time.Sleep(time.Minute)
				dan.want(Whispers, "of Mia", "later")
			})
		})
	}
}

func TestADismissedGuestFailsNobodysMessages(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		mia := ann.admit("Mia")
		ann.whisperParty("held for Mia", "bob", "Mia")
		ann.current().Dismiss(mia.guest)
		for _, d := range []*desk{ann, bob} {
			party := d.seat().Parties()[0]
			d.must(d.seat().Write(t.Context(), Conversation{Party: party}, "text"))
			a, err := d.current().StageLocal("a", 0)
			d.must(err)
			b, err := d.current().StageLocal("b", 0)
			d.must(err)
			d.must(d.seat().Send(t.Context(), Conversation{Party: party}, a, b))
			time.Sleep(time.Minute)
			for _, m := range d.seat().Messages(Whispers, -1) {
				if m.Own {
					m = d.seat().BatchState(m)
					check.Equal(t, "state", fmt.Sprintf("%s: %s", m.State, m.Reason), "delivered: Mia has left")
				}
			}
		}
	})
}

func TestARoomMessageIsUnreceivedUntilSomebodyHasIt(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		wantUnreceived := func(want ...string) {
			t.Helper()
			var got []string
			for _, m := range ann.seat().Messages(FirstRoom, -1) {
				if m.Unreceived {
					got = append(got, m.Text)
				}
			}
			check.Equal(t, "unreceived", fmt.Sprint(got), fmt.Sprint(want))
		}
		ann.say("alone")
		ann.restart()
		wantUnreceived("alone")
		bob := addDesk(t, lan, "bob")
		ann.say("together")
		ann.restart()
		wantUnreceived()

		ann.say("before the partition")
		time.Sleep(10 * time.Second) // until it is acknowledged
		lan.Partition(ann.Host)
		ann.say("into the void")
		time.Sleep(2 * time.Minute)
		wantUnreceived("into the void")
		lan.Heal()
		time.Sleep(time.Minute)
		wantUnreceived()

		bob.Stop()
		mia := ann.admit("Mia")
		ann.say("for a guest")
		wantUnreceived("for a guest")
		_, stop := mia.Watch()
		defer stop()
		ann.say("with a guest")
		wantUnreceived()
	})
}

func TestAChatWhoseOwnerClosesTheNode(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		lan.Cut(ann.Host, bob.Host)
		ann.say("into the void")
		c := ann.current()
		ann.must(c.Stop(t.Context()))
		ann.must(c.NodeClosed(c.node.Close(t.Context())))
		ann.must(c.Close(t.Context()))
		check.Equal(t, "unreceived", c.Unreceived(), 1)

		c = addDesk(t, lan, "carl").current()
		check.NoError(t, c.Stop(t.Context()))
		bob.must(bob.current().node.Whisper(t.Context(), c.node.ID(), []byte("ZSV1 SEEN 0 0")))
		time.Sleep(time.Second)
		check.Equal(t, "whispers after the services have closed", joinTexts(c.host.Messages(Whispers, -1)), "")
	})
}
