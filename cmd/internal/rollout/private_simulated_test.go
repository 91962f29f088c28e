package rollout

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAPublicFileDoesNotRevealItsPrivateSuccessor(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := new(device).start(lan)
		listing := engine.Listing{Items: []engine.Item{
			{Name: "memo", Privacy: engine.Public, Next: "5ec2e7", NextPrivacy: "ann"},
			{Name: "of an unknown sender"},
		}}
		for own, seesNext := range map[engine.Privacy]bool{"ann": true, "bob": false, "": false} {
			got := lamp.receiver.inventoryFor(listing, viewer{own: own, isShown: func(engine.File) bool { return true }})
			check.Equal(t, "the private files for "+string(own), got.Private, 1)
			check.Equal(t, "the next digest is shown to "+string(own), got.Files[0].Next == "5ec2e7", seesNext)
		}
	})
}

func TestAnOfferWithoutAFileHasNoLabel(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.Stop()
		gw.how.Label = "layoffs.csv"
		gw.Start()
		time.Sleep(2 * time.Second)
		gw.publish(t, "fw", "x")
		offer := check.Must(gw.numbers.serveOffer(t.Context(), &service.Request{Body: Encode(engine.File{SHA256: engine.NoContent})}))
		check.Equal(t, "the label is in "+string(offer), strings.Contains(string(offer), "layoffs"), false)
	})
}
