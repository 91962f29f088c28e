package web

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
)

// enough is more attempts than any limit on a rate lets pass, also on a slow machine.
const enough = 2000

func TestGuestsAreLimited(t *testing.T) {
	s := startServer(t)
	for i := range talk.MaxGuests {
		must(s.chat.Admit(fmt.Sprintf("%032x", i), strconv.Itoa(i)))
	}
	invited(t, s).join("Mia").want(http.StatusUnprocessableEntity, "limit of 50 guests")
}

func TestRatesAreLimited(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	mia := b.open()
	visitor := invited(t, s)
	for want, try := range map[string]func(key string) string{
		"sending too fast": func(key string) string {
			return mia.ask(request{Do: "say", Conversation: office, Key: "text" + key, Text: key}).Error
		},
		"too many names":     func(key string) string { return mia.ask(request{Do: "rename", Text: key}).Error },
		"asks too often":     func(string) string { return mia.ask(request{Do: "read"}).Error },
		"searching too fast": func(string) string { return mia.ask(request{Do: "search"}).Error },
		"sent many files":    func(key string) string { return b.upload("@nobody", key, "a", "a").body },
		"people are joining": func(string) string { return visitor.join("").body },
	} {
		mia.conn.CloseNow()
		mia = b.open() // an idle page would be taken for a sleeping one
		tries := 0
		for tries < enough && !strings.Contains(try(strconv.Itoa(tries)), want) {
			tries++
		}
		if tries == enough {
			t.Errorf("no refusal says %q", want)
		}
	}
}

func TestSizesAreLimited(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	reply := b.open().ask(request{Do: "say", Conversation: office, Key: "1", Text: strings.Repeat("\x01", talk.MaxText+1)})
	if !strings.Contains(reply.Error, "16000 bytes") || reply.Retry {
		t.Errorf("reply: %+v", reply)
	}

	conn := must(net.Dial("tcp", s.address.String()))
	defer conn.Close()
	cookie := b.client.Jar.Cookies(must(url.Parse(b.origin)))[0]
	fmt.Fprintf(conn, "POST /api/files HTTP/1.1\r\nHost: %s\r\nOrigin: %s\r\nCookie: %s\r\nContent-Length: %d\r\n\r\n",
		s.address, b.origin, cookie, maxUpload+1)
	if status := must(http.ReadResponse(bufio.NewReader(conn), nil)).StatusCode; status != http.StatusRequestEntityTooLarge {
		t.Errorf("a large upload gets %d", status)
	}
}

func TestPagesOfOneGuestAreLimited(t *testing.T) {
	b := joined(t, startServer(t), "Mia")
	for range maxPages {
		b.open()
	}
	conn, _, _ := b.dial(b.origin)
	if _, _, err := conn.Read(t.Context()); websocket.CloseStatus(err) != websocket.StatusTryAgainLater {
		t.Errorf("one more page: %v", err)
	}
}

func TestConnectionsOfOneAddressAreLimited(t *testing.T) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	client := must(net.Dial("tcp", listener.Addr().String()))
	defer client.Close()
	conn := must(listener.Accept())
	defer conn.Close()

	open := newConnections()
	for range maxPerAddress {
		open.track(conn, http.StateNew)
	}
	open.track(conn, http.StateClosed)
	open.track(conn, http.StateNew)
	io.WriteString(conn, "still open\n")
	open.track(conn, http.StateNew)
	if got := string(must(io.ReadAll(client))); !strings.HasPrefix(got, "still open\nHTTP/1.0 503") {
		t.Errorf("the client reads %q", got)
	}
}
