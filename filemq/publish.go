package filemq

import (
	"errors"
	"log/slog"
	"time"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// sourceRetry is the delay before a Source is queried again after an error.
const sourceRetry = 1 * time.Second

// watchSource reports a Source's files and their changes to the engine until the server closes.
func (s *Server) watchSource(mount int) {
	source := s.cfg.Mounts[mount].Source
	known := false
	var rev Revision
	for {
		var st State
		var err error
		if known {
			st, err = source.Changes(s.ctx, rev)
		} else {
			st, err = source.Snapshot(s.ctx)
		}
		switch {
		case s.ctx.Err() != nil:
			return
		case errors.Is(err, ErrRevision):
			known = false
			continue
		case err != nil:
			s.log.Warn("store cannot be read", "mount", s.cfg.Mounts[mount].Path, "error", err)
			if clock.Sleep(s.ctx, sourceRetry) != nil {
				return
			}
			continue
		}
		s.publish(mount, &st, !known)
		known = true
		rev = st.Revision
	}
}

// publish passes a store's entries to the engine, with their virtual paths.
func (s *Server) publish(mount int, st *State, all bool) {
	m := &s.cfg.Mounts[mount]
	in := &engine.Changed{Mount: mount, All: all, Entries: make([]Entry, 0, len(st.Entries))}
	for _, e := range st.Entries {
		e.Path = engine.Join(m.Path, e.Path)
		lacksDigest := e.SHA256.IsZero() && !e.Deleted && !disk.AreDirModes(e.Modes)
		if err := engine.CheckPath(e.Path); err != nil || lacksDigest {
			s.log.Warn("file not published", slog.String("path", e.Path), slog.Any("error", err))
			continue
		}
		in.Entries = append(in.Entries, e)
	}
	if all {
		in.Entries = deletionsFirst(in.Entries)
	}
	s.mu.Lock()
	defer s.unlockAndWait()
	s.mounts[mount].revision = st.Revision
	if !s.stopped {
		s.step(in)
	}
}

// deletionsFirst moves the deletions to the front. A deletion may free a name that another entry needs:
// that of a directory, or one that differs only in case.
func deletionsFirst(entries []Entry) []Entry {
	sorted := make([]Entry, 0, len(entries))
	for _, deleted := range []bool{true, false} {
		for _, e := range entries {
			if e.Deleted == deleted {
				sorted = append(sorted, e)
			}
		}
	}
	return sorted
}
