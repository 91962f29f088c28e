package web

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"sync"
	"sync/atomic"

	"golang.org/x/time/rate"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/link/connlimit"
)

// Options are the settings of a Server.
type Options struct {
	Address           string   // where it listens: PORT, :PORT or HOST:PORT; port 0 picks a free one
	CertFile, KeyFile string   // PEM files for HTTPS; both or neither
	Hosts             []string // additional host names at which the page can be opened
	// Notice, if not nil, receives messages for the host. It may be called from any goroutine, even during Start.
	Notice func(text string)
}

// A Server serves the page of one chat to its guests, and to the host's linked devices.
type Server struct {
	chat    *talk.Chat
	opt     Options
	http    *http.Server
	mux     *http.ServeMux
	address *net.TCPAddr
	cert    *x509.Certificate // nil for plain HTTP
	names   []string          // this machine's host names, normalized by hostName
	joins   *rate.Limiter
	notices *rate.Limiter
	tickets tickets
	window  *Window // nil unless this server belongs to the host's own window

	ctx     context.Context // canceled by Close
	cancel  context.CancelFunc
	running sync.WaitGroup

	isSwitching atomic.Bool // see AnnounceSwitch

	mu     sync.Mutex
	token  string
	guests map[string]*guest
}

// Start serves the page of a chat until Close is called. ctx applies only to starting.
func Start(ctx context.Context, chat *talk.Chat, opt Options) (*Server, error) {
	s := newServer(chat, opt)
	var err error
	s.names, err = ownNames(opt)
	if err != nil {
		return nil, err
	}
	if err := chat.RemoveEndedLinks(); err != nil {
		return nil, err
	}
	listener, err := s.listen(ctx)
	if err != nil {
		return nil, err
	}
	s.loadToken()
	s.serve(ctx, listener)
	return s, nil
}

func newServer(chat *talk.Chat, opt Options) *Server {
	return &Server{
		chat: chat, opt: opt, guests: map[string]*guest{},
		joins: joinRate.limiter(), notices: noticeRate.limiter(),
	}
}

// Port returns the port on which the server listens.
func (s *Server) Port() int { return s.address.Port }

// serve serves a listener in the background.
func (s *Server) serve(ctx context.Context, listener net.Listener) {
	s.ctx, s.cancel = context.WithCancel(context.WithoutCancel(ctx))
	s.mux = s.routes()
	s.http = &http.Server{
		Handler:           s.guard(connlimit.Admit(s.mux)),
		BaseContext:       func(net.Listener) context.Context { return s.ctx },
		ConnContext:       withConn,
		ErrorLog:          log.New(io.Discard, "", 0), // unauthenticated clients could flood the host's window
		ReadHeaderTimeout: headerTimeout,
		ReadTimeout:       idleTimeout,
		WriteTimeout:      idleTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeader,
	}
	connlimit.Install(s.http, connectionLimits)
	s.running.Go(func() {
		if err := s.http.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			s.notice("The page at %s has stopped: %v.", s.address, err)
		}
	})
}

// listen opens the listener. It offers only HTTP/1, so that the connection limit also limits concurrent
// requests.
func (s *Server) listen(ctx context.Context) (net.Listener, error) {
	address, err := listenAddress(s.opt.Address)
	if err != nil {
		return nil, err
	}
	var secure *tls.Config
	switch {
	case (s.opt.CertFile == "") != (s.opt.KeyFile == ""):
		return nil, errors.New("HTTPS needs a certificate and its key: pass both --web-cert and --web-key")
	case s.opt.CertFile != "":
		pair, err := tls.LoadX509KeyPair(s.opt.CertFile, s.opt.KeyFile)
		if err != nil {
			return nil, fmt.Errorf("cannot use the certificate %s with the key %s: %w", s.opt.CertFile, s.opt.KeyFile, err)
		}
		s.cert = pair.Leaf
		secure = &tls.Config{Certificates: []tls.Certificate{pair}}
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("cannot serve the page: %w: pass another address to --web, or :0 for any free port", err)
	}
	s.address = listener.Addr().(*net.TCPAddr)
	if secure != nil {
		listener = tls.NewListener(listener, secure)
	}
	return listener, nil
}

func (s *Server) routes() *http.ServeMux {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /", servePage)
	mux.HandleFunc("GET /api/seat", s.serveSeat)
	mux.HandleFunc("POST /api/seat", s.serveJoin)
	mux.HandleFunc("POST /api/device", s.serveLinkDevice)
	mux.HandleFunc("GET /api/socket", s.loggedIn(s.serveSocket))
	s.fileRoutes(mux)
	return mux
}

// Close disconnects the guests, who keep their seats. It waits for their requests until ctx ends.
// Call it before the chat is closed.
func (s *Server) Close(ctx context.Context) error {
	s.mu.Lock()
	s.cancel() // under the lock, so that no request starts after Wait
	s.mu.Unlock()
	err := s.http.Close()
	ended := make(chan struct{})
	go func() {
		s.running.Wait()
		close(ended)
	}()
	select {
	case <-ended:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// begin counts a request for Close to wait for. It returns false if the server is closed.
func (s *Server) begin() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx.Err() != nil {
		return false
	}
	s.running.Add(1)
	return true
}

func (s *Server) notice(format string, args ...any) {
	if s.opt.Notice != nil && s.notices.Allow() {
		s.opt.Notice(fmt.Sprintf(format, args...))
	}
}
