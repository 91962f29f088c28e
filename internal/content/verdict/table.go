package verdict

import (
	"encoding/hex"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

// Name identifies a file in any version.
type Name struct {
	Group string // empty if the file is for all peers
	Name  string
}

// File identifies one version of a published file.
type File struct {
	Group  string `json:"group,omitempty"` // empty if the file is for all peers
	Name   string `json:"name"`
	SHA256 string `json:"sha256"` // in hex
}

// Identity identifies a receiver. The ID is only a claim, so results under one key never affect another.
type Identity struct {
	ID  zre.ID // zero for a client that is not a node
	Key curve.Key
}

// file is a column of the table.
type file struct {
	name     Name
	index    int // in Table.columns
	revision uint64
	sha256   [32]byte
	serial   uint64 // Table.serial when this version was published
	copies   int    // how many receivers have this version, including those that have left
	reached  uint64 // the latest earlier version that has reached a receiver
}

func (f *file) hasReached(revision uint64) bool { return f.copies > 0 || f.reached >= revision }

// Table contains the results of one publisher. It is not safe for concurrent use.
type Table struct {
	split  func(path string) Name
	serial uint64 // orders publications, subscriptions, departures and waits

	files    map[Name]*file
	columns  []*file       // nil where a file was withdrawn
	free     []int         // the indexes of those
	promised map[Name]bool // see Promise

	rows      map[rowID]*row
	conns     map[Conn]*conn
	departed  []*row // the rows without a connection, oldest first
	forgotten int    // how many of them were dropped while they may have lacked a file

	sent, had    uint64
	lastProgress time.Time
	mesh         mesh
}

// NewTable returns an empty table. split converts a Fact.Path.
func NewTable(split func(path string) Name) *Table {
	return &Table{split: split, files: map[Name]*file{}, promised: map[Name]bool{}, rows: map[rowID]*row{}, conns: map[Conn]*conn{}}
}

// Note records a fact.
func (t *Table) Note(now time.Time, fact *Fact) {
	t.serial++
	switch fact.Kind {
	case Published:
		t.publish(fact)
		t.lastProgress = now
	case Withdrawn:
		t.withdraw(t.split(fact.Path))
	case Subscribed:
		t.subscribe(now, fact)
	case Closed:
		t.close(now, fact.Conn)
	case Busy, Idle:
		c := t.connOf(fact.Conn)
		c.isBusy = fact.Kind == Busy
		c.lastActive = now
	case Acknowledged:
		t.acknowledge(now, t.connOf(fact.Conn))
	default:
		t.noteResult(now, fact)
	}
}

func (t *Table) publish(fact *Fact) {
	name := t.split(fact.Path)
	f := t.files[name]
	if f == nil {
		if len(t.free) == 0 {
			t.free = append(t.free, len(t.columns))
			t.columns = append(t.columns, nil)
		}
		f = &file{name: name, index: t.free[0]}
		t.free = t.free[1:]
		t.columns[f.index] = f
		t.files[name] = f
	}
	if f.copies > 0 {
		f.reached = f.revision
	}
	f.copies = 0
	f.revision = fact.Revision
	f.sha256 = fact.SHA256
	f.serial = t.serial
}

func (t *Table) withdraw(name Name) {
	f := t.files[name]
	if f == nil {
		return
	}
	if f.copies > 0 {
		t.Release(name)
	}
	for _, r := range t.rows { // in any order
		r.setCell(f, 0)
		r.endAttempt(f)
	}
	delete(t.files, name)
	t.columns[f.index] = nil
	t.free = append(t.free, f.index)
}

// Promise records that a file is about to be published. If it disappears before it has reached a receiver,
// it is lost, and not merely deleted.
func (t *Table) Promise(name Name) { t.promised[name] = true }

// PromisePending promises the published files that have reached nobody, and returns those that were not
// promised yet.
func (t *Table) PromisePending() (names []Name) {
	for name, f := range t.files { // in any order
		if f.copies == 0 && !t.promised[name] {
			t.Promise(name)
			names = append(names, name)
		}
	}
	return names
}

// Promised returns the argument for Finish.
func (t *Table) Promised() (names []Name) {
	for name := range t.promised { // in any order
		names = append(names, name)
	}
	return names
}

// Release undoes Promise.
func (t *Table) Release(name Name) { delete(t.promised, name) }

// Files returns the number of published files.
func (t *Table) Files() int { return len(t.files) }

// IsPublished reports whether the servers offer a version of a file.
func (t *Table) IsPublished(name Name) bool { return t.files[name] != nil }

// HasCopy reports whether a receiver has the published version of a file.
func (t *Table) HasCopy(name Name) bool { return t.IsPublished(name) && t.files[name].copies > 0 }

// Version returns the published version of a file. Its digest is empty if there is none.
func (t *Table) Version(name Name) File {
	version := File{Group: name.Group, Name: name.Name}
	if f := t.files[name]; f != nil {
		version.SHA256 = hex.EncodeToString(f.sha256[:])
	}
	return version
}

// HasArrived reports whether the client of a connection has the published version of a file.
func (t *Table) HasArrived(conn Conn, name Name) bool {
	c, f := t.conns[conn], t.files[name]
	return c != nil && c.row != nil && f != nil && c.row.state(f, f.revision).HasArrived()
}

// find returns the row of a node and the column of a file, if it has that digest.
func (t *Table) find(id Identity, version File) (r *row, f *file, ok bool) {
	r = t.rows[rowID{Identity: id}]
	f = t.files[Name{version.Group, version.Name}]
	return r, f, r != nil && f != nil && hex.EncodeToString(f.sha256[:]) == version.SHA256
}

// Result returns the state of a version of a file at a node, and the cause of a failure.
func (t *Table) Result(id Identity, version File) (state Kind, reason string) {
	r, f, ok := t.find(id, version)
	if !ok {
		return 0, ""
	}
	return r.state(f, f.revision), r.reasons[f]
}

// HasStored reports whether a node has reported any version of a file as stored.
func (t *Table) HasStored(id Identity, name Name) bool {
	r, f := t.rows[rowID{Identity: id}], t.files[name]
	return r != nil && f != nil && r.cell(f).kind() == Stored
}

// Confirm records that a node has answered a query by saying that it has stored a file. That answer can
// overtake the report, or outlive its connection.
func (t *Table) Confirm(id Identity, version File) {
	if r, f, ok := t.find(id, version); ok && !r.state(f, f.revision).HasArrived() {
		t.noteListed(r, f)
	}
}
