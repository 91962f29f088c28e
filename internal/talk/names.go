package talk

import "github.com/zyremesh/go-zyre/internal/talk/model"

// forDisplay returns a person as seats see them. The caller must hold mu.
func (c *Chat) forDisplay(w Who) Who {
	w.Tag = ""
	w = c.withMarks(w)
	w.Tag = c.tag(w)
	return w
}

// withMarks sets Doubtful, and replaces a name that a member has taken from another member. The caller
// must hold mu.
func (c *Chat) withMarks(w Who) Who {
	isOtherMember := w.Guest == "" && w.Member != "" && w.Node != c.node.ID()
	if isOtherMember && !w.IsAuthenticated() && c.isReserved(w.Name) {
		w.Name = w.Member // as the node does with a peer that claims the name of another key
	}
	couldMislead := c.hasAuthenticatedNames || model.HasCheckMark(w.Name)
	w.Doubtful = couldMislead && !w.IsAuthenticated()
	return w
}

// isReserved reports whether a name belongs to a key of the roster or keyring.
func (c *Chat) isReserved(name string) bool {
	_, reserved := c.node.Owners(name)
	return reserved
}
