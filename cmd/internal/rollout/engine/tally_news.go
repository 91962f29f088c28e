package engine

// maxAnnounced is the number of reports that a Tally remembers. Forgetting one can only repeat it.
const maxAnnounced = 1 << 16

// topic is what a report is about. It survives a reboot of the receiver.
type topic struct {
	device string // receiver.lasting
	kind   Kind
	file   File // zero for a confirmation, which covers all files
}

// announcement is the last report on a topic.
type announcement struct {
	peer   Identity
	reason string
}

// announce reports a result as it occurs, unless the receiver has only repeated it after a reconnection or a
// reboot. A standing offer would otherwise print the whole fleet again after each power cut.
func (e *Tally) announce(r *receiver, report Report) {
	about := topic{r.lasting, r.peer.Kind, report.File}
	last, isKnown := e.announced[about]
	isRepeated := isKnown && last.reason == report.Reason && !r.hasWorked && !e.hasNamesake(r, last.peer)
	if len(e.announced) >= maxAnnounced {
		clear(e.announced)
	}
	delete(e.announced, topic{device: r.lasting, kind: r.peer.Kind}) // a confirmation after a failure is news
	e.announced[about] = announcement{r.peer.Identity, report.Reason}
	if !isRepeated {
		e.effects.Reports = append(e.effects.Reports, report)
	}
}

// hasNamesake reports whether other is a second node next to r, and not r before its restart. A member is
// one device, even while its previous session has not timed out.
func (e *Tally) hasNamesake(r *receiver, other Identity) bool {
	_, isResponsive := e.online[other]
	return r.member == "" && isResponsive && other != r.peer.Identity
}
