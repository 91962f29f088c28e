package diagnosis

import (
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/node"
)

const (
	// DuplicateIDCode is the code of the finding that two nodes have one ID.
	DuplicateIDCode = "duplicate-id"
	// DuplicateIDAdvice explains how to fix that.
	DuplicateIDAdvice = "One of the two is a clone: its ID file (--id-file), letter box (--box) or Config.ID was copied. " +
		"Restart it with a new one, and keep these files out of disk images."
	// DuplicateIDTimeout is how long a duplicate ID is reported after its last sign.
	DuplicateIDTimeout = time.Minute

	// DuplicatesHeader is the header of a doctor that also asks for duplicate IDs. Its value is DuplicatesFormat.
	DuplicatesHeader = "X-DOCTOR-DUPLICATES"
	// DuplicatesFormat is the first frame of the answer. The second is a view, in which each entry has the
	// endpoints of both nodes.
	DuplicatesFormat = "zyre-duplicates/1"
)

// duplicateIDTexts maps the text of a note to the format of its finding.
var duplicateIDTexts = map[string]string{
	node.NoteDuplicateID: "Two nodes have the ID %s, %s: they repeatedly disconnect each other.",
	naming.NoteSharedID:  "Two nodes have the ID %s, %s: the second one is refused.",
	node.NoteOwnID:       "This node and another one have the ID %s, %s: peers can keep only one of them.",
}

// IsDuplicateID reports whether a note with this text means that two nodes have one ID.
func IsDuplicateID(text string) bool { return duplicateIDTexts[text] != "" }

// checkIDs finds an ID that two nodes have used recently.
func (r *Evidence) checkIDs() {
	for _, t := range r.Troubles {
		if IsDuplicateID(t.Text) && r.Time.Sub(t.Last) <= DuplicateIDTimeout {
			text := fmt.Sprintf(duplicateIDTexts[t.Text], t.Peer.String()[:6], t.Info)
			r.add(Problem, Finding{Code: findDuplicateID, Peer: t.Peer, Text: text, Advice: DuplicateIDAdvice})
		}
	}
}
