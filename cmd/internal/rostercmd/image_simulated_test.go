package rostercmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyretest"
)

// startGap separates the starts of the sensors. Each derives a key from the code, which needs 46 MiB, and
// so much CPU time that 50 in one virtual second could trigger the watchdog.
const startGap = 100 * time.Millisecond

// A step is the point at which a device loses power.
type step int

const (
	never          step = iota
	beforeFinding       // it has not found the inviter, and has no key
	halfKey             // it has saved key_secret, but not key
	afterKey            // it has saved its key, and its request is in flight
	afterAdmission      // the owner has signed, but the device has no roster
	beforePin           // it has saved the roster, but not the owner's key
	beforeConfirm       // it has saved everything, but the owner does not know that
	beforeDeleting      // it has confirmed, but still has the code
	someTime            // a time that differs between devices
	numSteps
)

// A machine is a simulated host whose directory starts as a copy of an image.
type machine struct {
	*zyretest.Host
	dir atomic.Pointer[string] // changes with each boot
}

func (m *machine) boot(lan *zyretest.LAN, name, image string, program zyretest.Program) {
	m.Host = lan.Host(name, func(ctx context.Context, dir string) error {
		if isFirst := m.dir.Swap(&dir) == nil; isFirst {
			if err := copyImage(image, dir); err != nil {
				return err
			}
		}
		return program(ctx, dir)
	})
}

// copyImage copies the files of a directory, and keeps them private.
func copyImage(image, dir string) error {
	entries, err := os.ReadDir(image)
	for _, entry := range entries {
		data, readErr := os.ReadFile(filepath.Join(image, entry.Name()))
		err = errors.Join(err, readErr, os.WriteFile(filepath.Join(dir, entry.Name()), data, 0o600))
	}
	return err
}

func (m *machine) path(name string) string { return filepath.Join(*m.dir.Load(), name) }

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// A sensor runs the guide's first-boot unit, and then a receiver.
type sensor struct {
	machine
	serial string // empty for the default
	cut    step
	retry  time.Duration
	wasCut atomic.Bool
	joined atomic.Bool
	isHeld bool      // its link to the owner is delayed
	key    curve.Key // the one that it had when it lost power
}

func (s *sensor) run(ctx context.Context, dir string) error {
	member := filepath.Join(dir, "roster")
	if s.wasCut.Load() {
		// No virtual time passes between two writes, so undo the second.
		lost := map[step]string{halfKey: "key", beforePin: "owner"}[s.cut]
		if lost != "" {
			os.Remove(filepath.Join(member, lost))
			os.WriteFile(filepath.Join(member, ".zyre-save-TORN"), nil, 0o600)
		}
	}
	args := []string{"roster", "join", "--roster", member}
	if s.serial != "" {
		args = append(args, "--serial", s.serial)
	}
	if code, err := os.ReadFile(filepath.Join(dir, "code")); err == nil {
		for clitest.Run(ctx, args, strings.NewReader(string(code)), io.Discard, io.Discard) != cli.ExitOK {
			if clock.Sleep(ctx, s.retry) != nil {
				return nil
			}
		}
		s.joined.Store(true)
		if s.cut == beforeDeleting && !s.wasCut.Load() {
			<-ctx.Done()
			return nil
		}
		os.Remove(filepath.Join(dir, "code"))
	}
	return runCommand(ctx, io.Discard, "receive", filepath.Join(dir, "inbox"), "--leaf", "--roster", member)
}

func runCommand(ctx context.Context, stdout io.Writer, args ...string) error {
	stderr := clitest.NewOutput()
	if code := clitest.Run(ctx, args, strings.NewReader(""), stdout, stderr); code != cli.ExitOK {
		return fmt.Errorf("%q exits with %d: %s", args, code, stderr)
	}
	return nil
}

// A factory has an owner that invites sensors.
type factory struct {
	lan     *zyretest.LAN
	owner   machine
	printed *clitest.Output
	done    atomic.Bool // invite has exited with 0
	sensors []*sensor
}

// signed returns the owner's roster.
func (f *factory) signed(t *testing.T) *rosterfile.Roster {
	r, err := rosterfile.Dir(f.owner.path("")).Load()
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// isDue reports whether the sensor with index i has reached the step at which it loses power.
func (f *factory) isDue(i int, signed *rosterfile.Roster, uptime time.Duration) bool {
	s := f.sensors[i]
	if s.key.IsZero() {
		s.key = rosterfile.Dir(s.path("roster")).PreparedKey()
	}
	_, isAdmitted := signed.Policy.Member(s.key)
	switch s.cut {
	case beforeFinding:
		return true
	case halfKey, afterKey:
		return !s.key.IsZero()
	case afterAdmission:
		return isAdmitted
	case beforePin, beforeConfirm:
		if isAdmitted && !s.isHeld {
			s.isHeld = true
			f.lan.SetLink(s.Host, f.owner.Host, zyretest.Link{Delay: time.Hour}) // holds back the confirmation
		}
		return exists(s.path("roster/owner"))
	case beforeDeleting:
		return s.joined.Load()
	}
	return uptime > time.Duration(i)*50*time.Millisecond
}

// cutPower powers off each sensor at its step.
func (f *factory) cutPower(t *testing.T) {
	began := time.Now()
	isPending := func(s *sensor) bool { return s.cut != never && !s.wasCut.Load() }
	for slices.ContainsFunc(f.sensors, isPending) {
		time.Sleep(10 * time.Millisecond)
		if time.Since(began) > time.Minute {
			late := f.sensors[slices.IndexFunc(f.sensors, isPending)]
			t.Fatalf("%s has not reached step %d:\n%s", late, late.cut, f.printed)
		}
		signed := f.signed(t)
		for i, s := range f.sensors {
			if isPending(s) && f.isDue(i, signed, time.Since(began)) {
				s.PowerOff()
				s.wasCut.Store(true)
			}
		}
	}
}

func TestFiftyCopiesOfAnImageJoinDespitePowerCuts(t *testing.T) {
	long.Only(t)
	const copies = 50
	hosttest.NewHome(t)
	mesh := meshtest.NewRoster(t, "", "gw", "desk")
	image := t.TempDir()
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		lan.Host("gw", func(ctx context.Context, dir string) error {
			return runCommand(ctx, io.Discard, "inventory", "--keep", filepath.Join(dir, "fleet"), "--roster", mesh.Dir("gw"))
		})
		f := &factory{lan: lan, printed: clitest.NewOutput()}
		f.owner.boot(lan, "owner", mesh.Dir("owner"), func(ctx context.Context, dir string) error {
			err := runCommand(ctx, f.printed, "roster", "invite", "s", "--count", fmt.Sprint(copies), "--role", "sensor", "--json", "--roster", dir)
			f.done.Store(err == nil)
			return err
		})
		f.bootSensors(t, image, copies)
		f.cutPower(t)
		if f.done.Load() {
			t.Fatal("invite has exited before all devices confirmed")
		}

		before := f.signed(t).Serial
		f.startTogether(func(i int) { f.sensors[i].Start() })
		// The owner loses power between admitting a device and answering it.
		zyretest.Wait(t, func() bool { return f.signed(t).Serial > before }, "no restarted sensor was admitted")
		f.owner.PowerOff()
		time.Sleep(5 * time.Second)
		f.owner.Start()
		if err := roster.SetRoles(f.owner.path(""), "gw", "gateway"); err != nil {
			t.Fatal(err)
		}
		zyretest.Wait(t, f.done.Load, "invite has not exited")
		hasCode := func(s *sensor) bool { return exists(s.path("code")) }
		zyretest.Wait(t, func() bool { return !slices.ContainsFunc(f.sensors, hasCode) }, "a sensor still has the code")
		time.Sleep(30 * time.Second)
		names := f.checkMembers(t)
		for _, s := range f.sensors[:5] {
			s.Stop()
		}
		checkInventory(t, lan, mesh.Dir("desk"), names)
	})
}

// bootSensors writes the printed code to the image, and boots copies of it.
func (f *factory) bootSensors(t *testing.T, image string, copies int) {
	zyretest.Wait(t, func() bool { return f.printed.String() != "" }, "invite has printed no code")
	var in jsonInvite
	err := json.Unmarshal([]byte(f.printed.String()), &in)
	if err := errors.Join(err, os.WriteFile(filepath.Join(image, "code"), []byte(in.Code+"\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	for i := range copies {
		s := &sensor{cut: step(i) % numSteps, retry: 10*time.Second + time.Duration(i)*startGap}
		if i%3 == 0 {
			s.serial = fmt.Sprint("SN", i)
		}
		f.sensors = append(f.sensors, s)
	}
	f.startTogether(func(i int) { f.sensors[i].boot(f.lan, fmt.Sprint("sensor", i), image, f.sensors[i].run) })
}

// startTogether starts each sensor, so that all discover the owner at the same moment.
func (f *factory) startTogether(start func(i int)) {
	f.lan.Partition(f.owner.Host)
	for i := range f.sensors {
		start(i)
		time.Sleep(startGap)
	}
	f.lan.Heal()
	for _, s := range f.sensors {
		// Each step then lasts longer than the polling interval of cutPower.
		f.lan.SetLink(f.owner.Host, s.Host, zyretest.Link{Delay: 25 * time.Millisecond})
	}
}

// checkMembers checks that the new members are exactly the sensors, and returns their sorted names.
func (f *factory) checkMembers(t *testing.T) (names []string) {
	signed := f.signed(t)
	if len(signed.Members) != 3+len(f.sensors) || len(signed.Former) > 0 {
		t.Errorf("the roster has %d members and %d former ones", len(signed.Members), len(signed.Former))
	}
	for _, s := range f.sensors {
		r, cert, err := rosterfile.Dir(s.path("roster")).Open()
		if err != nil {
			t.Fatalf("%s: %v", s, err)
		}
		m, _ := signed.Policy.Member(cert.PublicKey())
		names = append(names, m.Name)
		switch {
		case !s.key.IsZero() && s.key != m.Key:
			t.Errorf("%s has changed its key", s)
		case s.serial != "" && m.Name != "s-"+s.serial:
			t.Errorf("%s is named %q", s, m.Name)
		case r.Hash != signed.Hash || !exists(s.path("roster/owner")):
			t.Errorf("%s has roster %d instead of %d, or has not pinned its owner", s, r.Serial, signed.Serial)
		case !strings.Contains(f.printed.String(), `"name":"`+m.Name+`"`):
			t.Errorf("invite has not listed %s", m.Name)
		}
	}
	slices.Sort(names)
	return names
}

// checkInventory checks that "zyre inventory --all" has an answer or a record for exactly the named sensors.
func checkInventory(t *testing.T, lan *zyretest.LAN, dir string, names []string) {
	printed := clitest.NewOutput()
	done := make(chan error, 1)
	lan.Host("desk", func(ctx context.Context, _ string) error {
		done <- runCommand(ctx, printed, "inventory", "--all", "--json", "--roster", dir)
		return nil
	})
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	var known []string
	for line := range strings.Lines(printed.String()) {
		var row struct {
			Device, Error string
			LastSeen      string `json:"last_seen"`
		}
		if err := json.Unmarshal([]byte(line), &row); err != nil {
			t.Fatal(err)
		}
		isKnown := row.Error == "" || row.LastSeen != ""
		if isKnown && strings.HasPrefix(row.Device, "s-") {
			known = append(known, row.Device)
		}
	}
	slices.Sort(known)
	if !slices.Equal(known, names) {
		t.Errorf("%d of %d devices are in the inventory:\n%s", len(known), len(names), printed)
	}
}
