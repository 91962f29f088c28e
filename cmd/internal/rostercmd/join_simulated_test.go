//go:build long

package rostercmd

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A bench runs each command on a simulated host of its own.
type bench struct {
	*testing.T
	lan   *zyretest.LAN
	mesh  *meshtest.Roster
	hosts int
}

// A process is a command on a bench.
type process struct {
	*zyretest.Host
	t      *testing.T
	output *clitest.Output // both streams
	exit   chan int
}

func onBench(t *testing.T, members []string, test func(b *bench)) {
	hosttest.NewHome(t)
	mesh := meshtest.NewRoster(t, "", members...)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) { test(&bench{T: t, lan: lan, mesh: mesh}) })
}

// start runs a command line with the roster directory of member.
func (b *bench) start(member, line string) *process {
	b.hosts++
	p := &process{t: b.T, output: clitest.NewOutput(), exit: make(chan int, 1)}
	p.Host = b.lan.Host(fmt.Sprint("host", b.hosts), func(ctx context.Context, dir string) error {
		args := append(strings.Fields(strings.ReplaceAll(line, "DIR", dir)), "--roster", b.mesh.Dir(member))
		p.exit <- clitest.Run(ctx, args, strings.NewReader(""), p.output, p.output)
		return nil
	})
	return p
}

// want waits for the process, and checks its exit code and that its output matches.
func (p *process) want(what string, code int, pattern string) {
	p.t.Helper()
	if got := <-p.exit; got != code || !regexp.MustCompile("(?s)"+pattern).MatchString(p.output.String()) {
		p.t.Errorf("%s: exit code %d, want %d and %q:\n%s", what, got, code, pattern, p.output)
	}
}

// invite starts "roster invite s", and returns its code.
func (b *bench) invite(flags string) (*process, string) {
	p := b.start("owner", "roster invite s "+flags)
	pattern := regexp.MustCompile(`([0-9A-Z]{4}-){12}[0-9A-Z]{4}`)
	zyretest.Wait(b, func() bool { return pattern.MatchString(p.output.String()) }, "invite %s has printed no code", flags)
	return p, pattern.FindString(p.output.String())
}

// A savedState is what a device's directory contains before it joins.
type savedState string

const (
	nothing       savedState = "nothing"
	unusedKey     savedState = "a key that never asked"
	admittedKey   savedState = "an unconfirmed key"
	confirmedKey  savedState = "a confirmed key"
	joined        savedState = "a member"
	joinedEarlier savedState = "a member without a recorded serial"
	removed       savedState = "a removed member"
)

// save gives the directory a state, with the member s-serial if the state has one.
func (b *bench) save(state savedState, member, serial string) {
	if state == nothing {
		return
	}
	owner := rosterfile.Dir(b.mesh.Dir("owner"))
	dir := rosterfile.Dir(b.mesh.Dir(member))
	cert := check.Must(dir.Prepare())
	if state == unusedKey {
		return
	}
	r := check.Must(owner.Enroll(check.Must(owner.Invitation("s")), cert.PublicKey(), serial, time.Now()))
	if state == admittedKey {
		return
	}
	check.NoError(b, owner.Confirm(cert.PublicKey()))
	if state == confirmedKey {
		return
	}
	check.NoError(b, dir.Enter(r))
	if state != joinedEarlier {
		check.NoError(b, dir.SaveSerial(cert, serial))
	}
	if state == removed {
		check.NoError(b, roster.Remove(string(owner), "s-"+serial))
	}
}

func TestTheExitCodeOfJoin(t *testing.T) {
	const (
		same, other, suffix, none = "--serial ROW-7", "--serial ROW-8", "--serial 7", ""
		running, offline          = true, false
		confirmed                 = `^(zyre: waiting[^\n]*\n)?This host has joined as s-ROW-7`
		unconfirmed               = `no inviter is reachable.*joined as s-ROW-7`
		copied                    = `belongs to the member "s-ROW-7".*image`
	)
	rows := []struct {
		saved      savedState
		serial     string
		hasInviter bool
		exit       int
		output     string
	}{
		{nothing, same, running, cli.ExitOK, confirmed},
		{unusedKey, none, running, cli.ExitOK, "copied from an image"},
		{admittedKey, same, running, cli.ExitOK, confirmed},
		{admittedKey, other, running, cli.ExitFailure, copied},
		{admittedKey, suffix, running, cli.ExitFailure, copied},
		{confirmedKey, other, running, cli.ExitFailure, copied},
		{joined, same, running, cli.ExitOK, confirmed},
		{joined, none, running, cli.ExitOK, confirmed},
		{joined, other, running, cli.ExitFailure, copied},
		{joinedEarlier, same, running, cli.ExitOK, confirmed},
		{joinedEarlier, suffix, running, cli.ExitFailure, copied},
		{removed, same, running, cli.ExitFailure, "key was removed"},

		{nothing, same, offline, cli.ExitFailure, "no invitation"},
		{admittedKey, same, offline, cli.ExitFailure, "no invitation"},
		{joined, same, offline, cli.ExitOK, unconfirmed},
		{joined, "--serial row-7", offline, cli.ExitOK, unconfirmed},
		{joined, none, offline, cli.ExitOK, unconfirmed},
		{joined, other, offline, cli.ExitFailure, copied},
		{joined, suffix, offline, cli.ExitFailure, copied},
		{joinedEarlier, same, offline, cli.ExitOK, unconfirmed},
		{joinedEarlier, other, offline, cli.ExitFailure, copied},
	}
	onBench(t, nil, func(b *bench) {
		inviter, code := b.invite("--count 50 --for 1h")
		for i, row := range rows {
			if !row.hasInviter && rows[i-1].hasInviter {
				inviter.Stop()
			}
			id := fmt.Sprint("R", i)
			expand := strings.NewReplacer("ROW", id, "row", strings.ToLower(id)).Replace
			b.save(row.saved, id, id+"-7")
			b.start(id, "roster join "+code+" "+expand(row.serial)).want(fmt.Sprintf("%+v", row), row.exit, expand(row.output))
		}
		check.Equal(b, "the serial that join records", rosterfile.Dir(b.mesh.Dir("R0")).Serial(), "R0-7")

		b.save(joined, "stopped", "X")
		interrupted := b.start("stopped", "roster join "+code)
		time.Sleep(time.Second)
		interrupted.Stop()
		interrupted.want("a search that is interrupted", cli.ExitFailure, "interrupted")
	})
}

func TestJoinSavesAKeyWithoutAnInviterOnlyIfItPrintsIt(t *testing.T) {
	onBench(t, nil, func(b *bench) {
		inviter, code := b.invite("--count 2")
		inviter.Stop()
		b.start("image", "roster join --port -1 "+code).want("without --listen", cli.ExitFailure, "--listen PORT, which prints the key")
		_, err := os.Stat(filepath.Join(b.mesh.Dir("image"), "key_secret"))
		check.Equal(b, "the image has no key", os.IsNotExist(err), true)

		dialed := b.start("dialed", "roster join --listen 5000 "+code)
		time.Sleep(time.Second)
		key := rosterfile.Dir(b.mesh.Dir("dialed")).PreparedKey()
		dialed.want("with --listen", cli.ExitFailure, regexp.QuoteMeta("PORT|"+key.String()))
	})
}

func TestFlashedStockStaysUsable(t *testing.T) {
	onBench(t, nil, func(b *bench) {
		inviter, code := b.invite("--count 1 --for 1m --role sensor")
		join := func(dir, serial string) *process { return b.start(dir, "roster join --serial "+serial+" "+code) }
		join("a", "A").want("the first device", cli.ExitOK, "s-A")
		inviter.want("the first run", cli.ExitOK, "complete")
		time.Sleep(time.Hour)
		b.start("a", "roster invite s --extend --count 9").want("a device extends", cli.ExitFailure, "only the owner")
		b.start("a", "roster invite s --readmit s-A").want("a device readmits", cli.ExitFailure, "only the owner")

		inviter, _ = b.invite("--extend --count 2")
		second, _ := b.invite("--extend --for 1h")
		second.Stop()
		time.Sleep(2 * time.Minute) // the first of them has to notice the new expiry
		b.start("owner", "roster remove s-A").want("remove", cli.ExitOK, "still open.*--revoke.*--readmit s-A")
		join("thief", "A").want("without --readmit", cli.ExitFailure, "removed member")
		join("b", "B").want("with the extended code", cli.ExitOK, `s-B \(sensor\)`)
		inviter.want("the extended run", cli.ExitOK, "warning: the code had expired.*2 devices.*complete")

		inviter, _ = b.invite("--readmit s-A")
		join("a", "A").want("the old key", cli.ExitFailure, "key was removed")
		join("reflashed", "A").want("the new key", cli.ExitOK, `s-A \(sensor\)`)
		key := rosterfile.Dir(b.mesh.Dir("reflashed")).PreparedKey()
		inviter.want("the readmission", cli.ExitOK, "any holder of the code.*s-A was readmitted with the key "+regexp.QuoteMeta(key.String()))

		b.start("owner", "roster invite s --revoke").want("revoke", cli.ExitOK, "revoked")
		b.start("owner", "roster invite s --extend --count 9").want("after --revoke", cli.ExitFailure, "was revoked")
	})
}

func TestTheInventoryWarnsAboutACopiedDirectory(t *testing.T) {
	onBench(t, []string{"lamp"}, func(b *bench) {
		b.start("lamp", "receive DIR")
		b.start("lamp", "receive DIR")
		b.start("owner", "inventory").want("inventory", cli.ExitOK, "warning: The key of lamp is in use on 2 hosts")
	})
}
