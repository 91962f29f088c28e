package talk

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func withUnnamedKey(d *desk) { d.cfg.Security = &zyre.Security{Allow: zyre.AllowAny} }

// replaceWithImpostor stops a chat, and starts one with its ID and another key.
func (d *desk) replaceWithImpostor(lan *zyretest.LAN) *desk {
	id := d.current().node.ID()
	d.Stop()
	time.Sleep(5 * time.Second)
	return addDesk(d.t, lan, "eve", withUnnamedKey, func(eve *desk) { eve.cfg.ID = id })
}

func TestALetterOfAnEarlierReleaseReachesOnlyItsKey(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", withUnnamedKey)
		bob := addDesk(t, lan, "bob", withUnnamedKey)
		bob.Stop()
		time.Sleep(5 * time.Second)
		c := ann.current()
		c.mu.Lock()
		c.isEncrypted = false // like release 0.5.0, it then posts a letter
		c.mu.Unlock()
		ann.whisper("bob", "for bob")
		ann.Stop()
		bob.restart()
		eve := bob.replaceWithImpostor(lan)
		ann.restart()
		eve.want(Whispers)
		eve.Stop()
		bob.restart()
		bob.want(Whispers, "for bob")
	})
}

func TestAnotherKeyWithTheSendersIDCannotGetAWhisperedFile(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", withUnnamedKey)
		bob := addDesk(t, lan, "bob", withUnnamedKey)
		file := bob.whisperFiles(ann, "private").File
		eve := bob.replaceWithImpostor(lan)
		eve.must(errorOf(eve.seat().say(t.Context(), record{Room: FirstRoom, File: file})))
		time.Sleep(time.Second)
		got, _ := fetch(t.Context(), eve.seat(), eve.last(FirstRoom), nil)
		check.Equal(t, "what the impostor gets", got, "")
	})
}
