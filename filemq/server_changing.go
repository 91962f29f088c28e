package filemq

import (
	"slices"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// mountState is what the engine knows of a mount.
type mountState struct {
	revision Revision
	changing []string // names in its Source
}

func isHeartbeat(m wire.Msg) bool { return m.Kind == wire.HUGZ }

// updateChanging tells the engine which files are held back. The caller must not hold mu, because a store
// may be waiting for its disk.
func (s *Server) updateChanging() {
	for mount, status := range hooks.Of(&s.cfg).Statuses {
		s.setChanging(mount, status())
	}
}

func (s *Server) setChanging(mount int, status hooks.StoreStatus) {
	s.mu.Lock()
	defer s.mu.Unlock()
	m := &s.mounts[mount]
	names := status.Changing
	if uint64(m.revision) < status.Revision { // A file that has come to rest is missing until the engine has it.
		names = slices.Concat(names, m.changing)
		slices.Sort(names)
		names = slices.Compact(names)
	}
	if slices.Equal(names, m.changing) {
		return
	}
	m.changing = names
	var paths []string
	for i := range s.mounts {
		for _, name := range s.mounts[i].changing {
			paths = append(paths, engine.Join(s.cfg.Mounts[i].Path, name))
		}
	}
	slices.Sort(paths)
	s.server.Options.Changing = paths
}
