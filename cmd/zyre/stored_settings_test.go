//go:build long && linux

package main

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/zyremesh/go-zyre/cmd/internal/chat"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// The menu entry names no mesh, so the chat must find its passphrase in the record of the last run.
func TestStoredChatSettingsApply(t *testing.T) {
	const lastRun = ".config/zyre/chat/last-run.json"
	releases := archivesWith(t, lastRun)
	oldest := releases[:1] // enough for a quick run, because deriving the key is expensive
	eachInOwnProcess(t, long.Pick(oldest, releases), func(s *sample) {
		s.unpack(".config", "secret")
		home := s.home()
		hosttest.SetHome(s, s.dir)
		s.replaceLoginProgram()
		login := chat.Autostart{State: home + "/.config/zyre/chat", Mesh: []string{"--secret-file=" + home + "/secret"}}
		if !login.IsOn() {
			s.Error("the login item is not recognized")
		}

		s.Setenv(clitest.DefaultChatState, s.path(".config/zyre/chat"))
		s.replace(lastRun, home, s.dir)
		s.moveWindow(".config/zyre/chat/"+path.Base(fmt.Sprint(s.objects(s.read(lastRun), "")[0]["dir"])), "chat-carol")
		carol := s.start(strings.NewReader(""), "chat", "--open", "--wait", "1ms")
		carol.Want(`"type":"WINDOW"`)
		output := completeLines(carol)
		s.wantSameNode(output, "chat-carol", "peer", "name", "key")
		presence := s.firstFrame(fmt.Sprint(s.objects(output, "WINDOW")[0]["url"]))
		if !strings.Contains(presence, `"levels":{"#CHAT":"all"}`) {
			s.Errorf("the window lacks the room's notification level: %s", presence)
		}
	})
}

// The name and the rooms of --autostart on apply to the next start of the chat in that cluster, and only once.
func TestStoredLoginProfileApplies(t *testing.T) {
	t.Parallel()
	const profile = "login/zyre/chat/login-profile.json"
	eachSampleWith(t, profile, func(s *sample) {
		s.unpack("login")
		erin := s.start(strings.NewReader(""), "chat", "--state", s.path("login/zyre/chat"), "--cluster", "plant", "--open", "--wait", "1ms")
		erin.Want(`"type":"WINDOW"`)
		output := completeLines(erin)
		if name := s.objects(output, "READY")[0]["name"]; name != "erin" {
			s.Errorf("the chat has the name %v, want erin", name)
		}
		presence := s.firstFrame(fmt.Sprint(s.objects(output, "WINDOW")[0]["url"]))
		for _, room := range []string{"ops", "lunch"} {
			if !strings.Contains(presence, `"conversation":"#`+room+`"`) {
				s.Errorf("the window lacks the room %s: %s", room, presence)
			}
		}
		if _, err := os.Stat(s.path(profile)); err == nil {
			s.Error("the profile remains, so it would apply again")
		}
	})
}

// replaceLoginProgram makes the copy's login item start a program that exists. The item counts as off
// otherwise, and the release's program was only on the machine that wrote the sample.
func (s *sample) replaceLoginProgram() {
	s.Helper()
	items, err := fs.Glob(os.DirFS(s.dir), ".config/autostart/*.desktop")
	if len(items) != 1 {
		s.Fatalf("got the login items %q, want one: %v", items, err)
	}
	program := regexp.MustCompile(`(?m)^Exec=\S+`)
	s.write(items[0], program.ReplaceAllString(s.read(items[0]), "Exec=/bin/sh"))
}

// moveWindow replaces the port that a chat command has stored in its state directory, because it may be in use on
// this machine. It returns the new port.
func (s *sample) moveWindow(state, command string) string {
	s.Helper()
	window, err := url.Parse(fmt.Sprint(s.printed(command, "WINDOW")[0]["url"]))
	s.check(err)
	port := clitest.Port(s)
	s.replace(state+"/window.json", window.Port(), port)
	return port
}

// firstFrame returns the first frame that a chat window receives.
func (s *sample) firstFrame(link string) string {
	s.Helper()
	socket := s.openWindow(link)
	defer socket.CloseNow()
	return s.nextFrame(socket)
}

// openWindow opens a chat window like a browser.
func (s *sample) openWindow(link string) *websocket.Conn {
	s.Helper()
	window, err := url.Parse(link)
	s.check(err)
	origin := "http://" + window.Host
	code := strings.NewReader(`{"code":"` + window.Query().Get("open") + `"}`)
	request, err := http.NewRequestWithContext(s.Context(), http.MethodPost, origin+"/api/window", code)
	s.check(err)
	request.Header.Set("Origin", origin)
	response, err := http.DefaultClient.Do(request)
	s.check(err)
	defer response.Body.Close()
	var keys struct{ Request string }
	s.check(json.NewDecoder(response.Body).Decode(&keys))

	socket, _, err := websocket.Dial(s.Context(), origin+"/api/socket?auth="+keys.Request, &websocket.DialOptions{HTTPHeader: request.Header})
	s.check(err)
	return socket
}

func (s *sample) nextFrame(socket *websocket.Conn) string {
	s.Helper()
	_, frame, err := socket.Read(s.Context())
	s.check(err)
	return string(frame)
}
