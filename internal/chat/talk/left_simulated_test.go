package talk

import (
	"errors"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAnUnencryptedRunWithholdsTheEarlierHistory(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		ann.say("alarm code")
		plan := ann.post("floor plan")
		ann.encrypt()
		ann.Stop()
		ann.cfg.Security = nil
		ann.opt.History = Private // this run cannot mark any message
		ann.restart()
		ann.Stop()
		ann.opt.History = Shared
		ann.restart()
		ann.say("public")
		ann.Stop()
		ann.events = nil
		ann.restart()
		ann.wantNotice("does not share the history from before you encrypted")
		check.Equal(t, "the export", len(ann.shown(Recalled)), 3)
		wantTexts(t, check.Must(ann.current().Admit(miaID, "Mia")), FirstRoom, "public")

		path := ann.current().files.Path(plan.File.SHA256)
		ann.current().ServeInbox(func(string) []SavedFile { return []SavedFile{{plan.ID, path}} })
		visitor := addDesk(t, lan, "visitor")
		visitor.want(FirstRoom, "public")
		visitor.must(errorOf(visitor.seat().say(t.Context(), record{Room: FirstRoom, File: plan.File})))
		time.Sleep(time.Second)
		_, err := visitor.seat().Fetch(t.Context(), visitor.last(FirstRoom).ID, nil)
		check.Equal(t, "a peer that knows the digest gets nothing", errors.Is(err, ErrUnavailable), true)
		visitor.wantKept(ann.post("floor plan"), true, false)
	})
}
