package engine

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

// TestQueueScripts runs the scripts in testdata, whose README.md lists the commands.
func TestQueueScripts(t *testing.T) {
	enginetest.Run(t, "testdata/queue/*.txt", func(t *testing.T) func(string) string {
		s := &script{journal: map[string]JournalEntry{}, records: map[string]Record{}, outdated: map[File]bool{}}
		s.reset(true)
		return func(command string) string {
			s.out.Reset()
			s.do(enginetest.Read(t, command))
			s.printEffects()
			return s.out.String()
		}
	})
}

// script plays the driver of an engine, and its inbox.
type script struct {
	engine   *Queue
	journal  map[string]JournalEntry
	records  map[string]Record
	outdated map[File]bool
	receipt  File
	queries  map[string]*Query
	checks   map[string][]*Check // by the name of the query; oldest first
	job      *Job                // the last one that Next returned
	out      strings.Builder
}

func (s *script) Path(f File) string { return f.Name }

func (s *script) Now() int64 { return 1000 }

func (s *script) CheckLatest(f File) error {
	if s.outdated[f] {
		return errors.New("outdated")
	}
	return nil
}

func (s *script) Present(File) Delivery { return Delivery{File: s.receipt} }

func (s *script) reset(hasCommand bool) {
	s.engine = NewQueue(s, hasCommand)
	s.queries = map[string]*Query{}
	s.checks = map[string][]*Check{}
}

func (s *script) printf(format string, args ...any) { fmt.Fprintf(&s.out, format+"\n", args...) }

// parseFile parses NAME@VERSION.
func parseFile(word string) File {
	name, version, _ := strings.Cut(word, "@")
	return File{Name: name, SHA256: version}
}

func formatFile(f File) string { return f.Name + "@" + f.SHA256 }

func readSender(l *enginetest.Line) Sender {
	name := l.After("from").Word()
	return Sender{ID: enginetest.ID(name), Name: name, IsNumbered: l.Accept("numbered")}
}

// readOffer reads "as STAMP [fresh] [label TEXT]", or returns nil.
func readOffer(l *enginetest.Line) *Offer {
	if !l.Accept("as") {
		return nil
	}
	offer := &Offer{Stamp: Stamp(l.Word()), Fresh: l.Accept("fresh")}
	if l.Accept("label") {
		offer.Label = l.Word()
	}
	return offer
}

func (s *script) do(l *enginetest.Line) {
	switch verb := l.Word(); verb {
	case "without-command":
		s.reset(false)
	case "restart":
		s.restart(l)
	case "journal":
		f := parseFile(l.Word())
		s.store(JournalEntry{Path: f.Name, SHA256: f.SHA256, Stage: Stage(l.Word()), Starts: l.Number()})
	case "outdated":
		s.outdated[parseFile(l.Word())] = true
	case "receipt":
		s.receipt = parseFile(l.Word())
	case "lose-journal":
		clear(s.journal)
	case "lose-records":
		clear(s.records)
	case "describe":
		item := s.engine.Describe(parseFile(l.Word()))
		s.printf("%s time=%d exit=%d %q", item.State, item.Time, item.Exit, item.Reason)
	case "outcome":
		f := parseFile(l.Word())
		s.printf("installed=%v failed=%v", s.engine.IsInstalled(f), s.engine.HasCommandFailed(f))
	case "versions":
		item := s.engine.Describe(parseFile(l.Word()))
		s.printf("label=%q installed=%s %q", item.Label, item.Installed.SHA256, item.Installed.Label)
	case "admit":
		if err := s.engine.Admit(parseFile(l.Word()), readSender(l), readOffer(l)); err != nil {
			s.printf("error: %v", err)
		}
	case "delivered":
		s.engine.Delivered(parseFile(l.Word()), readSender(l))
	case "retracted":
		s.engine.Retracted(parseFile(l.Word()))
	case "progressed":
		s.engine.Progressed(parseFile(l.Word()))
	case "transfer-failed":
		s.engine.TransferFailed(parseFile(l.Word()), readSender(l).ID, l.Text())
	case "query":
		s.query(l)
	case "found":
		name := l.Word()
		check := s.checks[name][0]
		s.checks[name] = s.checks[name][1:]
		s.engine.Checked(check, Finding{Intact: l.Accept("intact"), Missing: l.Accept("missing"), Problem: l.Text()})
	case "close":
		s.close(l)
	case "served":
		s.printf("%v", s.engine.IsServed(l.Node()))
	default:
		s.runCommand(verb, l)
	}
}

func (s *script) runCommand(verb string, l *enginetest.Line) {
	switch verb {
	case "next":
		if s.job = s.engine.Next(); s.job == nil {
			s.printf("no job")
			return
		}
		s.printf("job %s from %s", formatFile(s.job.File), s.job.Sender.Name)
	case "start":
		attempt, err := s.engine.Start(s.job)
		if err != nil {
			s.printf("error: %v", err)
			return
		}
		s.printf("attempt %d", attempt)
	case "succeed":
		s.engine.Succeed(s.job)
	case "fail":
		s.engine.Fail(s.job, l.Number(), l.Text())
	case "unstart":
		s.engine.Unstart(s.job, l.Text())
	case "unusable":
		s.engine.Unusable(s.job, l.Text())
	default:
		l.Fail("unknown command %q", verb)
	}
}

func (s *script) restart(l *enginetest.Line) {
	s.reset(true)
	isDamaged := l.Accept("damaged")
	var inbox []Delivery
	for l.More() {
		inbox = append(inbox, Delivery{File: parseFile(l.Word()), Sender: Sender{Name: "(receipt)"}})
	}
	s.engine.RestoreRecords(inbox, slices.Collect(maps.Values(s.records)))
	for _, entry := range s.engine.Baseline(inbox, s.entries(), isDamaged) {
		s.store(entry)
	}
	s.engine.Restore(inbox, s.entries())
}

func (s *script) query(l *enginetest.Line) {
	name := l.Word()
	from := readSender(l)
	run := l.After("run").Word()
	offer := readOffer(l)
	from.IsNumbered = from.IsNumbered || offer != nil
	isOrderOnly := l.Accept("order-only")
	isReinstall := l.Accept("reinstall")
	var files []Asked
	for l.More() {
		file, declined, _ := strings.Cut(l.Word(), "!")
		files = append(files, Asked{File: parseFile(file), Declined: declined, Offer: offer})
	}
	q, err := s.engine.Open(run, from, files)
	if err != nil {
		s.printf("error: %v", err)
		return
	}
	q.OrderOnly = isOrderOnly
	q.Reinstall = isReinstall
	s.queries[name] = q
	s.printUpdates(name)
	for i := range files {
		if check := s.engine.Examine(q, i); check != nil {
			s.checks[name] = append(s.checks[name], check)
			s.printf("check %s", formatFile(check.File))
		}
	}
}

func (s *script) close(l *enginetest.Line) {
	q := s.queries[l.Word()]
	var connected []zre.ID
	for l.Accept("connected"); l.More(); {
		connected = append(connected, l.Node())
	}
	s.engine.Close(q, connected)
}

func (s *script) entries() (all []JournalEntry) {
	for _, path := range slices.Sorted(maps.Keys(s.journal)) {
		all = append(all, s.journal[path])
	}
	return all
}

func (s *script) store(entry JournalEntry) {
	if entry.IsTombstone() {
		delete(s.journal, entry.Key())
		s.printf("store %s deleted", entry.Path)
		return
	}
	old := s.journal[entry.Key()]
	s.journal[entry.Key()] = entry
	if hasNewOwner := old.Owners != entry.Owners; hasNewOwner {
		if old.Owners = entry.Owners; old == entry {
			s.printf("store %s@%s owners=%d", entry.Path, entry.SHA256, len(strings.Fields(entry.Owners)))
			return
		}
	}
	text := fmt.Sprintf("store %s@%s %s starts=%d", entry.Path, entry.SHA256, entry.Stage, entry.Starts)
	s.printf("%s", strings.Join(strings.Fields(text+" "+string(entry.Result)+" "+string(entry.Publication)), " "))
}

func (s *script) printEffects() {
	effects := s.engine.TakeEffects()
	for _, r := range effects.Records {
		s.records[r.Path] = r
		if r.IsTombstone() {
			delete(s.records, r.Path)
		}
		s.printf("%s", strings.TrimSpace(fmt.Sprintf("record %s@%s %s", r.Path, r.SHA256, r.Stamp)))
	}
	for _, entry := range effects.Store {
		s.store(entry)
	}
	for _, name := range slices.Sorted(maps.Keys(s.queries)) {
		if slices.Contains(effects.Updated, s.queries[name]) {
			s.printUpdates(name)
		}
	}
	if effects.Queued {
		s.printf("queued")
	}
}

func (s *script) printUpdates(name string) {
	q := s.queries[name]
	updates, isComplete := q.TakeUpdates()
	for _, u := range updates {
		text := string(u.State)
		if u.Earlier {
			text += " earlier"
		}
		if u.Seen != "" {
			text += " seen=" + strconv.Quote(u.Seen)
		}
		if u.Exit != 0 {
			text += " exit=" + strconv.Itoa(u.Exit)
		}
		if u.Reason != "" {
			text += " " + strconv.Quote(u.Reason)
		}
		s.printf("%s <- %s %s", name, formatFile(q.asked[u.Index].File), text)
	}
	if isComplete {
		s.printf("%s is complete", name)
	}
}
