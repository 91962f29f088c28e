package engine

import "cmp"

// maxAbsent is the number of records that are kept for files that have not arrived, or that their
// publisher has deleted. Forgetting one cannot downgrade a file, because the inbox has none there.
const maxAbsent = 100_000

// source returns the identity by which publications without a number are ordered.
func (s Sender) source() Source {
	from := Source{Sender: Tag(s.Name), Process: Tag(s.ID.String())}
	if !s.Key.IsZero() {
		from.Sender = Tag(s.Key.String())
	}
	return from
}

// RestoreRecords loads the stored publications. The driver calls it first after a restart.
func (e *Queue) RestoreRecords(inbox []Delivery, records []Record) {
	for _, r := range records {
		e.records[r.Path] = r
		e.absent[r.Path] = true
		if r.Refusal.Before != nil {
			e.arrivals[r.Path] = &arrival{file: r.Refusal.File, privacy: r.Refusal.Privacy, before: r.Refusal.Before}
		}
	}
	for _, d := range inbox {
		delete(e.absent, e.inbox.Path(d.File))
		r := e.recordOf(d.File).Reconcile(d.File.SHA256, d.Sender.source())
		if r.SHA256 == d.File.SHA256 {
			r.Refusal = Refusal{} // the receiver may have stopped just after the delivery
			delete(e.arrivals, r.Path)
		} else if r.SHA256 != NoContent {
			e.arrivals[r.Path] = &arrival{file: File{Group: d.File.Group, Name: d.File.Name, SHA256: r.SHA256}, privacy: r.Refusal.Privacy, before: r.Refusal.Before}
		}
		e.setRecord(r)
	}
}

//go:noinline // saves space
func (e *Queue) recordOf(f File) Record {
	path := e.inbox.Path(f)
	r := e.records[path]
	r.Path = path
	return r
}

//go:noinline // saves space
func (e *Queue) setRecord(r Record) {
	if r != e.records[r.Path] {
		e.records[r.Path] = r
		e.effects.Records = append(e.effects.Records, r)
	}
}

// IsAdmitted reports whether f is the content of the newest accepted publication.
func (e *Queue) IsAdmitted(f File) bool { return e.recordOf(f).SHA256 == f.SHA256 }

// Admit accepts a publication, or returns the reason why its file must not be received. offer is nil
// if the sender does not number its publications. The driver must flush the records before the file
// replaces another version.
func (e *Queue) Admit(f File, from Sender, offer *Offer) error {
	old := e.recordOf(f)
	base, next, err := e.accept(f, from, offer)
	if err != nil {
		return err
	}
	if base.IsTombstone() {
		e.markAbsent(next.Path)
		// An adopted file has no record. Unless it counts as replaced, a restart takes it for a newer version.
		if had := e.inbox.Present(f); had.File.SHA256 != "" && had.File.SHA256 != f.SHA256 {
			next.Past = Record{SHA256: had.File.SHA256, Source: had.Sender.source()}.replaced(f.SHA256, next.Source).Past
		}
	}
	if next.SHA256 != old.SHA256 {
		next.Time = e.inbox.Now()
		e.supersede(next.Path, old.SHA256)
	}
	if offer != nil && offer.Stamp == next.Stamp { // not an outdated offer of the same content
		next.Labels = next.Labels.with(f.SHA256, offer.Label)
	}
	e.expect(f, from, old, &next)
	e.setRecord(next)
	return nil
}

// NoContent is the digest in the record of a file that has given way to a directory, or the reverse.
const NoContent = "0000000000000000000000000000000000000000000000000000000000000000"

// MayDisplace returns an error unless an offer is newer than the publication of a file.
func (e *Queue) MayDisplace(f File, offer Offer) error {
	// The other fields describe the history of another name.
	return e.recordOf(f).checkNumbered(NoContent, &Offer{Stamp: offer.Stamp, Fresh: offer.Fresh})
}

// Displace records that a file is about to be deleted, because a newer publication needs its name or that
// of its directory. The file then counts as replaced, so that a standing offer cannot bring it back.
func (e *Queue) Displace(f File, from Sender) {
	if old := e.recordOf(f); !old.IsTombstone() && old.SHA256 != NoContent {
		e.supersede(old.Path, old.SHA256)
		delete(e.arrivals, old.Path)
		e.setRecord(old.replaced(NoContent, from.source()))
	}
}

// supersede ends the wait of the queries for a version that will no longer be received. Their
// publishers ask again, and are then told whether it had arrived.
func (e *Queue) supersede(path, digest string) {
	for _, q := range e.queries {
		i, isAsked := q.index[path]
		if isAsked && q.asked[i].File.SHA256 == digest && q.results[i].State == Absent {
			e.set(q, i, Result{State: Refused, Reason: "another version is replacing it"})
		}
	}
}

// judge returns the reason why the file of a query would not be received, or nil. A numbered
// publication is accepted here, because it needs no transfer if the inbox has its content.
func (e *Queue) judge(from Sender, asked *Asked) error {
	switch {
	case asked.Offer != nil:
		old := e.recordOf(asked.File).role()
		err := e.Admit(asked.File, from, asked.Offer)
		if next := e.recordOf(asked.File).role(); old != "" && next != "" && next != old {
			e.effects.Resubscribe = append(e.effects.Resubscribe, from.ID)
		}
		return err
	case from.IsNumbered:
		return nil // the name belongs to another sender, which the check of the disk reports
	}
	_, err := e.recordOf(asked.File).Accept(asked.File.SHA256, nil, from.source())
	return err
}

// isNewest reports whether the file of a query belongs to the newest accepted publication.
func (e *Queue) isNewest(asked *Asked) bool {
	return asked.Offer != nil && e.IsAdmitted(asked.File) && asked.Offer.Stamp == e.recordOf(asked.File).Stamp
}

// dropRecord forgets the publications of a deleted file, unless a standing offer could return.
func (e *Queue) dropRecord(f File) {
	r := e.recordOf(f)
	e.dropRejection(r.Path)
	switch {
	case r.IsTombstone():
	case r.Seen == "":
		e.deleteRecord(r.Path)
	default:
		e.endArrival(r)
		e.markAbsent(r.Path)
	}
}

// markAbsent notes that the inbox has no file for a record. At the limit, it first deletes the
// other such records. A transfer that loses its record is admitted again before it is stored.
func (e *Queue) markAbsent(path string) {
	if len(e.absent) >= maxAbsent && !e.absent[path] {
		for other := range e.absent { // in any order
			e.deleteRecord(other)
		}
	}
	e.absent[path] = true
}

func (e *Queue) deleteRecord(path string) {
	if _, hasResult := e.deleted[path]; hasResult {
		e.forget(path)
	}
	delete(e.records, path)
	delete(e.arrivals, path)
	delete(e.absent, path)
	e.effects.Records = append(e.effects.Records, Record{Path: path})
}

// Describe returns the inventory item of a delivered file.
func (e *Queue) Describe(f File) Item {
	item := Item{File: f, State: Stored, Label: e.Label(f)}
	r := e.recordOf(f)
	item.setOrder(&r)
	if r.SHA256 == f.SHA256 {
		item.Time = r.Time
	}
	if j := e.jobs[e.inbox.Path(f)]; j.isFor(f) {
		item.State = j.result.State
		item.Exit = j.result.Exit
		item.Reason = j.result.Reason
		if j.isHeld() {
			item.State = Stored
		}
		if j.time != 0 {
			item.Time = j.time
		}
	}
	if j := e.jobs[e.inbox.Path(f)]; j != nil && j.installed != "" {
		item.Installed = Version{SHA256: j.installed, Label: e.recordOf(f).Labels.Of(j.installed)}
	}
	return item
}

// setOrder describes the newest accepted publication of the item's path.
func (item *Item) setOrder(r *Record) {
	item.Seen = cmp.Or(r.Seen, History(UnknownStamp))
	item.Stamp = r.Stamp
	item.Role = r.role()
	if r.Unnumbered || r.Stamp == "" {
		item.Stamp = UnknownStamp
	}
	if r.SHA256 != item.SHA256 {
		item.Next = short(r.SHA256)
	}
}

// Record returns the record with a path, or a tombstone.
func (e *Queue) Record(path string) Record { return e.records[path] }
