package talk

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// addListener adds a program with a configuration, and returns the frames that it has received so far.
func addListener(lan *zyretest.LAN, cfg zyre.Config) (received func() string) {
	_, frames := addProgramWith(lan, cfg)
	return func() string {
		time.Sleep(time.Minute)
		return strings.Join(frames(), "|")
	}
}

func TestOnlyTheHostReachesProgramsOnAnEncryptedMesh(t *testing.T) {
	members := meshtest.NewRoster(t, "", "ann", "bob", "door")
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann", func(d *desk) { d.cfg = members.Config("ann") })
		bob := addDesk(t, lan, "bob", func(d *desk) { d.cfg = members.Config("bob") })
		mia := ann.admit("Mia")
		ann.must(mia.Say(t.Context(), FirstRoom, "early"))
		isWithheld := func(notice string) bool { return strings.Contains(notice, "only to the chats in CHAT") }
		cfg := members.Config("door")
		cfg.Name = "door"
		received := addListener(lan, cfg)
		check.Equal(t, "notice without a program", slices.ContainsFunc(ann.shown(Notice), isWithheld), false)
		door, err := mia.Find("door")
		ann.must(err)
		for _, s := range []*Seat{mia, ann.current().DeviceSeat()} {
			ann.must(s.Say(t.Context(), FirstRoom, "open"))
			ann.must(s.Attach(t.Context(), FirstRoom, "a.txt", strings.NewReader("a")))
			check.Equal(t, "whisper is refused", errors.Is(s.Whisper(t.Context(), door[0].Who, "open"), ErrProgram), true)
			whisperFrom(t, s, "bob", "psst")
		}
		ann.say("host")
		ann.whisper("door", "host again")
		check.Equal(t, "received by the program", received(), "host|host again")
		check.Equal(t, "notice", slices.ContainsFunc(ann.shown(Notice), isWithheld), true)
		check.Equal(t, "messages at another chat", len(bob.seat().Messages(FirstRoom, -1)), 6)
		whispers := bob.want(Whispers, "psst", "psst")
		check.Equal(t, "guest is a device", whispers[0].FromDevice, false)
		check.Equal(t, "device", whispers[1].FromDevice, true)
		check.Equal(t, "either has the rights of the host", whispers[0].IsByHost() || whispers[1].IsByHost(), false)
		check.Equal(t, "name of the device", whispers[1].From.String(), "✓ann")
		check.Equal(t, "host is a device", bob.seat().Messages(FirstRoom, 1)[0].FromDevice, false)
	})
}

func TestGuestsButNoDevicesReachProgramsOnAnOpenMesh(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		received := addListener(lan, zyre.Config{Name: "door"})
		mia := ann.admit("Mia")
		phone := ann.current().DeviceSeat()
		ann.must(mia.Say(t.Context(), FirstRoom, "hi"))
		whisperFrom(t, mia, "door", "psst")
		ann.must(phone.Say(t.Context(), FirstRoom, "open"))
		door, err := phone.Find("door")
		ann.must(err)
		check.Equal(t, "whisper is refused", errors.Is(phone.Whisper(t.Context(), door[0].Who, "open"), ErrProgram), true)
		check.Equal(t, "received", received(), "[guest Mia] hi|[guest Mia] psst")
		check.Equal(t, "the host owns it", ann.want(FirstRoom, "hi", "open")[1].Own, true)
	})
}
