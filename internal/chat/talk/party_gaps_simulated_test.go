//go:build long

package talk

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAReplyShowsThatAMessageIsMissing(t *testing.T) {
	long.ParallelIfQuick(t)
	for _, ending := range []string{"arrives", "deleted", "deleted before the reply"} {
		t.Run(ending, func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				ann := addDesk(t, lan, "ann")
				bob := addDesk(t, lan, "bob")
				carol := addDesk(t, lan, "carol")
				ann.whisperParty("hello", "bob", "carol")
				bob.whisperParty("hi", "ann", "carol")
				carol.Stop()
				ann.whisperParty("question", "bob", "carol")
				bob.whisperParty("answer", "ann", "carol")
				bob.whisperParty("more", "ann", "carol")
				if ending != "arrives" {
					ann.delete("question")
				}
				wantMissing := func(want string) {
					t.Helper()
					var got string
					for _, m := range carol.seat().Messages(Whispers, -1) {
						if m.Missing != nil {
							got += m.Text + " after " + m.Missing.Name
						}
					}
					check.Equal(t, "missing", got, want)
				}
				first, second, between := bob, ann, "answer after ann"
				if ending == "deleted before the reply" {
					first, second, between = ann, bob, ""
				}
				second.Stop()
				carol.restart()
				first.Stop()
				carol.restart()
				wantMissing(between)
				second.restart()
				carol.restart()
				wantMissing("")
				check.Equal(t, "has the answer", len(search(carol.seat(), "answer", 9)), 1)
			})
		})
	}
}

func TestAnExpiredMessageIsNotMissing(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		carol := addDesk(t, lan, "carol")
		ann.whisperParty("question", "bob", "carol")
		time.Sleep(2 * time.Minute)
		carol.must(carol.current().SetKeep(time.Minute))
		bob.whisperParty("answer", "ann", "carol")
		check.Equal(t, "is missing", carol.want(Whispers, "answer")[0].Missing != nil, false)
	})
}
