package people

import "github.com/zyremesh/go-zyre/internal/chat/model"

// Display returns a person as seats see them, with Doubtful and Tag.
func (d *Directory) Display(w model.Who) model.Who {
	w.Tag = ""
	w = d.WithMarks(w)
	w.Tag = d.tag(w)
	return w
}

// WithMarks sets Doubtful, limits the claimed names, and replaces one that a member has taken from another member.
func (d *Directory) WithMarks(w model.Who) model.Who {
	w.Name = model.LimitName(w.Name)
	w.Host = model.LimitName(w.Host)
	isOtherMember := w.Guest == "" && w.Member != "" && w.Node != d.node.ID()
	if isOtherMember && !w.IsAuthenticated() && d.IsReserved(w.Name) {
		w.Name = w.Member // as the node does with a peer that claims the name of another key
	}
	couldMislead := d.hasAuthenticatedNames || model.HasCheckMark(w.Name)
	w.Doubtful = couldMislead && !w.IsAuthenticated()
	return w
}

// IsReserved reports whether a name belongs to a key of the roster or keyring.
func (d *Directory) IsReserved(name string) bool {
	_, reserved := d.node.Owners(name)
	return reserved
}
