package web

import (
	"mime"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestUploadsAreNeverServedAsPages(t *testing.T) {
	const download = "application/octet-stream"
	b := joined(t, startServer(t), "Mia")
	mia := b.open()
	for i, c := range []struct{ name, content, wantType, wantName string }{
		{"a.html", "<!doctype html><script>alert(1)</script>", download, "a.html"},
		{"a.svg", `<svg xmlns="http://www.w3.org/2000/svg"/>`, download, "a.svg"},
		{"a.png", "<html>", download, "a.png"},
		{`..\../"a";` + "\r\nX: \u202eü", "", download, `"a";\r\nX: \u202eü`},
		{"photo.html", "\x89PNG\r\n\x1a\n<html>", "image/png", "photo.html"},
	} {
		b.upload(office, c.name, c.name, c.content).want(http.StatusOK, "")
		file := b.do("GET", "/api/files/"+mia.read(office)[i].ID, "").want(http.StatusOK, c.content)
		disposition, parameters, _ := mime.ParseMediaType(file.Header.Get("Content-Disposition"))
		isSafe := (disposition == "attachment") == (c.wantType == download) &&
			strings.HasPrefix(file.Header.Get("Content-Security-Policy"), "sandbox;") &&
			file.Header.Get("X-Content-Type-Options") == "nosniff"
		if !isSafe || file.Header.Get("Content-Type") != c.wantType || parameters["filename"] != c.wantName {
			t.Errorf("%q: %v", c.name, file.Header)
		}
	}
}

func TestWhisperedFileIsOnlyForItsReceiver(t *testing.T) {
	s := startServer(t)
	bob := joined(t, s, "bob")
	page := bob.open()
	joined(t, s, "Mia").upload(page.self.Conversation, "1", "a.txt", "secret").want(http.StatusOK, "")
	path := "/api/files/" + page.ask(request{Do: "search", Text: "a.txt"}).Messages[0].ID
	bob.do("GET", path, "").want(http.StatusOK, "secret")
	eve := joined(t, s, "Eve")
	eve.do("GET", path, "").want(http.StatusNotFound, "no such file")
	eve.do("POST", path, "").want(http.StatusNotFound, "no such file")
}

func TestFileOfPeerIsFetchedWhenAGuestAsks(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	peer, stop := startChat(t, "bob", "", s.chat.Node().Endpoints()[0])
	content := strings.Repeat("0123456789", 20_000)
	peer.Host().Attach(t.Context(), "office", "a.txt", strings.NewReader(content))
	peer.Host().Attach(t.Context(), "office", "b.txt", strings.NewReader("b"))
	zyretest.Wait(t, func() bool { return len(s.chat.Host().Messages("office", -1)) == 2 }, "the files are not offered")
	offers := s.chat.Host().Messages("office", -1)
	b.do("POST", "/api/files/"+offers[0].ID, "").want(http.StatusOK, `{"have":`).want(http.StatusOK, `{"done":true}`)
	stop()
	zyretest.Wait(t, func() bool { return len(s.chat.Node().Peers()) == 0 }, "bob is still here")
	b.do("GET", "/api/files/"+offers[0].ID, "").want(http.StatusOK, content)
	b.do("POST", "/api/files/"+offers[1].ID, "").want(http.StatusOK, "when bob is back")
}

func TestDiskErrorIsExplainedWithoutPaths(t *testing.T) {
	chat, _ := startChat(t, "ann", t.TempDir())
	notices := make(chan string, 1)
	s := serve(t, chat, Options{Notice: func(text string) { notices <- text }})
	os.WriteFile(filepath.Join(chat.Dir(), "files"), nil, 0o600)
	refused := joined(t, s, "Mia").upload(office, "1", "a.txt", "a").want(http.StatusInsufficientStorage, "cannot store")
	if notice := <-notices; strings.Contains(refused.body, chat.Dir()) || !strings.Contains(notice, chat.Dir()) {
		t.Errorf("the guest reads %q, and the host %q", refused.body, notice)
	}
}

func TestAMessageWithoutAFileIsNotFound(t *testing.T) {
	b := joined(t, startServer(t), "Mia")
	mia := b.open()
	mia.say(office, "text")
	b.do("GET", "/api/files/"+mia.read(office)[0].ID, "").want(http.StatusNotFound, "no such file")
}

func TestUploadedNamesLoseTheirDirectories(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	for name, want := range map[string]string{"../a": "a", `C:\b`: "b", "c/": "file"} {
		b.upload(office, name, name, "").want(http.StatusOK, "")
		check.Equal(t, name, s.chat.Host().Messages("office", 1)[0].File.Name, want)
	}
}
