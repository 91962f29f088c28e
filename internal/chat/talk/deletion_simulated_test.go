package talk

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyretest"
)

func (d *desk) delete(words string) {
	d.t.Helper()
	found := d.seat().Latest(d.seat().address(), FirstRoom, words)
	if len(found) != 1 {
		d.t.Fatalf("%s has %d messages with %q", d, len(found), words)
	}
	d.must(d.seat().Delete(d.t.Context(), found[0].ID))
	time.Sleep(time.Second)
}

// filesWith returns the names of the files in the state directory that contain one of the texts.
func (d *desk) filesWith(texts ...string) string {
	var names []string
	d.must(filepath.WalkDir(d.current().Dir(), func(path string, f fs.DirEntry, err error) error {
		if err != nil || f.IsDir() {
			return err
		}
		content, _ := os.ReadFile(path) // Windows cannot read lock files
		if slices.ContainsFunc(texts, func(text string) bool { return bytes.Contains(content, []byte(text)) }) {
			names = append(names, f.Name())
		}
		return nil
	}))
	return strings.Join(names, " ")
}

func TestDeletedWhispersLeaveNoText(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		ann.whisper("bob", "secret delivered")
		lan.Cut(bob.Host, ann.Host)
		ann.whisper("bob", "secret unconfirmed")
		bob.want(Whispers, "secret delivered", "secret unconfirmed")
		bob.Stop()
		lan.Heal()
		ann.whisper("bob", strings.Repeat("secret waiting ", 1000))
		ann.whisper("bob", "kept")
		ann.whisper("bob", "oops")
		ann.delete("")
		for _, name := range []string{history.JournalFile + ".damaged", ".zyre-save-X"} {
			ann.must(os.WriteFile(ann.path(name), []byte("secret"), 0o600))
		}
		ann.restart()
		ann.whisper("bob", "secret logged")
		check.Equal(t, "the log has the text", strings.Contains(ann.filesWith("secret"), boxFile+"-wal"), true)
		for range 4 {
			ann.delete("secret")
		}
		check.Equal(t, "ann's files", ann.filesWith("secret"), "")
		check.Equal(t, "undelivered", ann.current().AwaitWhispers(t.Context()), 1)
		ann.Kill()
		ann.restart()
		bob.restart()
		bob.want(Whispers, "kept")
		wantStates(t, ann.seat(), Delivered)
		check.Equal(t, "whispers shown", len(bob.shown(Said)), 3)
		check.Equal(t, "deletions shown", len(bob.shown(Deleted)), 2)
		check.Equal(t, "bob's files", bob.filesWith("secret"), "")
	})
}

func TestDeletedLettersAreErasedAfterABoxFailure(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		addDesk(t, lan, "bob").Stop()
		ann.whisper("bob", "secret")
		ann.must(ann.current().outbox.CloseBox(t.Context()))
		check.Equal(t, "failed", ann.seat().Delete(t.Context(), ann.want(Whispers, "secret")[0].ID) != nil, true)
		check.Equal(t, "files", ann.filesWith("secret"), boxFile)
		ann.restart()
		check.Equal(t, "files", ann.filesWith("secret"), "")
	})
}

func TestAnUnsignedWhisperCanOnlyBeCanceled(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", func(d *desk) { d.stateless = true })
		bob := addDesk(t, lan, "bob")
		bob.Stop()
		for _, text := range []string{"one", "two", "three"} {
			ann.whisper("bob", text)
		}
		ann.delete("two")
		bob.restart()
		delivered := bob.want(Whispers, "one", "three")[0]
		check.Equal(t, "refused", ann.seat().Delete(t.Context(), delivered.ID) != nil, true)
	})
}

func TestChatsAgreeAfterDeletions(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for seed := range uint64(*daySeeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
				o := &deletingOffice{office: newOffice(t, lan, seed), reader: addDesk(t, lan, "reader")}
				addProgram(lan, "logger") // so that plain copies are shouted too
				for i := range 4 {
					o.desks = append(o.desks, addDesk(t, lan, fmt.Sprint("p", i)))
				}
				for i := range 100 {
					o.step(fmt.Sprintf("text-%03d", i))
				}
				lan.Heal()
				o.desks = append(o.desks, addDesk(t, lan, "latecomer"))
				time.Sleep(8 * gossipInterval)
				o.check()
			})
		})
	}
}

// A deletingOffice is an office in which people delete messages.
type deletingOffice struct {
	*office
	reader  *desk // writes nothing
	deleted []string
}

func (o *deletingOffice) step(text string) {
	ctx := o.t.Context()
	time.Sleep(time.Duration(1+o.rng.IntN(5)) * time.Second)
	i := o.rng.IntN(len(o.desks))
	d := o.desks[i]
	next := o.desks[(i+1)%len(o.desks)]
	messages := slices.Concat(d.seat().Messages(FirstRoom, -1), d.seat().Messages(Whispers, -1))
	switch n := o.rng.IntN(100); {
	case n < 10:
		o.lan.Partition(d.Host, []*desk{o.reader, next}[n%2].Host)
	case n < 15:
		o.lan.Heal()
	case n < 20:
		d.Kill()
		d.restart()
	case n < 30:
		d.whisperParty(text, next.String(), "reader")
	case n < 40:
		o.said = append(o.said, text)
		d.must(d.seat().Attach(ctx, FirstRoom, text, strings.NewReader(text)))
		time.Sleep(time.Second)
		if file, err := next.seat().Fetch(ctx, search(d.seat(), text, 1)[0].ID, nil); err == nil { // unless partitioned
			file.Close()
		}
	case n < 60 || len(messages) == 0:
		o.said = append(o.said, text)
		d.say(text)
	default:
		o.tryDelete(d, messages[o.rng.IntN(len(messages))])
	}
}

// tryDelete deletes a message. If it is somebody else's, the chat spreads a deletion with its own signature.
func (o *deletingOffice) tryDelete(d *desk, m Message) {
	check.Equal(o.t, "deleted", d.seat().Delete(o.t.Context(), m.ID) == nil, m.Own)
	if m.Own {
		o.deleted = append(o.deleted, m.Text+m.File.Name)
		return
	}
	c := d.current()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.applyDeletion(c.history.NewEntry(deletionBy(c.signer, c.host.entry(m.ID).Record), 0))
}

func deletionBy(key ed25519.PrivateKey, message record) record {
	r := record{Room: message.Room, To: message.To, From: message.From, Order: message.Order, Deletes: message.ID()}
	r.Sign(key)
	return r
}

func (o *deletingOffice) check() {
	t := o.t
	kept := slices.DeleteFunc(o.said, func(text string) bool { return slices.Contains(o.deleted, text) })
	check.Equal(t, "files of the reader", o.reader.filesWith(o.deleted...), "")
	for _, d := range o.desks {
		var got []string
		for _, m := range d.seat().Messages(FirstRoom, -1) {
			got = append(got, m.Text+m.File.Name)
			if m.Own && m.File != (File{}) {
				check.Equal(t, "a kept file is stored", d.current().files.Has(t.Context(), m.File), true)
			}
		}
		check.Equal(t, d.String(), fmt.Sprint(got), fmt.Sprint(kept))
		check.Equal(t, "files of "+d.String(), d.filesWith(o.deleted...), "")
		check.Equal(t, "days still to fetch", d.daysToFetch(o.reader)+o.reader.daysToFetch(d), 0)
	}
	t.Logf("%d kept, %d deleted", len(kept), len(o.deleted))
}

// daysToFetch returns how many days the next sync with another chat would request.
func (d *desk) daysToFetch(from *desk) int {
	other := from.current()
	other.mu.Lock()
	theirs := other.room(FirstRoom).Days()
	other.mu.Unlock()
	c := d.current()
	c.mu.Lock()
	p := c.peers[from.current().node.ID()]
	c.mu.Unlock()
	return len(c.differingDays(syncTask{p, FirstRoom}, theirs))
}

func TestAChatThatStoresNothingCanDelete(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", func(d *desk) { d.stateless, d.opt.AlwaysSign = true, true })
		bob := addDesk(t, lan, "bob")
		ann.say("créée")
		ann.say("seen")
		ann.whisper("bob", "secret")
		ann.delete("ÉÉ")
		ann.delete("secret")
		bob.want(FirstRoom, "seen")
		bob.want(Whispers)
	})
}
