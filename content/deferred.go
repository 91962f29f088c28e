package content

import (
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// deferrer implements verdict.Options.Defers for one server with hooks.ContentOptions.Defers.
func (c *Content) deferrer(isForGroups bool) func(verdict.Fact) bool {
	return func(change verdict.Fact) bool {
		change.Conn.IsForGroups = isForGroups
		peer, _ := zyre.ParseID(change.Client) // zero if the client does not run this library
		group, name := splitPath(change.Path)
		has := func(other string) (hasArrived bool) {
			c.results.with(func(t *verdict.Table) {
				hasArrived = t.HasArrived(change.Conn, verdict.Name{Group: group, Name: other})
			})
			return hasArrived
		}
		return hooks.Of(&c.opt).Defers(peer, name, change.Kind == verdict.Withdrawn, has)
	}
}
