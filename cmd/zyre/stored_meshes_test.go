//go:build long && linux

package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// The name of a chat's subdirectory depends on the keyring's old path, so only mesh.json leads to it.
func TestStoredChatFollowsItsKeyring(t *testing.T) {
	t.Parallel()
	eachSampleWith(t, "gus/chat", func(s *sample) {
		s.unpack("gus")
		s.check(os.Rename(s.path("gus/keyring"), s.path("moved")))
		chat := s.inMesh("chat", "--state", s.path("gus/chat"), "--cert", s.path("gus/key"), "--allow", s.path("moved"), "--wait", "1ms")
		s.wantSameNode(s.run("/note again\n", chat...), "chat-gus", "peer", "name", "key")
	})
}

func TestStoredWindowPassphrasesApply(t *testing.T) {
	long.Only(t) // deriving the key is expensive
	eachInOwnProcess(t, archivesWith(t, "fay/chat/window.secret"), func(s *sample) {
		s.unpack("fay")
		s.forgetWindowPorts("fay/chat")
		fay := s.start(strings.NewReader(""), "chat", "--state", s.path("fay/chat"), "--open", "--wait", "1ms")
		fay.Want(`"type":"WINDOW"`)
		output := completeLines(fay)
		s.wantSameNode(output, "chat-fay", "peer", "name", "key")

		socket := s.openWindow(s.objects(output, "WINDOW")[0]["url"].(string))
		defer socket.CloseNow()
		s.check(socket.Write(s.Context(), websocket.MessageText, []byte(`{"id":1,"do":"passphrases"}`)))
		reply := s.nextFrame(socket)
		for !strings.Contains(reply, `"reply":`) {
			reply = s.nextFrame(socket)
		}
		reply = regexp.MustCompile(`"lastUse":\d+`).ReplaceAllString(reply, `"lastUse":"known"`) // it is the time of unpacking
		s.wantSame(s.objects(reply, ""), []object{{
			"passphrase": "the second passphrase of this sample",
			"earlier":    []any{map[string]any{"text": "the first passphrase of this sample", "lastUse": "known"}},
		}})
	})
}

// The note has moved through two passphrases, and mesh.json says that all three subdirectories belong together.
func TestStoredNoteReturnsToTheOpenChat(t *testing.T) {
	eachInOwnProcess(t, archivesWith(t, "fay/chat/open/mesh.json"), func(s *sample) {
		s.unpack("fay")
		s.forgetWindowPorts("fay/chat")
		chat := s.inMesh("chat", "--state", s.path("fay/chat"), "--secret-file=", "--wait", "1ms")
		s.wantSameNode(s.run("/note again\n", chat...), "chat-fay-open", "peer", "name")
		_, stdout, stderr := clitest.Execute(s.T, "/search home\n", chat...)
		if output := stdout + stderr; strings.Contains(output, "call home") {
			s.Errorf("the note has moved without consent:\n%s", output)
		}

		fay := s.start(strings.NewReader(""), "chat", "--state", s.path("fay/chat"), "--secret-file=", "--open", "--wait", "1ms")
		fay.Want(`"type":"WINDOW"`)
		socket := s.openWindow(s.objects(completeLines(fay), "WINDOW")[0]["url"].(string))
		defer socket.CloseNow()
		s.check(socket.Write(s.Context(), websocket.MessageText, []byte(`{"id":1,"do":"bringNotes"}`)))
		s.check(socket.Write(s.Context(), websocket.MessageText, []byte(`{"id":2,"do":"search","text":"home"}`)))
		reply := s.nextFrame(socket)
		for !strings.Contains(reply, `"reply":2`) {
			reply = s.nextFrame(socket)
		}
		if !strings.Contains(reply, "call home") {
			s.Errorf("the note is missing: %s", reply)
		}
	})
}

// forgetWindowPorts removes the stored ports of a chat, because they may be in use on this machine.
func (s *sample) forgetWindowPorts(state string) {
	s.Helper()
	for _, entry := range s.release.entries {
		if strings.HasPrefix(entry.Name, state+"/") && strings.HasSuffix(entry.Name, "/window.json") {
			s.check(os.Remove(s.path(entry.Name)))
		}
	}
}
