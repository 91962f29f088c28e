package talk

import (
	"slices"

	"github.com/zyremesh/go-zyre/zyre"
)

// A chat can run in a directory that the user has left for another mesh, often by accident. The messages there are
// the user's earlier history, which such a run must neither publish nor erase.

func (c *Chat) wasLeft() bool { return c.state != nil && c.state.mesh.WasLeft() }

// IsPrivate reports whether the chat has a state directory, and an encrypted mesh that does not admit everybody.
func (c *Chat) IsPrivate() bool { return c.state != nil && c.state.mesh.IsPrivate() }

// guardLeftHistory withholds the earlier history from a mesh that admits everybody. A person who returns to a private
// mesh makes it the present one instead. The chat's goroutines must not be running yet.
func (c *Chat) guardLeftHistory(opt Options) {
	if !c.wasLeft() {
		return
	}
	dir := c.state.mesh
	if dir.IsPrivate() {
		if !opt.IsScript {
			_ = dir.Resume() // after a failure, the history only stays protected
		}
		return
	}
	c.mu.Lock()
	c.notice("Anybody on the network can join this chat, and read what you write now. " +
		"It does not share the history from before you encrypted. The messages of your encrypted chat stay there.")
	isDue := dir.MustWithhold() && c.hasHistory()
	if isDue {
		c.history.WithholdRooms()
	}
	c.mu.Unlock()
	if isDue && c.Save() == nil {
		_ = dir.MarkWithheld() // after a failure, the next start repeats this
	}
}

func isWithheld(e *entry) bool { return e.Withheld }

// Diagnose is like zyre.Node.Diagnose, but omits that colleagues still use an earlier passphrase, which would look
// like a newer one or a typo. It recognizes them by their IDs, because a chat has another one in each mesh.
func (c *Chat) Diagnose() zyre.Report {
	report := c.node.Diagnose()
	if c.state == nil {
		return report
	}
	isBehind := c.state.mesh.ContactsLeftBehind()
	for _, p := range c.host.People() {
		delete(isBehind, p.Node) // an ID from --id-file is the same in all meshes
	}
	report.Troubles = slices.DeleteFunc(report.Troubles, func(t zyre.Trouble) bool { return isBehind[t.Peer] })
	report.Findings = slices.DeleteFunc(report.Findings, func(f zyre.Finding) bool { return isBehind[f.Peer] && f.Code == "not-authorized" })
	return report
}
