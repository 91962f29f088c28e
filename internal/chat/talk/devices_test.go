package talk

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/people"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func deviceID(n int) string { return fmt.Sprintf("%032x", n) }

func TestASeatHasALimitedNumberOfDevices(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	for n := range MaxDevices - 1 {
		f.must(mia.AddDevice(deviceID(n), strings.Repeat("x", maxLabelBytes+1)))
	}
	check.Equal(t, "one too many", mia.AddDevice(deviceID(99), ""), ErrTooManyDevices)
	check.Equal(t, "label", len(mia.Devices()[1].Label), maxLabelBytes)
	for _, id := range []string{"short", deviceID(0), miaID} {
		check.Equal(t, "the host adds "+id, f.host.AddDevice(id, "") != nil, true)
	}
	_, err := f.Admit(deviceID(0), "Tom")
	check.Equal(t, "a device joins as a new guest", err != nil, true)

	f.events.Take()
	f.must(f.host.AddDevice(deviceID(99), "Safari on iPhone"))
	check.Equal(t, "notice", f.take(Notice)[0].Text, "A new device can now chat as you: Safari on iPhone.")
}

func TestOnlyItsOwnSeatRevokesADevice(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	f.must(mia.AddDevice(deviceID(1), "laptop"))
	f.must(f.host.AddDevice(deviceID(2), "phone"))
	_, first := f.SeatOfDevice(miaID)
	seat, laptop := f.SeatOfDevice(deviceID(1))
	check.Equal(t, "seat of the laptop", seat, mia)
	check.Equal(t, "Mia revokes the host's phone", mia.RevokeDevice(deviceID(2)) != nil, true)

	f.must(mia.RevokeDevice(miaID))
	check.Equal(t, "access of the first browser", context.Cause(first), ErrRevoked)
	check.Equal(t, "access of the laptop", laptop.Err(), nil)
	check.Equal(t, "Mia revokes her last device", mia.RevokeDevice(deviceID(1)) != nil, true)

	f.Dismiss(miaID)
	check.Equal(t, "access after the dismissal", context.Cause(laptop), ErrDismissed)
	check.Equal(t, "adding after the dismissal", mia.AddDevice(deviceID(3), ""), ErrDismissed)
	check.Equal(t, "devices that remain", len(f.devices), 1)
	f.must(f.host.RevokeDevice(deviceID(2)))
}

func TestDevicesAndRevocationsSurviveARestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c, stop := startChat(t, "ann", Options{Dir: dir})
	mia, err := c.Admit(miaID, "Mia")
	check.Equal(t, "setup", errors.Join(err, mia.AddDevice(deviceID(1), "laptop"), c.host.AddDevice(deviceID(2), "phone"), mia.RevokeDevice(miaID)), nil)
	saved, err := os.ReadFile(filepath.Join(c.Dir(), profileFile))
	check.Equal(t, "saved before RevokeDevice returned", err == nil && strings.Count(string(saved), `"label"`) == 2, true)

	_, err = Start(t.Context(), zyre.Config{}, Options{Dir: dir, Exclusive: true})
	inUse, ok := errors.AsType[*InUseError](err)
	check.Equal(t, "a second exclusive chat fails", ok && inUse.Dir == c.Dir(), true)
	stop()

	c, _ = startChat(t, "ann", Options{Dir: dir, Exclusive: true})
	for id, want := range map[string]*Seat{miaID: nil, deviceID(1): c.guests[miaID], deviceID(2): c.host} {
		seat, _ := c.SeatOfDevice(id)
		check.Equal(t, "seat of "+id, seat, want)
	}
	check.Equal(t, "label", c.host.Devices()[0].Label, "phone")
}

func TestAGuestOfAnEarlierReleaseKeepsTheirBrowser(t *testing.T) {
	f := newFixture(t)
	invalid := []Device{{ID: "short"}, {ID: deviceID(1), Guest: tomID}}
	f.applyProfile(profile{Guests: []people.Guest{{ID: miaID, Name: "Mia"}}, Devices: invalid}, &zyre.Config{})
	seat, _ := f.SeatOfDevice(miaID)
	check.Equal(t, "seat", seat.Self().Name, "Mia")
	check.Equal(t, "devices", len(f.devices), 1)
}

func TestANewGuestIsRoutineButANewDeviceIsNot(t *testing.T) {
	f := newFixture(t)
	f.admit(miaID, "Mia")
	f.must(f.host.AddDevice(deviceID(0), "Safari on iPhone"))
	notices := f.take(Notice)
	check.Equal(t, "notice", notices[0].Text, "Mia has joined as your guest.")
	check.Equal(t, "routine", [2]bool{notices[0].IsRoutine, notices[1].IsRoutine}, [2]bool{true, false})
}
