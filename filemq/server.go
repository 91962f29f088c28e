package filemq

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/link"
)

// Server publishes the files of one or more Sources. It is safe for concurrent use.
type Server struct {
	driver
	serverHooks
	cfg      ServerConfig
	listener *link.Listener
	server   *engine.Server              // guarded by mu
	conns    map[engine.Link]*serverConn // guarded by mu
	mounts   []mountState                // guarded by mu
	last     engine.Link                 // guarded by mu
}

type serverHooks = hooks.Slot[hooks.FileServer]

// Serve starts a server, which runs until Close. ctx applies only to startup. Serve returns an
// error if the server cannot listen. If a mount's path is invalid or overlaps another, the error
// matches [engine.ErrName] or [engine.ErrOverlap].
func Serve(ctx context.Context, cfg ServerConfig) (*Server, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	s := &Server{cfg: cfg, conns: map[engine.Link]*serverConn{}, mounts: make([]mountState, len(cfg.Mounts))}
	s.server = engine.NewServer(engine.ServerConfig{Timeout: cfg.Timeout, Pieces: cfg.Pieces, PiecesFrom: cfg.PiecesFrom, Limits: cfg.Limits})
	s.server.Options = hooks.Of(&cfg).Results
	s.init(s.server, cfg.Notify, cfg.Logger, hooks.Of(&cfg))
	s.driver.perform = s.applyEffects
	s.describeEvent = s.describe
	hooks.Of(s).Resume = s.resume
	l, err := link.Listen(ctx, cfg.Listen, cfg.link(), s.accept)
	if err != nil {
		s.cancel()
		return nil, fmt.Errorf("filemq: cannot listen on %s: %w", cfg.Listen, err)
	}
	s.listener = l
	for i := range cfg.Mounts {
		s.work.Go(func() { s.watchSource(i) })
	}
	return s, nil
}

// Addr returns the address of the listener.
func (s *Server) Addr() netip.AddrPort { return s.listener.Addr() }

// Stats returns the server's counters.
func (s *Server) Stats() engine.ServerStats {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.server.Stats()
}

// AnnounceEarly lets clients start to download a large file while the Source is still hashing it.
// Only clients whose stores implement [EarlyFetcher] receive the announcement. path is the file's
// virtual path. Because the digest is not known yet, the clients use id to request the file's
// data. Call EndEarly once the file has been published, or has failed.
func (s *Server) AnnounceEarly(path string, size int64, modTime time.Time, id SHA256) {
	s.early(&engine.Early{Entry: Entry{Path: path, Size: size, ModTime: modTime, SHA256: id}})
}

// EndEarly withdraws an announcement made by AnnounceEarly.
func (s *Server) EndEarly(path string) {
	s.early(&engine.Early{Entry: Entry{Path: path}, Ended: true})
}

func (s *Server) early(in *engine.Early) {
	s.mu.Lock()
	defer s.unlock()
	if !s.stopped {
		s.step(in)
	}
}

func (s *Server) resume(clients []string) {
	s.mu.Lock()
	defer s.unlock()
	if !s.stopped {
		s.server.Options.Resumes = clients
		s.step(&engine.Tick{})
		s.server.Options.Resumes = nil
	}
}

// Close flushes the queued data and stops the server. Clients that accept no data are disconnected
// after 3 s. If ctx ends first, Close disconnects the clients immediately, and returns ctx.Err(). It
// waits for running Source methods and Notify callbacks to return, and may be called more than once.
// When called from Notify, it returns immediately, and the server stops in the background.
func (s *Server) Close(ctx context.Context) error {
	s.mu.Lock()
	if !s.stopped {
		s.server.Stop(&s.fx)
		s.performEffects()
		s.stopped = true
		s.alarm.Stop()
		s.cancel()
		s.room.Broadcast()
		go s.finish()
	}
	s.unlock()
	return s.await(ctx, func() {
		s.mu.Lock()
		for _, ln := range s.conns {
			ln.conn.Close()
		}
		s.mu.Unlock()
	})
}

// finish closes the listener, waits for all goroutines, and marks the server as done.
func (s *Server) finish() {
	_ = s.listener.Close()
	s.work.Wait()
	close(s.done)
}

// applyEffects performs the effects of the engine. It only enqueues.
func (s *Server) applyEffects() {
	for i := range s.fx.Sends {
		send := &s.fx.Sends[i]
		if ln := s.conns[send.Link]; ln != nil {
			ln.send(&send.Msg, &s.frame)
		}
	}
	for i := range s.fx.Loads {
		l := &s.fx.Loads[i]
		if ln := s.conns[l.Link]; ln != nil {
			ln.requestLoad(l)
		}
	}
	for i := range s.fx.Closes {
		if ln := s.conns[s.fx.Closes[i].Link]; ln != nil {
			ln.close(&s.fx.Closes[i])
		}
	}
}

// describe adds the client to an event.
func (s *Server) describe(ev *Event, l engine.Link) {
	if ln := s.conns[l]; ln != nil {
		ev.Remote = ln.conn.Remote()
		ev.Key = ln.conn.PeerKey()
	}
}

// mount returns the store of a virtual path, and the name in that store.
func (s *Server) mount(path string) (Source, string, bool) {
	for _, m := range s.cfg.Mounts {
		if name, ok := engine.Below(path, m.Path); ok {
			return m.Source, name, true
		}
	}
	return nil, "", false
}
