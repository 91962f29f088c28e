//go:build long && linux

package releases

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// slowest is the limit for the durations that the test logs. It is shorter than the expiry of a silent peer,
// so a removed member must be actively disconnected instead of timing out.
const slowest = 25 * time.Second

// office is a mesh of eight hosts that is set up as the guides say.
type office struct {
	*testing.T
	hosts     map[string]*host
	listeners map[string]*hosttest.Process // one on each host
	old       string                       // the path of the released program
}

var devices = []struct{ name, role string }{
	{"gw", "gateway"}, {"s1", "sensor"}, {"s2", "sensor"}, {"s3", "sensor"}, {"s4", "sensor"}, {"door", "actor"}, {"lamp", "actor"},
}

// TestRosterOnEightHosts needs root, and is skipped without. With -v, it logs its times in lines
// that begin with "time:".
func TestRosterOnEightHosts(t *testing.T) {
	o := &office{T: t, listeners: map[string]*hosttest.Process{}, old: released(t)}
	t.Parallel()
	names := []string{"office"}
	for _, d := range devices {
		names = append(names, d.name)
	}
	o.hosts = newHosts(t, names...)
	o.found()
	o.trySensor()
	o.tryServing()
	o.removeSensor()
}

func (o *office) took(what string, began time.Time) {
	o.Helper()
	took := time.Since(began)
	o.Logf("time: %s: %.3f s", what, took.Seconds())
	if took > slowest {
		o.Errorf("%s has taken more than %v", what, slowest)
	}
}

// found creates the roster, invites all devices, and sets the rules from the guide.
func (o *office) found() {
	owner := o.hosts["office"]
	owner.run(current, "roster", "init", "office")
	owner.run(current, "roster", "roles", "office", "admin")
	for _, d := range devices {
		invite := owner.start(current, "roster", "invite", d.name, "--role", d.role, "--json")
		code := fmt.Sprint(invite.Expect(fields{"type": "INVITE"})["code"])
		began := time.Now()
		o.hosts[d.name].run(current, "roster", "join", code)
		o.took("join", began)
		invite.Finish()
		o.listeners[d.name] = o.hosts[d.name].keep(current, "listen", "--json")
	}
	o.listeners["office"] = owner.keep(current, "listen", "--json")
	o.setRules(rulesOfGuide(o.T))
}

func rulesOfGuide(t *testing.T) string {
	guide, err := os.ReadFile("../../../../docs/guide/roster.md")
	check.NoError(t, err)
	_, rest, _ := strings.Cut(string(guide), "cat > rules.txt <<'END'\n")
	rules, _, isFound := strings.Cut(rest, "END\n")
	if !isFound {
		t.Fatal("docs/guide/roster.md has no recipe that writes rules.txt")
	}
	return rules
}

// setRules returns when all hosts have the rules in their directories.
func (o *office) setRules(rules string) {
	owner := o.hosts["office"]
	check.NoError(o.T, os.WriteFile(owner.path("rules.txt"), []byte(rules), 0o600))
	owner.run(current, "roster", "rules", "rules.txt")
	const file = ".config/zyre/roster/roster"
	want := owner.read(file)
	for _, h := range o.hosts {
		zyretest.Wait(o.T, func() bool { return h.read(file) == want }, "%s does not get the rules", h.name)
	}
}

// read returns the content of a file, or "" if there is none.
func (h *host) read(name string) string {
	data, _ := os.ReadFile(h.path(name))
	return string(data)
}

// unchecked returns the arguments with which the old program uses the key of its host, but not its roster, and so
// enforces no rules.
func unchecked(args ...string) []string {
	end := slices.Index(args, "--")
	if end < 0 {
		end = len(args)
	}
	return slices.Insert(slices.Clone(args), end, "--cert=.config/zyre/roster/key", "--allow=any")
}

// An action is something that the gateway may do, and a sensor may not.
type action struct {
	refusal    string // what the current program prints
	oldRefusal string // the same for the old one, if it differs
	args       []string
}

// actionsOf returns actions whose effects name the host.
func actionsOf(h *host) []action {
	check.NoError(h.t, os.WriteFile(h.path("image"), []byte(h.name), 0o600))
	return []action{
		{refusal: `s1 may not call "reboot"`, args: []string{"call", "reboot"}},
		{refusal: `s1 may not write "settings/s1"`, args: []string{"map", "set", "settings", h.name, "on"}},
		{refusal: `s1 may not write "readings/s2/s1"`, args: []string{"map", "set", "readings", "s2/" + h.name, "99"}},
		{
			refusal: `s1 may not publish "firmware/s1"`, oldRefusal: "no peer could receive firmware/s1",
			args: []string{"publish", "image", "--as", "firmware/" + h.name, "--wait=2s"},
		},
	}
}

// trySensor makes a sensor attempt every action that the gateway is allowed, with both programs.
func (o *office) trySensor() {
	gw := o.hosts["gw"]
	sensor := o.hosts["s1"]
	door := o.hosts["door"]
	gw.keep(current, "map", "keep", "readings", "--json")
	gw.keep(current, "map", "keep", "settings", "--json")
	door.keep(current, "serve", "reboot", "--json", "--", "sh", "-c", "echo $ZYRE_PEER_MEMBER >> reboots")
	receiver := door.keep(current, "receive", "inbox", "--json")
	sensor.succeeds(current, "map", "set", "readings", "s1/new", "21")
	sensor.succeeds(o.old, unchecked("map", "set", "readings", "s1/old", "22")...)
	for _, a := range actionsOf(sensor) {
		sensor.fails(a.refusal, current, a.args...)
		sensor.fails(cmp.Or(a.oldRefusal, a.refusal), o.old, unchecked(a.args...)...)
	}
	// With the key of the gateway, the same commands of the same program succeed.
	for _, a := range actionsOf(gw) {
		gw.succeeds(o.old, unchecked(a.args...)...)
	}
	receiver.Expect(fields{"type": "DELIVERED", "member": "gw"})
	firmware, err := filepath.Glob(door.path("inbox/firmware/*"))
	check.NoError(o.T, err)
	o.expectWords("firmware", strings.Join(firmware, " "), door.path("inbox/firmware/gw"))
	o.expectWords("reboots", door.read("reboots"), "gw")
	door.prints("gw = on\n", current, "map", "ls", "settings")
	door.prints("s1/new = 21\ns1/old = 22\ns2/gw = 99\n", current, "map", "ls", "readings")
}

// expectWords compares words. Duplicates count once, because a command may have been retried.
func (o *office) expectWords(what, got, want string) {
	o.Helper()
	if strings.Join(slices.Compact(strings.Fields(got)), " ") != want {
		o.Errorf("%s: got %q, want %q", what, got, want)
	}
}

// tryServing has a sensor offer a service, which gets calls only when a rule allows that.
func (o *office) tryServing() {
	owner := o.hosts["office"]
	sensor := o.hosts["s1"]
	serve := []string{"serve", "update", "--name=gw", "--json", "--", "sh", "-c", "echo called >> calls"}
	sensor.fails(`s1 may not serve "update"`, current, serve...)
	poser := sensor.keep(o.old, unchecked(serve...)...)
	o.listeners["office"].Expect(fields{"type": "ENTER", "peer": poser.ID, "name": "s1"})
	owner.fails(`s1 may not serve "update"`, current, "call", "update", "--wait=2s")
	o.expectWords("calls", sensor.read("calls"), "")
	o.setRules(rulesOfGuide(o.T) + "s1 serve update\n")
	owner.succeeds(current, "call", "update")
	o.expectWords("calls", sensor.read("calls"), "called")
}

// removeSensor removes a member whose program ignores that, while the lamp is off.
func (o *office) removeSensor() {
	for _, name := range []string{"lamp", "s1"} {
		o.listeners[name].Kill()
		delete(o.listeners, name)
	}
	removed := o.hosts["s1"].keep(o.old, unchecked("listen", "--json")...)
	enters := fields{"type": "ENTER", "peer": removed.ID}
	exits := fields{"type": "EXIT", "peer": removed.ID, "reason": "revoked"}
	for _, listener := range o.listeners {
		listener.Expect(enters)
	}
	began := time.Now()
	remove := o.hosts["office"].start(current, "roster", "remove", "s1")
	for _, listener := range o.listeners {
		listener.Expect(exits)
	}
	o.took("from the start of remove until the member is out everywhere", began)
	remove.Finish()

	// The lamp first connects only to the removed member. It never connects to the owner.
	o.listeners["office"].Kill()
	lamp := o.hosts["lamp"]
	for name, other := range o.hosts {
		if name != "lamp" && name != "s1" {
			check.NoError(o.T, lamp.CutFrom(o.Context(), cable, other.Host, cable))
		}
	}
	listener := lamp.keep(current, "listen", "--json")
	listener.Expect(enters)
	check.NoError(o.T, lamp.Mend(o.Context(), cable))
	for listener.Expect(fields{"type": "ENTER"})["name"] == "s1" {
		o.Log("another node of the removed member has entered")
	}
	began = time.Now()
	listener.Expect(exits)
	o.took("from meeting a member until the removed one is out at the lamp", began)
}
