//go:build long && linux

package releases

import (
	"crypto/rand"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

// The devices of a fleet. Only the first gets a hotfix.
const (
	patched = "lamp-A17"
	plain   = "lamp-B42"
)

// A fleet is set up as the release's guide says. All its hosts start with the released program.
type fleet struct {
	*testing.T
	guide     guide
	hosts     map[string]*host
	hasRoster bool
	receivers map[string]*unit // by device
	gateway   *host
	services  []*unit // of the gateway; the offer comes first
}

// TestAFleetUpgradesItself needs root, and is skipped without.
func TestAFleetUpgradesItself(t *testing.T) {
	t.Parallel()
	for name, setUp := range map[string]func(*fleet){
		"with a roster":   (*fleet).enroll,
		"in an open mesh": (*fleet).dropRoster,
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t)
			setUp(f)
			f.powerOn()
			f.rollOut("2.0", current)
			f.rollOut("2.1", current) // The gateway still runs the release.

			stop(f.services...)
			f.gateway.install(current)
			f.startGateway()
			f.awaitOffer("CONFIRMED", patched, plain)
			f.rollOut("2.2", current)

			f.hotfix("2.2-hotfix")
			f.replaceGateway()
			f.rollOut("2.3", current)
			f.expectFlashed(patched, "1.1 2.0 2.1 2.2 2.2-hotfix 2.3")
			f.expectFlashed(plain, "1.1 2.0 2.1 2.2 2.3")
		})
	}
}

func newFleet(t *testing.T) *fleet {
	f := &fleet{T: t, guide: readGuide(t), receivers: map[string]*unit{}}
	t.Parallel()
	f.hosts = newHosts(t, "owner", "gw1", "gw2", patched, plain)
	f.gateway = f.hosts["gw1"]
	for _, h := range f.hosts {
		h.install(released(t))
	}
	for _, name := range []string{patched, plain} {
		device := f.hosts[name]
		device.write("firmware", firmware("1.0", released(t)))
		device.write("board", board)
	}
	return f
}

func firmware(version, program string) string { return version + "\n" + program + "\n" }

// enroll creates the roster, and lets the devices join with a code.
func (f *fleet) enroll() {
	f.hasRoster = true
	owner := f.hosts["owner"]
	owner.follow(f.guide.example(f.T, "zyre roster init"))
	check.NoError(f.T, os.Rename(owner.path("gw1"), f.gateway.path("roster")))
	invite := owner.start(released(f.T), "roster", "invite", "lamp", "--count=2", "--role=sensor", "--json")
	code := fmt.Sprint(invite.Expect(fields{"type": "INVITE"})["code"])
	for _, name := range []string{patched, plain} {
		device := f.hosts[name]
		device.write("code", code)
		device.write("serial-number", strings.TrimPrefix(name, "lamp-"))
		check.Equal(f.T, "the exit code of joining", device.startUnit(f.guide, "zyre-join").exitCode(), 0)
	}
	invite.Finish()
}

// dropRoster adapts the units to an open mesh, in which devices have only names. It also drops --overwrite, because
// the install command alone must let several hosts publish.
func (f *fleet) dropRoster() {
	f.guide = f.guide.with(f.T, "ZYRE_ROSTER=roster ", "").
		with(f.T, "ZYRE_LEAF=true", "ZYRE_LEAF=true ZYRE_INSECURE=true").
		with(f.T, "--role sensor --stay", "--expect "+patched+","+plain+" --stay").
		with(f.T, "inbox --overwrite", `inbox --name "${HOME##*/}"`)
}

// powerOn starts all units, and completes a first roll-out with the released program.
func (f *fleet) powerOn() {
	f.gateway.write("fw.bin", firmware("1.1", released(f.T)))
	f.startGateway()
	f.boot(patched)
	f.boot(plain)
	f.reboot(patched, plain)
	f.awaitOffer("CONFIRMED", patched, plain)
}

func (f *fleet) startGateway() {
	f.services = []*unit{f.gateway.startUnit(f.guide, "zyre-offer")}
	if f.hasRoster {
		f.services = append(f.services, f.gateway.startUnit(f.guide, "zyre-recorder"))
	}
}

// boot starts a device with the firmware in its flash.
func (f *fleet) boot(name string) {
	device := f.hosts[name]
	image := device.read("firmware")
	version, program, _ := strings.Cut(strings.TrimSpace(image), "\n")
	device.write("booted", image)
	device.write("firmware-version", version)
	device.write("boot-id", rand.Text())
	device.install(program)
	check.NoError(f.T, os.WriteFile(device.path("bin/install-firmware"), installer(f.T, program), 0o700))
	f.receivers[name] = device.startUnit(f.guide, "zyre-receive")
}

// reboot reboots each of the devices when its install command asks for that. The first one may have to finish alone.
func (f *fleet) reboot(names ...string) {
	f.Helper()
	for len(names) > 0 {
		var i int
		zyretest.Wait(f.T, func() bool {
			i = slices.IndexFunc(names, func(name string) bool { return os.Remove(f.hosts[name].path("reboot")) == nil })
			return i >= 0
		}, "none of %s installs the firmware", names)
		stop(f.receivers[names[i]])
		f.boot(names[i])
		names = slices.Concat(names[:i], names[i+1:])
	}
}

// offer replaces the file of the standing offer.
func (f *fleet) offer(version, program string) {
	f.gateway.write("fw.new", firmware(version, program))
	check.NoError(f.T, os.Rename(f.gateway.path("fw.new"), f.gateway.path("fw.bin")))
}

// rollOut returns when both devices have booted a new firmware, and the offer has their confirmations.
func (f *fleet) rollOut(version, program string) {
	f.Helper()
	offer := f.services[0]
	before := map[string]int{patched: offer.count("CONFIRMED", patched), plain: offer.count("CONFIRMED", plain)}
	f.offer(version, program)
	f.reboot(patched, plain)
	for name, count := range before {
		offer.await(count+1, "CONFIRMED", name)
	}
}

func (f *fleet) awaitOffer(event string, names ...string) {
	f.Helper()
	for _, name := range names {
		f.services[0].await(1, event, name)
	}
}

// hotfix publishes a firmware from the owner's machine to one device. The standing offer must keep it.
func (f *fleet) hotfix(version string) {
	if !f.hasRoster { // Without keys, a file belongs to its sender for as long as that is connected.
		stop(f.services...)
	}
	owner := f.hosts["owner"]
	owner.write("hotfix.bin", firmware(version, current))
	publish := owner.start(current, "publish", "hotfix.bin", "--as=fw.bin", "--expect="+patched, "--batch=1", "--wait=5m", "--json")
	f.reboot(patched)
	publish.Finish(fields{"type": "CONFIRMED", "device": patched})
	if !f.hasRoster {
		f.startGateway()
	}
	f.awaitOffer("conflict", patched)
}

// replaceGateway follows the section "Replace the gateway". The new offer must keep the hotfix.
func (f *fleet) replaceGateway() {
	stop(f.services...)
	next := f.hosts["gw2"]
	next.install(current)
	next.write("fw.bin", f.gateway.read("fw.bin"))
	publish := "zyre publish fw.bin --expect " + plain + " --batch 1 --wait 5m"
	if f.hasRoster {
		owner := f.hosts["owner"]
		owner.install(current)
		owner.follow(f.guide.example(f.T, "zyre roster remove gw1"))
		check.NoError(f.T, os.Rename(owner.path("gw2"), next.path("roster")))
		publish += " --roster roster"
	}
	next.follow(publish)
	f.gateway = next
	f.startGateway()
	f.awaitOffer("CONFIRMED", plain)
	f.awaitOffer("conflict", patched)
}

// expectFlashed checks all versions that a device has installed.
func (f *fleet) expectFlashed(name, want string) {
	f.Helper()
	check.Equal(f.T, "the installs of "+name, strings.Join(strings.Fields(f.hosts[name].read("flashed")), " "), want)
}
