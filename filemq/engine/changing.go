package engine

import (
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
)

// A server does not publish a file that keeps changing, so being idle does not mean that it has sent
// everything. Before it answers a heartbeat, it names such files to a client that has sent X-CHANGING.

// maxChanging limits the paths in the header "changing".
const maxChanging = 5

// reportChanging sends the first of the client's files that are held back, unless it knows them.
func (s *Server) reportChanging(c *client, fx *Effects) {
	if !c.wantsChanging {
		return
	}
	all := s.tree.options.Changing
	var paths []string
	for _, sub := range c.subs {
		if _, isFile := slices.BinarySearch(all, sub.path); isFile {
			paths = append(paths, sub.path)
		}
		dir := strings.TrimSuffix(sub.path, "/") + "/"
		first, _ := slices.BinarySearch(all, dir)
		for _, path := range all[first:min(len(all), first+maxChanging)] {
			if strings.HasPrefix(path, dir) {
				paths = append(paths, path)
			}
		}
	}
	if value := strings.Join(paths[:min(len(paths), maxChanging)], "\n"); value != c.changing {
		c.changing = value
		s.sendNotice(c, headerChanging, value, fx)
	}
}

// receiveChanging reports whether m names the files that are held back, and passes them on.
func (c *Client) receiveChanging(m *wire.Msg, fx *Effects) bool {
	value, isNotice := m.Headers.Get(headerChanging)
	if !isNotice {
		return false
	}
	var paths []string
	for path := range strings.SplitSeq(string(value), "\n") {
		if path == "" || len(paths) == maxChanging {
			break
		}
		paths = append(paths, path[:min(len(path), wire.MaxPath)])
	}
	if len(paths) > 0 {
		fx.note("the server holds back files until they stop changing", strings.Join(paths, ", "))
	}
	c.setChanging(paths)
	return true
}

func (c *Client) setChanging(paths []string) {
	if report := c.Options.OnChanging; report != nil {
		report(paths)
	}
}
