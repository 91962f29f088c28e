package engine

import (
	"errors"
	"maps"
	"slices"
	"strings"
)

// simDevice plays the driver, the inbox and the command of a receiver, in the smallest steps between
// which the real ones can be interrupted. Each step reports whether there was anything to do.
type simDevice struct {
	w *world

	// These survive a reboot.
	records map[string]Record
	journal map[string]JournalEntry
	file    string // the version in the inbox, according to its receipt
	isMoved bool   // the command has moved it away

	volatile

	// The ground truth.
	flashed      map[*act]int
	succeeded    map[string]bool
	hasRun       map[string]bool
	delivered    map[string]*act // by version
	last         *act            // the last one that was flashed
	hasLostState bool

	trace []traceEvent // is printed after a failure
}

type traceEvent struct {
	now        int
	name, file string
	stamp      Stamp
	entry      JournalEntry
}

func (d *simDevice) note(name string) {
	e := traceEvent{d.w.now, name, d.file, d.engine.records["fw"].Stamp, d.journal["fw"]}
	d.trace = append(d.trace[max(0, len(d.trace)-30):], e)
}

// volatile is what a reboot destroys.
type volatile struct {
	engine             *Queue
	unsaved            QueueEffects
	transfer, arrived  *process
	queries            []openQuery
	job                *Job
	isRunning          bool
	hasFailedSinceBoot bool
}

type openQuery struct {
	*Query
	from  *process
	check *Check
}

func newSimDevice(w *world) *simDevice {
	d := &simDevice{
		w: w, records: map[string]Record{}, journal: map[string]JournalEntry{},
		flashed: map[*act]int{}, succeeded: map[string]bool{}, hasRun: map[string]bool{}, delivered: map[string]*act{},
	}
	d.boot()
	return d
}

func (d *simDevice) Path(f File) string { return f.Name }

func (d *simDevice) Now() int64 { return d.w.rng.Int64() }

func (d *simDevice) CheckLatest(f File) error {
	if f.SHA256 != d.file {
		return errors.New("replaced")
	}
	return nil
}

func (d *simDevice) Present(File) Delivery { return Delivery{File: File{Name: "fw", SHA256: d.file}} }

func (d *simDevice) boot() {
	d.volatile = volatile{engine: NewQueue(d, true)}
	var inbox []Delivery
	if d.file != "" {
		inbox = []Delivery{{File: File{Name: "fw", SHA256: d.file}}}
	}
	d.engine.RestoreRecords(inbox, slices.Collect(maps.Values(d.records)))
	for _, entry := range d.engine.Baseline(inbox, slices.Collect(maps.Values(d.journal)), false) {
		d.journal[entry.Path] = entry
	}
	d.engine.Restore(inbox, slices.Collect(maps.Values(d.journal)))
}

// reboot cuts the power, perhaps between the flushes of the two files.
func (d *simDevice) reboot() {
	w := d.w
	if w.oneIn(4) {
		d.flushRecords()
	}
	switch w.rng.IntN(100) {
	case 0:
		clear(d.journal)
		d.hasLostState = true
	case 1:
		clear(d.records)
		// Without its records, a device cannot know which of the current publications it has had.
		for _, p := range w.processes() {
			d.flashed[p.act]--
		}
	}
	d.boot()
	d.note("reboot")
}

func (d *simDevice) flushRecords() {
	effects := d.engine.TakeEffects()
	for _, r := range effects.Records {
		d.records[r.Path] = r
	}
	d.unsaved.Store = append(d.unsaved.Store, effects.Store...)
}

func (d *simDevice) flush() bool {
	d.flushRecords()
	for _, entry := range d.unsaved.Store {
		d.journal[entry.Path] = entry
	}
	d.unsaved = QueueEffects{}
	return true
}

// step performs a random step, and returns its name, or "" if it had nothing to do.
func (d *simDevice) step() string {
	processes := d.w.processes()
	if len(processes) == 0 {
		return ""
	}
	p := pick(d.w, processes)
	steps := [...]struct {
		name string
		do   func() bool
	}{
		{"announce", func() bool { return d.announce(p) }},
		{"ask", func() bool { return d.ask(p) }},
		{"commit", d.commit},
		{"notify", d.notify},
		{"check", d.check},
		{"answer", d.answer},
		{"take", d.take},
		{"start", d.start},
		{"finish", d.finish},
		{"flush", d.flush},
	}
	if step := pick(d.w, steps[:]); step.do() {
		d.note(step.name)
		return step.name
	}
	return ""
}

// admits is the gate of the inbox.
func (d *simDevice) admits(p *process) bool {
	if d.engine.IsAdmitted(p.file()) {
		return true
	}
	return slices.Contains(d.w.processes(), p) && d.engine.Admit(p.file(), p.sender, p.offer(d.w)) == nil
}

func (d *simDevice) announce(p *process) bool {
	hasFile := d.file == p.act.version && !d.isMoved
	if !hasFile && d.admits(p) {
		d.transfer = p
	}
	return !hasFile
}

func (d *simDevice) commit() bool {
	p := d.transfer
	if p == nil || d.arrived != nil {
		return false
	}
	d.transfer = nil
	if d.admits(p) {
		d.flush()
		d.file = p.act.version
		d.isMoved = false
		d.delivered[d.file] = d.w.acts[d.records["fw"].Stamp]
		d.arrived = p
	}
	return true
}

func (d *simDevice) notify() bool {
	if d.arrived == nil {
		return false
	}
	d.engine.Delivered(d.arrived.file(), d.arrived.sender)
	d.arrived = nil
	return true
}

func (d *simDevice) ask(p *process) bool {
	if slices.ContainsFunc(d.queries, func(q openQuery) bool { return q.from == p }) {
		return false
	}
	q, err := d.engine.Open(p.sender.Name, p.sender, []Asked{{File: p.file(), Offer: p.offer(d.w)}})
	if err != nil {
		d.failf("%v", err)
	}
	d.queries = append(d.queries, openQuery{q, p, d.engine.Examine(q, 0)})
	return true
}

func (d *simDevice) check() bool {
	for i := range d.queries {
		if c := d.queries[i].check; c != nil {
			d.queries[i].check = nil
			d.engine.Checked(c, Finding{Intact: !d.isMoved && d.file == c.File.SHA256, Missing: d.isMoved})
			return true
		}
	}
	return false
}

func (d *simDevice) answer() bool {
	hasQueries := len(d.queries) > 0
	d.queries = slices.DeleteFunc(d.queries, func(q openQuery) bool {
		if q.check != nil {
			return false
		}
		updates, isComplete := q.TakeUpdates()
		d.flush()
		for i := range updates {
			q.from.receive(d, &updates[i])
		}
		if isComplete {
			d.engine.Close(q.Query, nil)
		}
		return isComplete
	})
	return hasQueries
}

func (d *simDevice) hangUp() {
	for _, q := range d.queries {
		d.engine.Close(q.Query, nil)
	}
	d.queries = nil
}

// take takes the next job, and verifies its file.
func (d *simDevice) take() bool {
	if d.job != nil {
		return false
	}
	j := d.engine.Next()
	if j != nil && (d.isMoved || d.file != j.File.SHA256) {
		d.engine.Unusable(j, "changed")
		return true
	}
	d.job = j
	return j != nil
}

// start starts the command, which flashes the device in its first attempt.
func (d *simDevice) start() bool {
	j := d.job
	if j == nil || d.isRunning {
		return false
	}
	attempt, err := d.engine.Start(j)
	if err != nil {
		d.engine.Fail(j, 0, err.Error()) // does nothing after ErrJobReplaced
		d.job = nil
		return true
	}
	d.flush()
	d.isRunning = true
	if attempt == 1 {
		d.flash(j)
	}
	return true
}

// flash checks that a user has asked for this installation.
func (d *simDevice) flash(j *Job) {
	w := d.w
	a := w.acts[j.publication]
	if a == nil {
		a = d.delivered[j.File.SHA256]
	}
	if a == nil {
		return // the records were lost after the delivery
	}
	switch {
	case d.flashed[a] > 0:
		d.failf("loop: %s was flashed twice for one publication", a.version)
	case d.last != nil && d.last.version != a.version && a.freshUntil < d.last.created:
		d.failf("downgrade: %+v replaced %+v", *a, *d.last)
	case d.last != nil && d.last.version == a.version:
		w.counts["retry"]++
	case d.hasRun[a.version]:
		w.counts["rollback"]++
	}
	w.counts["flash"]++
	d.flashed[a]++
	d.hasRun[a.version] = true
	d.last = a
}

func (d *simDevice) finish() bool {
	if !d.isRunning {
		return false
	}
	version := d.job.File.SHA256
	if strings.HasPrefix(version, "bad") {
		d.engine.Fail(d.job, 1, "fell back")
		d.hasFailedSinceBoot = true
	} else {
		d.engine.Succeed(d.job)
		d.succeeded[version] = true
	}
	if d.file == version && d.w.oneIn(4) {
		d.isMoved = true
	}
	d.job = nil
	d.isRunning = false
	return true
}
