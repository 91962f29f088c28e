package chat

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAutostartIsOnOnlyForItsMesh(t *testing.T) {
	hosttest.NewHome(t)
	state := t.TempDir()
	inCluster := func(name string) Autostart {
		return Autostart{State: state, Mesh: []string{"--cluster=" + name}, Program: stableProgram()}
	}
	check.NoError(t, inCluster("office").Set(true))
	if (Autostart{State: state, MeshNames: []string{"cluster"}}).IsOn() {
		t.Error("IsOn without a cluster = true")
	}
	for name, want := range map[string]bool{"office": true, "home": false, "off": false} {
		check.Equal(t, "IsOn in cluster "+name, inCluster(name).IsOn(), want)
	}
}

func TestAutostartIsOffWhileTheSystemHasDisabledIt(t *testing.T) {
	hosttest.NewHome(t)
	a := Autostart{State: t.TempDir(), Program: stableProgram()}
	path, err := a.item().path()
	check.NoError(t, err)
	for line, want := range map[string]bool{
		"Hidden=true": false, "X-GNOME-Autostart-enabled=false": false, "X-MATE-Autostart-enabled = false": false,
		"Hidden=false": true, "X-GNOME-Autostart-enabled=true": true,
	} {
		check.NoError(t, a.Set(true))
		if !a.IsOn() {
			t.Error("IsOn = false after turning it on")
		}
		entry, err := a.item().content()
		check.NoError(t, err)
		check.NoError(t, os.WriteFile(path, []byte(entry+line+"\n"), 0o600))
		check.Equal(t, "IsOn with "+line, a.IsOn(), want)
	}
	listing := []byte("disabled services = {\n\t\"new\" => disabled\n\t\"old\" => true\n\t\"on\" => enabled\n}\n")
	for item, want := range map[LoginItem]bool{"new": true, "old": true, "on": false, "absent": false} {
		check.Equal(t, "launchd has disabled "+string(item), item.isListedAsDisabled(listing), want)
	}
}

func TestTheLoginItemSurvivesAnUpgrade(t *testing.T) {
	hosttest.NewHome(t)
	bin := t.TempDir()
	t.Setenv("PATH", bin)
	old := filepath.Join(check.Must(filepath.EvalSymlinks(t.TempDir())), `zyre "1" 100% \$`)
	check.NoError(t, os.WriteFile(old, nil, 0o700))
	link := filepath.Join(bin, "zyre")
	check.NoError(t, os.Symlink(old, link))
	check.Equal(t, "with a link on the PATH", linkTo(old, old, "zyre"), link)
	current := stableProgram()
	check.Equal(t, "with another installation", linkTo(current, "zyre"), current)

	a := Autostart{State: t.TempDir(), Mesh: []string{"--cluster=office"}, Program: old}
	check.NoError(t, a.Set(true))
	before, _ := a.item().read()
	check.NoError(t, a.item().Repair(current))
	check.Equal(t, "a working item", check.Must(a.item().read()), before)
	check.NoError(t, os.Remove(old))
	if a.IsOn() {
		t.Error("IsOn = true without the program")
	}
	check.NoError(t, a.item().Repair(current))
	if !a.IsOn() {
		t.Error("IsOn = false after the repair")
	}
}

func TestARepairDoesNotMoveTheLoginItemToASharedDirectory(t *testing.T) {
	hosttest.NewHome(t)
	shared := t.TempDir()
	check.NoError(t, os.Chmod(shared, 0o777|os.ModeSticky))
	a := Autostart{State: t.TempDir(), Program: "/removed/bin/zyre"}
	check.NoError(t, a.Set(true))
	before, _ := a.item().read()
	err := a.item().Repair(filepath.Join(shared, "go-build1", "zyre"))
	if after, _ := a.item().read(); err == nil || after != before {
		t.Errorf("the item became %s, with the error %v", after, err)
	}
}

func TestALoginKeepsTheNameAndRoomsThatTheUserChose(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	hosttest.NewHome(t)
	t.Setenv("BROWSER", "true")
	t.Setenv("DBUS_SESSION_BUS_ADDRESS", "")
	port := clitest.Port(t)
	state := t.TempDir()
	command := func(flags ...string) []string {
		return clitest.OnLoopback(port, append([]string{"chat", "--state", state, "--wait=0"}, flags...)...)
	}
	start := func(input, name, rooms string, flags ...string) *clitest.Command {
		t.Helper()
		chat := clitest.Start(t, strings.NewReader(input), command(flags...)...)
		chat.Want("/help lists")
		out := chat.Stdout.String()
		if !strings.Contains(out, "You are "+name+" ") || !strings.Contains(out, ", in "+rooms+".") {
			t.Fatalf("want %s in %s, got %s", name, rooms, out)
		}
		return chat
	}
	login := []string{"--background", "--name=desk-4", "--group=A", "--group=B"}
	start("", "earlier", "CHAT", "--name=earlier").Exit()
	wantResult(t, cli.ExitOK, "now starts", command(append(login, "--autostart=on")...)...)

	chat := start("/nick Daniela\n/leave A\n", "desk-4", "A, B", "--open")
	chat.Want("You left A")
	wantResult(t, cli.ExitOK, "keeps its name", command(append(login, "--autostart=on")...)...)
	chat.Interrupt()
	start("", "Daniela", "B", login...).Interrupt()

	start("/leave B\n", "Daniela", "B").Exit()
	start("", "Daniela", "no room", login...).Interrupt()
	start("", "typed", "C", "--background", "--name=typed", "--group=C").Interrupt()

	check.NoError(t, os.RemoveAll(filepath.Join(state, talk.OpenMeshDir)))
	start("", "desk-4", "A, B", login...).Interrupt()
}

func TestATerminalChatPointsToOneOnAnotherMesh(t *testing.T) {
	t.Setenv("NO_COLOR", "1")
	t.Setenv(clitest.DefaultChatState, t.TempDir())
	port := clitest.Port(t)
	first := clitest.Start(t, nil, clitest.OnLoopback(port, "chat", "--background", "--cluster=office")...)
	first.Want("You are")
	zyretest.Wait(t, func() bool { return len(talk.MeshDirs(cli.DefaultChatState())) > 0 }, "the profile was not saved")
	second := onTerminal(t, 400, clitest.OnLoopback(port, "chat", "--lines")...)
	second.want("To reach the running chat, quit and run zyre chat --open.")
	second.interrupt()
}
