//go:build long

package talk

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestADeletionReachesAChatThatWasOffForMonths(t *testing.T) {
	long.Only(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob", func(d *desk) { d.opt.Keep = Forever })
		ann.say("secret", "harmless")
		bob.Stop()
		ann.delete("secret")
		const weeks = 12
		for week := range time.Duration(weeks) {
			ann.setSkew((week + 1) * maxPause)
			ann.say("weekly")
		}
		ann.restart()
		bob.setSkew(weeks * maxPause)
		bob.restart()
		bob.restart() // archives what has expired
		bob.want(FirstRoom, "harmless", "weekly", "weekly", "weekly", "weekly", "weekly")
		check.Equal(t, "files with the text", bob.filesWith("secret"), "")

		ann.Stop()
		carol := addDesk(t, lan, "carol", func(d *desk) {
			d.opt.Keep = Forever
			d.skew = weeks * maxPause
		})
		carol.want(FirstRoom, "weekly", "weekly", "weekly", "weekly", "weekly")
	})
}
