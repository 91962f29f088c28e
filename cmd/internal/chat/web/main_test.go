package web

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"
	"github.com/coder/websocket/wsjson"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// testTimeout limits the waits of a failing test.
const testTimeout = 2 * time.Minute

var office = inRoom("office")

// startChat starts a chat in the room office. Its events are dropped, so that it never blocks.
func startChat(t *testing.T, name, dir string, peers ...string) (chat *talk.Chat, stop func()) {
	t.Helper()
	return startChatWith(t, name, talk.Options{Dir: dir}, peers...)
}

func startChatWith(t testing.TB, name string, opt talk.Options, peers ...string) (chat *talk.Chat, stop func()) {
	t.Helper()
	cfg := zyre.Config{Name: name, Groups: []string{"office"}, Interface: "lo", BeaconPort: -1, Peers: peers}
	chat = check.Must(talk.Start(t.Context(), cfg, opt))
	go func() {
		for {
			select {
			case <-chat.Events().Ready():
				chat.Events().Take()
			case <-t.Context().Done():
				return
			}
		}
	}()
	stop = func() {
		chat.Close(context.Background())
	}
	t.Cleanup(stop)
	return chat, stop
}

func serve(t testing.TB, chat *talk.Chat, opt Options) *Server {
	t.Helper()
	opt.Address = "127.0.0.1:0"
	s := check.Must(Start(t.Context(), chat, opt))
	t.Cleanup(func() { s.Close(context.Background()) })
	return s
}

// startServer serves a chat of ann that stores nothing.
func startServer(t *testing.T) *Server {
	t.Helper()
	chat, _ := startChat(t, "ann", "")
	return serve(t, chat, Options{})
}

// A browser stores cookies, and sends the same requests as the page.
type browser struct {
	t      testing.TB
	client *http.Client
	origin string
}

func newBrowser(t testing.TB, s *Server) *browser {
	transport := &http.Transport{DisableKeepAlives: true}
	client := &http.Client{Jar: check.Must(cookiejar.New(nil)), Transport: transport}
	return &browser{t: t, client: client, origin: originOf(s)}
}

func originOf(s *Server) string {
	origin, _, _ := strings.Cut(s.URLs()[0], "/?")
	return origin
}

func pathOfLink(s *Server) string { return strings.TrimPrefix(s.URLs()[0], originOf(s)) }

// invited returns a browser that has opened the link.
func invited(t *testing.T, s *Server) *browser {
	t.Helper()
	b := newBrowser(t, s)
	b.do("GET", pathOfLink(s), "").want(http.StatusOK, "<title>")
	return b
}

func joined(t *testing.T, s *Server, name string) *browser {
	t.Helper()
	b := invited(t, s)
	b.join(name).want(http.StatusOK, `"seated":true`)
	return b
}

type answer struct {
	*http.Response
	t    testing.TB
	body string
}

// do sends a request. headers are pairs of a name and a value.
func (b *browser) do(method, path, body string, headers ...string) answer {
	b.t.Helper()
	r := check.Must(http.NewRequestWithContext(b.t.Context(), method, b.origin+path, strings.NewReader(body)))
	if method == "POST" {
		r.Header.Set("Origin", b.origin)
	}
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	r.Host = r.Header.Get("Host")
	response := check.Must(b.client.Do(r))
	defer response.Body.Close()
	return answer{Response: response, t: b.t, body: string(check.Must(io.ReadAll(response.Body)))}
}

func (a answer) want(status int, text string) answer {
	a.t.Helper()
	if a.StatusCode != status || !strings.Contains(a.body, text) {
		a.t.Fatalf("%s %s: %d %.200q, want %d with %q", a.Request.Method, a.Request.URL.Path, a.StatusCode, a.body, status, text)
	}
	return a
}

func (b *browser) join(name string) answer {
	return b.do("POST", "/api/seat", string(check.Must(json.Marshal(map[string]string{"name": name}))))
}

func (b *browser) upload(to conversation, key, name, content string) answer {
	query := url.Values{"conversation": {string(to)}, "key": {key}, "name": {name}}
	return b.do("POST", "/api/files?"+query.Encode(), content)
}

// A page is the WebSocket of a browser.
type page struct {
	t      testing.TB
	conn   *websocket.Conn
	self   whoView
	pushed []messageView // all that has come as events
	lastID int
}

func (b *browser) dial(origin string) (*websocket.Conn, *http.Response, error) {
	opt := &websocket.DialOptions{HTTPClient: b.client, HTTPHeader: http.Header{"Origin": {origin}}}
	conn, response, err := websocket.Dial(b.t.Context(), b.origin+"/api/socket", opt)
	if err == nil {
		conn.SetReadLimit(-1)
		b.t.Cleanup(func() { conn.CloseNow() })
	}
	return conn, response, err
}

func (b *browser) open() *page {
	b.t.Helper()
	conn, _, err := b.dial(b.origin)
	check.NoError(b.t, err)
	p := &page{t: b.t, conn: conn}
	p.self = p.next().Presence.Self
	return p
}

// next returns the next frame, and answers it if it is a heartbeat.
func (p *page) next() frame {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), testTimeout)
	defer cancel()
	var raw json.RawMessage
	check.NoError(p.t, wsjson.Read(ctx, p.conn, &raw))
	if string(raw) == "{}" {
		wsjson.Write(ctx, p.conn, request{})
	}
	var f frame
	check.NoError(p.t, json.Unmarshal(raw, &f))
	if f.Reply == 0 {
		p.pushed = append(p.pushed, f.Messages...)
	}
	return f
}

// ask returns the whole reply to a request.
func (p *page) ask(r request) frame {
	p.t.Helper()
	p.lastID++
	r.ID = p.lastID
	check.NoError(p.t, wsjson.Write(p.t.Context(), p.conn, r))
	var messages []messageView
	for {
		f := p.next()
		if f.Reply != r.ID {
			continue
		}
		messages = append(messages, f.Messages...)
		if !f.More {
			f.Messages = messages
			return f
		}
	}
}

// say sends a text, which is also its key.
func (p *page) say(to conversation, text string) {
	p.t.Helper()
	if reply := p.ask(request{Do: "say", Conversation: to, Key: text, Text: text}); reply.Error != "" {
		p.t.Fatal(reply.Error)
	}
}

func (p *page) read(c conversation) []messageView {
	p.t.Helper()
	return p.ask(request{Do: "read", Conversation: c, Order: 1 << 53, Before: maxExcerpt}).Messages
}

func texts(messages []messageView) string {
	var all []string
	for _, m := range messages {
		all = append(all, m.Text+m.File.Name)
	}
	return strings.Join(all, ", ")
}

func wantTexts(t *testing.T, what string, messages []messageView, want string) {
	t.Helper()
	check.Equal(t, what, texts(messages), want)
}
