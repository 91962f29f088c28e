//go:build long

package chat

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/coder/websocket"
	"github.com/coder/websocket/wsjson"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/web"
	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/roster"
)

// A desk is the account of one user, with the default state directory.
type desk struct {
	t     *testing.T
	port  string
	store passphraseStore
}

func newDesk(t *testing.T) desk {
	hosttest.NewHome(t)
	root := t.TempDir()
	t.Setenv(clitest.DefaultChatState, root)
	return desk{t: t, port: clitest.Port(t), store: passphraseStore(root)}
}

func (d desk) args(flags ...string) []string {
	return clitest.OnLoopback(d.port, append([]string{"chat", "--json", "--wait=0s"}, flags...)...)
}

func (d desk) start(flags ...string) *clitest.Command {
	chat := clitest.Start(d.t, strings.NewReader(""), d.args(flags...)...)
	chat.Want(`"READY"`)
	return chat
}

// key returns the public key of a chat that is started with flags, or "" if that is not encrypted.
func (d desk) key(flags ...string) string {
	chat := d.start(flags...)
	chat.Interrupt()
	return clitest.Events(d.t, chat.Stdout.String())[0].Key
}

func (d desk) login() LoginItem { return Autostart{State: string(d.store)}.item() }

// ask sends a request from a new tab of the running chat's window, and returns the reply's error or passphrase.
// The chat must have started, because talk.IsRunning briefly takes the lock that a starting chat needs.
func (d desk) ask(do, text string) string {
	ctx := clitest.Context(d.t)
	var links web.Links
	check.Eventually(d.t, "a window", func() bool {
		for _, dir := range check.Must(filepath.Glob(filepath.Join(string(d.store), "*"))) {
			if talk.IsRunning(dir) {
				links, _ = web.Reopen(ctx, dir)
			}
		}
		return links.Private != ""
	})
	origin, code, _ := strings.Cut(links.Private, "/?open=")
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	signIn := check.Must(http.NewRequestWithContext(ctx, http.MethodPost, origin+"/api/window", strings.NewReader(`{"code":"`+code+`"}`)))
	signIn.Header.Set("Origin", origin)
	response, err := client.Do(signIn)
	check.NoError(d.t, err)
	defer response.Body.Close()
	var keys struct{ Request string }
	check.NoError(d.t, json.NewDecoder(response.Body).Decode(&keys))
	opt := &websocket.DialOptions{HTTPClient: client, HTTPHeader: signIn.Header}
	conn, _, err := websocket.Dial(ctx, origin+"/api/socket?auth="+keys.Request, opt) //nolint:bodyclose // conn owns the body
	check.NoError(d.t, err)
	defer conn.CloseNow()
	check.NoError(d.t, wsjson.Write(ctx, conn, map[string]any{"id": 1, "do": do, "text": text}))
	for {
		var frame struct {
			Reply      int
			Error      string
			Passphrase string
			Switching  bool
		}
		check.NoError(d.t, wsjson.Read(ctx, conn, &frame))
		if frame.Reply != 0 || frame.Switching {
			return frame.Error + frame.Passphrase
		}
	}
}

func (d desk) wantRefusal(do, reason string) {
	d.t.Helper()
	if got := d.ask(do, passphrase); !strings.Contains(got, reason) {
		d.t.Errorf("%s: the reply is %q, want %q", do, got, reason)
	}
}

func TestTheWindowEncryptsAChatThatReadsInput(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	for screen, enter := range map[string]string{"pipe": "\n", "--lines": "\r", "--lines=false": "\r"} {
		d := newDesk(t)
		var keyboard io.Writer
		var want func(string)
		var stop func()
		if screen == "pipe" {
			ann := clitest.StartChat(t, d.port, "ann", "--state", string(d.store), "--web=127.0.0.1:0")
			keyboard, want = ann.Keys, ann.Want
			stop = func() { ann.Interrupt() }
		} else {
			ann := onTerminal(t, 200, clitest.OnLoopback(d.port, "chat", "--name=ann", screen)...)
			keyboard, want, stop = ann.user, ann.want, ann.interrupt
		}
		want("You are")
		check.Equal(t, "rename", d.ask("rename", "Annie"), "")
		check.Equal(t, "join", d.ask("join", "tea"), "")
		check.Equal(t, "switch", d.ask("enterPassphrase", passphrase), "")
		want("came along") // Her unencrypted node has stopped, so it cannot warn about bob.
		bob := clitest.StartChat(t, d.port, "bob", "--secret-file", clitest.WriteFile(t, "secret", passphrase), "--group=tea")
		bob.Want("Annie is here")
		want("bob") // she cannot whisper to him before her own chat has seen him
		d.wantRefusal("enterPassphrase", "already uses")
		keys(t, keyboard, "/w bob the first line"+enter)
		bob.Want("the first line")
		stop()
		bob.Interrupt()
	}
}

func TestEveryLaterStartUsesTheSavedPassphraseOrFails(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	d := newDesk(t)
	wantResult(t, cli.ExitOK, "starts at login", d.args("--autostart=on", "--secret-file=", "--no-history")...)
	ann := d.start("--open", "--secret-file=")
	check.Equal(t, "switch", d.ask("enterPassphrase", passphrase), "")
	ann.Want(`"key"`)
	ann.Interrupt()
	saved := "--secret-file=" + d.store.path()
	check.Equal(t, "the login item follows", d.login().Has(saved, "--no-history=true") && !d.login().Has("--secret-file="), true)

	check.Equal(t, "key with --secret-file=", d.key("--open", "--secret-file="), "")
	starts := [][]string{{"--open"}, {"--background", saved}, {"--background"}, {"--state", string(d.store)}, {"--open", "--cluster=a"}, {}}
	for _, flags := range starts {
		check.Equal(t, "encrypted with "+strings.Join(flags, " "), d.key(flags...) != "", true)
	}
	for name, damage := range map[string]func() error{
		"truncated": func() error { return os.Truncate(d.store.path(), 10) },
		"empty":     func() error { return os.Truncate(d.store.path(), 0) },
		"zeros":     func() error { return os.Truncate(d.store.path(), 512) },
		"public":    func() error { return os.Chmod(d.store.path(), 0o644) },
		"missing":   func() error { return os.Remove(d.store.path()) },
	} {
		check.NoError(t, d.store.set(passphrase))
		check.NoError(t, damage())
		for _, flags := range starts {
			code, stdout, stderr := clitest.Execute(t, "", d.args(flags...)...)
			if code == cli.ExitOK || stdout != "" || !strings.Contains(stderr, d.store.path()) {
				t.Errorf("%s, with %q: exit code %d, stdout %q, stderr %q", name, flags, code, stdout, stderr)
			}
		}
	}
}

func TestTheWindowNeverReplacesTheUsersSecurity(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	d := newDesk(t)
	own := clitest.WriteFile(t, "secret", "the user has chosen these seven words")
	refuses := func(reason string, flags ...string) {
		t.Helper()
		ann := d.start(flags...)
		for _, do := range []string{"createPassphrase", "enterPassphrase"} {
			d.wantRefusal(do, reason)
		}
		check.Equal(t, "the passphrase that the window gets", d.ask("passphrases", ""), "")
		ann.Interrupt()
	}
	refuses("secured by --allow", "--open", "--allow=any")
	t.Setenv("ZYRE_SECRET_FILE", own)
	refuses("secured by ZYRE_SECRET_FILE", "--open")
	t.Setenv("ZYRE_SECRET_FILE", "")
	refuses("secured by --secret-file", "--open")
	refuses("your own options encrypt", "--open", "--cluster=a")
	check.Equal(t, "a passphrase is saved", d.store.isUsed(), false)

	wantResult(t, cli.ExitOK, "starts at login", d.args("--autostart=on", "--secret-file", own)...)
	before := check.Must(d.login().read())
	check.NoError(t, d.login().addPassphrase(d.store.path()))
	check.Equal(t, "login item", check.Must(d.login().read()), before)

	ownKey := d.key("--open")
	check.NoError(t, d.store.set(passphrase))
	beside := d.start("--open", "--cluster=b")
	d.wantRefusal("createPassphrase", "your own options encrypt")
	check.Equal(t, "the saved passphrase of a locked window", d.ask("passphrases", ""), passphrase)
	beside.Interrupt()
	check.Equal(t, "another chat has the same key", d.key("--open", "--cluster=a") == ownKey, false)
	check.Equal(t, "key of the menu entry", d.key("--open"), ownKey)

	dir := t.TempDir()
	check.NoError(t, roster.Init(dir, "office"))
	t.Setenv(clitest.DefaultRoster, dir)
	refuses("secured by your roster", "--open")
	check.Equal(t, "key at login", d.key("--background", "--secret-file="+d.store.path()), d.key("--open"))
}

func TestTheChatContinuesIfItCannotSwitch(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	d := newDesk(t)
	ann := d.start("--open")
	other := d.start("--open", "--cluster=a")
	check.Eventually(t, "both chats have saved their state", func() bool { return len(talk.MeshDirs(string(d.store))) == 2 })
	d.wantRefusal("createPassphrase", "another chat running")
	other.Interrupt()
	blockWrites(t, d.store.path())
	d.wantRefusal("createPassphrase", "nothing has changed")
	check.Equal(t, "a later request", d.ask("join", "tea"), "")
	check.Equal(t, "exit code", ann.Interrupt(), cli.ExitOK)
	check.Equal(t, "key of the next start", d.key("--open"), "")
}

func TestTheUserLearnsThatTheSavedPassphraseIsNotUsed(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	d := newDesk(t)
	check.NoError(t, d.store.set(passphrase))
	t.Setenv("ZYRE_ALLOW", "any")
	for _, flags := range [][]string{{"--open"}, {"--background", "--secret-file=" + d.store.path()}} {
		ann := d.start(flags...)
		ann.Interrupt()
		output := ann.Stdout.String() + ann.Stderr.String()
		check.Equal(t, "a warning with "+flags[0], strings.Contains(output, "ZYRE_ALLOW decides who may join"), true)
	}
	t.Setenv("ZYRE_ALLOW", "")
	key := d.key("--open", "--secret-file", d.store.path())
	check.Equal(t, "key of the menu entry after following the advice", d.key("--open"), key)
}

func TestASwitchLeavesNothingThatOpensThePreviousChat(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	d := newDesk(t)
	wantResult(t, cli.ExitOK, "starts at login", d.args("--autostart=on", "--secret-file=")...)
	disabled := check.Must(d.login().content()) + "Hidden=true\n"
	check.NoError(t, os.WriteFile(check.Must(d.login().path()), []byte(disabled), 0o600))
	ann := d.start("--open")
	check.Equal(t, "the page for guests", d.ask("startGuests", ""), "")
	check.Equal(t, "switch", d.ask("enterPassphrase", passphrase), "")
	ann.Want(`"key"`)
	ann.Interrupt()
	check.Equal(t, "the login item turns encryption off", d.login().Has("--secret-file="), false)
	check.Equal(t, "the login item runs", d.login().WillRun(), false)

	previous := d.start("--open", "--secret-file=")
	defer previous.Interrupt()
	check.Equal(t, "the previous link is offline", d.ask("guestLink", "") != "", true)
}

func TestTheLoginItemKeepsAPassphraseThatIsCombinedWithOtherSecurity(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	d := newDesk(t)
	check.NoError(t, d.store.set(passphrase))
	saved := "--secret-file=" + d.store.path()
	atLogin := d.key("--background", saved, "--allow=any")
	check.Equal(t, "is the chat with the passphrase", atLogin == d.key("--open", saved, "--allow=any"), true)
	check.Equal(t, "is the chat without it", atLogin == d.key("--open", "--secret-file=", "--allow=any"), false)
}

func TestTheWindowDoesNotReplaceARosterThatWasJoinedMeanwhile(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	d := newDesk(t)
	dir := t.TempDir()
	t.Setenv(clitest.DefaultRoster, dir)
	ann := d.start("--open")
	check.NoError(t, roster.Init(dir, "office"))
	d.wantRefusal("createPassphrase", "member of a roster")
	ann.Interrupt()
	check.Equal(t, "a passphrase is saved", d.store.isUsed(), false)
}
