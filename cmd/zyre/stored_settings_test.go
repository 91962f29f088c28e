//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/zyremesh/go-zyre/cmd/internal/chat"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

// The menu entry names no mesh, so the chat must find its passphrase in the record of the last run.
func TestStoredChatSettingsApply(t *testing.T) {
	const lastRun = ".config/zyre/chat/last-run.json"
	eachSampleWith(t, lastRun, func(s *sample) {
		home := strings.TrimSpace(s.read("output/home"))
		s.Setenv("XDG_CONFIG_HOME", s.path(".config"))
		login := chat.Autostart{State: home + "/.config/zyre/chat", Mesh: []string{"--secret-file=" + home + "/secret"}}
		if !login.IsOn() {
			s.Error("the login item is not recognized")
		}

		s.Setenv(clitest.DefaultChatState, s.path(".config/zyre/chat"))
		s.write(lastRun, strings.ReplaceAll(s.read(lastRun), home, s.dir))
		carol := s.start(strings.NewReader(""), "chat", "--open", "--wait", "1ms")
		carol.Want(`"type":"WINDOW"`)
		output := carol.Stdout.String()
		output = output[:strings.LastIndex(output, "\n")+1]
		s.wantSameNode(output, "chat-carol", "peer", "name", "key")
		presence := s.firstFrame(fmt.Sprint(s.objects(output, "WINDOW")[0]["url"]))
		if !strings.Contains(presence, `"levels":{"#CHAT":"all"}`) {
			s.Errorf("the window lacks the room's notification level: %s", presence)
		}
	})
}

// firstFrame opens a chat window like a browser, and returns the first frame that it receives.
func (s *sample) firstFrame(link string) string {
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
	defer socket.CloseNow()
	_, frame, err := socket.Read(s.Context())
	s.check(err)
	return string(frame)
}
