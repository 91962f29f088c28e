//go:build long

package chat

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

const replacedWarning = "You had replaced the passphrase in "

// serve starts a chat with a page for guests, and returns its link and the token in that.
func (d desk) serve(flags ...string) (chat *clitest.Command, link, token string) {
	chat = d.start(append(flags, "--web=127.0.0.1:0")...)
	chat.Want(`"PAGE"`)
	found := regexp.MustCompile(`(http://[^"]*token=(\w+))"`).FindStringSubmatch(chat.Stdout.String())
	return chat, found[1], found[2]
}

func (d desk) token(flags ...string) string {
	chat, _, token := d.serve(flags...)
	chat.Interrupt()
	return token
}

func TestOnlyAPassphraseThatIsRememberedEndsTheLink(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	other := clitest.WriteFile(t, "new.secret", newPassphrase+"\n")
	overwrite := func(path string) { check.NoError(t, os.WriteFile(path, []byte(newPassphrase+"\n"), 0o600)) }
	for name, tt := range map[string]struct {
		isSaved bool // the first passphrase is the window's, and not in a file of the user
		leave   func(d desk, first string)
		isEnded bool
	}{
		"a flag": {false, func(d desk, _ string) { d.key("--open", "--secret-file", other) }, true},
		"autostart": {false, func(d desk, _ string) {
			wantResult(d.t, cli.ExitOK, "starts at login", d.args("--autostart=on", "--secret-file", other)...)
			d.key("--state", string(d.store))
		}, true},
		"an edited file":      {false, func(d desk, first string) { overwrite(first); d.key("--open") }, true},
		"a copied saved file": {true, func(d desk, first string) { overwrite(first); d.key("--state", string(d.store)) }, true},
		"a script":            {true, func(d desk, _ string) { d.key("--state", string(d.store), "--secret-file", other) }, false},
		"no encryption":       {true, func(d desk, _ string) { d.key("--open", "--secret-file=") }, false},
		"another cluster":     {true, func(d desk, _ string) { d.key("--open", "--cluster=a", "--secret-file", other) }, false},
		"a stale variable": {false, func(d desk, _ string) {
			d.t.Setenv("ZYRE_SECRET_FILE", other)
			d.key("--open")
		}, false},
		"a script with an unused saved passphrase": {false, func(d desk, _ string) {
			check.NoError(d.t, d.store.set(newPassphrase))
			d.key("--state", string(d.store), "--secret-file", d.store.path())
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			first := clitest.WriteFile(t, "first.secret", passphrase+"\n")
			stale := clitest.WriteFile(t, "stale.secret", passphrase+"\n")
			if tt.isSaved {
				check.NoError(t, d.store.set(passphrase))
				first = d.store.path()
			}
			token := d.token("--open", "--secret-file", first)
			tt.leave(d, first)
			check.Equal(t, "the link has ended", d.token("--state", string(d.store), "--secret-file", stale) != token, tt.isEnded)
			stdout, stderr := d.output("--secret-file", stale)
			check.Equal(t, "a further script warns", strings.Contains(stderr, replacedWarning+stale), tt.isEnded)
			_, stderr = d.output("--state", t.TempDir(), "--secret-file", stale)
			check.Equal(t, "one with its own state warns", strings.Contains(stderr, replacedWarning+stale), tt.isEnded)
			check.Equal(t, "a warning in its results", strings.Contains(stdout, replacedWarning), false)
		})
	}
}

func TestTheWindowEndsTheLinkEvenIfTheNextChatStoresNothing(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	d := newDesk(t)
	elsewhere := t.TempDir()
	d.key("--state", elsewhere, "--secret-file", clitest.WriteFile(t, "new.secret", newPassphrase))
	nextDir := filepath.Join(string(d.store), filepath.Base(talk.MeshDirs(elsewhere)[0]))
	check.NoError(t, os.WriteFile(nextDir, nil, 0o600))
	ann, _, token := d.serve("--open")
	check.Equal(t, "switch", d.ask("enterPassphrase", newPassphrase), "")
	ann.Want(`"key"`)
	ann.Interrupt()
	check.Equal(t, "the link has ended", d.token("--open", "--secret-file=") != token, true)
}

func TestASwitchStopsThePageOfARunningChat(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	d := newDesk(t)
	first := clitest.WriteFile(t, "first.secret", passphrase)
	running, link, token := d.serve("--open", "--secret-file", first)
	d.key("--open", "--secret-file", clitest.WriteFile(t, "new.secret", newPassphrase))
	check.Eventually(t, "a notice", func() bool { return strings.Contains(running.Stderr.String(), "the page for guests has stopped") })
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(check.Must(http.NewRequestWithContext(t.Context(), http.MethodGet, link, nil)))
	if err == nil {
		response.Body.Close()
		check.Equal(t, "the link opens", response.StatusCode == http.StatusOK, false)
	}
	check.Equal(t, "starting the page again", d.ask("startGuests", ""), "")
	running.Interrupt()
	check.Equal(t, "links with the first token", strings.Count(running.Stdout.String(), token), 1)

	for _, want := range []bool{true, false} {
		_, stderr := d.output("--open", "--secret-file", first)
		check.Equal(t, "a warning until the return is remembered", strings.Contains(stderr, replacedWarning), want)
	}
}
