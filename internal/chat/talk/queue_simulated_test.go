package talk

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestCancelingForAHostSparesWhispersToItsGuest(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		dan := addDesk(t, lan, "dan")
		toDan := dan.seat().Self()
		toMia := dan.admit("Mia").Self()
		dan.Stop()
		ann.must(ann.seat().Whisper(t.Context(), toDan, "for dan"))
		ann.must(ann.seat().Whisper(t.Context(), toMia, "for Mia"))
		time.Sleep(time.Second)
		count, err := ann.seat().CancelQueue(t.Context(), toDan.Address)
		ann.must(err)
		check.Equal(t, "canceled", count, 1)
		wantStates(t, ann.seat(), Failed, Waiting)
	})
}
