package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// TestTallyScripts runs the scripts in testdata, whose README.md lists the commands.
func TestTallyScripts(t *testing.T) {
	enginetest.Run(t, "testdata/tally/*.txt", func(t *testing.T) func(string) string {
		s := new(tallyScript)
		return func(command string) string {
			s.out.Reset()
			s.do(enginetest.Read(t, command))
			s.printEffects()
			return s.out.String()
		}
	})
}

var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

type tableCell struct {
	peer Identity
	file File
}

// tallyScript plays the driver of an engine, and its mesh.
type tallyScript struct {
	engine     *Tally
	now        time.Time
	view       View
	polls      []*Poll // poll1 is the first
	disk       Progress
	inspection *Inspection // the latest
	table      map[tableCell]Result
	out        strings.Builder
}

func (s *tallyScript) printf(format string, args ...any) { fmt.Fprintf(&s.out, format+"\n", args...) }

// parseGroupFile parses [GROUP/]NAME@VERSION.
func parseGroupFile(word string) (f File) {
	if group, rest, hasGroup := strings.Cut(word, "/"); hasGroup {
		f.Group = group
		word = rest
	}
	f.Name, f.SHA256, _ = strings.Cut(word, "@")
	return f
}

func formatGroupFile(f File) string {
	return strings.TrimPrefix(f.Group+"/"+f.Name+"@"+f.SHA256, "/")
}

func readFiles(l *enginetest.Line) (files []File) {
	for l.More() {
		files = append(files, parseGroupFile(l.Word()))
	}
	return files
}

// readIdentity reads ID or ID:MEMBER. A key is the name of its member, and a replaced one ends in '.
func readIdentity(l *enginetest.Line) Identity {
	id, member, _ := strings.Cut(l.Word(), ":")
	return Identity{ID: enginetest.ID(id), Key: keyOf(member)}
}

func keyOf(member string) (key curve.Key) {
	copy(key[:], member)
	return key
}

func memberName(key curve.Key) string { return strings.TrimRight(string(key[:]), "\x00'") }

func (s *tallyScript) do(l *enginetest.Line) {
	switch verb := l.Word(); verb {
	case "publisher":
		*s = tallyScript{now: epoch, disk: s.disk, table: map[tableCell]Result{}}
		cfg := TallyConfig{Wait: l.After("wait").Duration(), Stay: l.Accept("stay"), QuietTime: time.Second, MemberName: memberName}
		cfg.Transfer = func(id Identity, f File) Result { return cmp.Or(s.table[tableCell{id, f}], Result{State: Absent}) }
		cfg.Reinstall = l.Accept("reinstall")
		if l.Accept("batch") {
			cfg.Batch = l.Number()
			cfg.MaxFailures = l.After("failures").Number()
		}
		s.engine = NewTally(cfg)
		s.engine.Begin(s.now)
	case "expect":
		var devices []Device
		for name := range strings.FieldsSeq(l.Rest()) {
			selector := Selector{Claim: name}
			name, member, hasKey := strings.Cut(name, ":")
			if hasKey {
				selector = Selector{Key: keyOf(member)}
			}
			devices = append(devices, Device{name, []Selector{selector}})
		}
		s.engine.SetDevices(devices)
	case "files":
		s.engine.SetFiles(readFiles(l))
	case "at":
		s.now = epoch.Add(l.Duration())
		if l.More() {
			s.do(l)
		}
	case "peer":
		s.addPeer(l)
	case "exit":
		s.removePeer(readIdentity(l))
	case "latency":
		s.view.ConnectTime = l.Duration()
	case "table":
		cell := tableCell{readIdentity(l), parseGroupFile(l.Word())}
		s.table[cell] = Result{State: State(l.Word()), Reason: l.Text()}
	case "behind":
		s.view.Behind = l.Number()
	case "look":
		s.view.Progressed = l.Accept("progress")
		view := s.view
		view.Peers = slices.Clone(view.Peers)
		s.engine.Look(s.now, view)
	case "advance":
		s.engine.Advance(s.now)
	default:
		s.input(verb, l)
	}
}

func (s *tallyScript) input(verb string, l *enginetest.Line) {
	switch verb {
	case "subscribed":
		id := readIdentity(l)
		var peer *Peer
		if i := slices.IndexFunc(s.view.Peers, func(p Peer) bool { return p.ID == id.ID }); i >= 0 {
			s.view.Peers[i].IsSubscribed = s.view.Peers[i].Key == id.Key
			peer = new(s.view.Peers[i])
		}
		s.engine.Subscribed(s.now, id, peer)
	case "unsubscribed":
		id := readIdentity(l)
		if i := slices.IndexFunc(s.view.Peers, func(p Peer) bool { return p.Identity == id }); i >= 0 {
			s.view.Peers[i].IsSubscribed = false
		}
		s.engine.Unsubscribed(id.ID, id.Key)
	case "sent":
		s.engine.Sent(s.now, readIdentity(l), parseGroupFile(l.Word()))
	case "transfer-failed":
		s.engine.TransferFailed(readIdentity(l), parseGroupFile(l.Word()))
	case "resume":
		isNew := l.Accept("new")
		s.engine.Resume(s.now, readFiles(l), s.disk, isNew)
	case "save":
		if p := s.engine.TakeProgress(); p != nil {
			s.disk = Progress{p.Stopped, p.Proven, maps.Clone(p.Turns), maps.Clone(p.Installs)}
		}
		s.engine.Saved()
	case "publisher-left":
		s.engine.PublisherLeft(s.now)
	case "inspected":
		s.engine.Inspected(s.inspection, l.Accept("repaired"))
	case "query":
		s.engine.QuerySent(s.poll(l))
	case "answer":
		poll := s.poll(l)
		file := parseGroupFile(l.Word())
		result := Result{State: State(l.Word()), Earlier: l.Accept("earlier"), Blocked: l.Accept("blocked")}
		if l.Accept("exit") {
			result.Exit = l.Number()
		}
		result.Reason = l.Text()
		s.engine.Answered(s.now, poll, file, result)
	case "end":
		s.engine.QueryEnded(s.now, s.poll(l), readFiles(l))
	default:
		s.show(verb, l)
	}
}

func (s *tallyScript) show(verb string, l *enginetest.Line) {
	var words []string
	switch verb {
	case "verdicts":
		for _, report := range s.engine.Verdicts(s.view.Peers) {
			s.printReport(report)
		}
		return
	case "waiting":
		words = s.engine.Waiting(s.now, s.view.ConnectTime)
	case "unsettled":
		for _, f := range s.engine.Unsettled(s.poll(l)) {
			words = append(words, formatGroupFile(f))
		}
	case "tracked":
		for _, r := range s.engine.receivers {
			words = append(words, enginetest.Name(r.peer.ID))
		}
	case "allowed":
		file := parseGroupFile(l.Word())
		for _, p := range s.view.Peers {
			if s.engine.MaySend(p.Identity, file) {
				words = append(words, enginetest.Name(p.ID))
			}
		}
	case "stopped":
		words = []string{fmt.Sprint(s.engine.IsStopped())}
	case "current":
		words = []string{fmt.Sprint(s.engine.IsCurrent())}
	case "connected":
		words = []string{fmt.Sprint(s.engine.client(readIdentity(l)) != nil)}
	default:
		l.Fail("unknown command %q", verb)
	}
	s.printf("%s", cmp.Or(strings.Join(words, " "), "none"))
}

func (s *tallyScript) poll(l *enginetest.Line) *Poll { return s.polls[l.Numbered()-1] }

func (s *tallyScript) addPeer(l *enginetest.Line) {
	p := Peer{Identity: readIdentity(l)}
	p.Name = strings.TrimRight(enginetest.Name(p.ID), "0123456789")
	p.Claim = p.Name
	p.Kind = map[string]Kind{"legacy": Legacy, "stores": Stores, "runs": Runs, "other": OtherKind}[l.Word()]
	p.TakesOffers = l.Accept("offers")
	p.CanReinstall = l.Accept("reinstalls")
	p.IsReady = !l.Accept("silent")
	if l.More() {
		p.Groups = strings.Fields(l.After("in").Rest())
	}
	s.removePeer(p.Identity)
	s.view.Peers = append(s.view.Peers, p)
}

func (s *tallyScript) removePeer(id Identity) {
	s.view.Peers = slices.DeleteFunc(s.view.Peers, func(p Peer) bool { return p.ID == id.ID })
}

func (s *tallyScript) printEffects() {
	effects := s.engine.TakeEffects()
	for _, poll := range effects.Start {
		s.polls = append(s.polls, poll)
		how := map[bool]string{false: "queries", true: "offers"}[poll.ByOffers]
		if poll.OrderOnly {
			how = "order-only queries"
		}
		if poll.Reinstall {
			how = "requests to reinstall"
		}
		s.printf("start poll%d: %s to %s", len(s.polls), how, enginetest.Name(poll.Peer.ID))
	}
	for _, poll := range effects.Wake {
		s.printf("wake poll%d", slices.Index(s.polls, poll)+1)
	}
	for _, poll := range effects.Stop {
		s.printf("stop poll%d", slices.Index(s.polls, poll)+1)
	}
	for _, s.inspection = range effects.Inspect {
		s.printf("inspect %s", enginetest.Name(s.inspection.Peer.ID))
	}
	for _, report := range effects.Reports {
		s.printReport(report)
	}
}

func (s *tallyScript) printReport(r Report) {
	text := r.Type + " " + r.Device
	add := func(isSet bool, format string, value any) {
		if isSet {
			text += " " + fmt.Sprintf(format, value)
		}
	}
	if r.Peer != nil {
		text += " (" + enginetest.Name(*r.Peer) + ")"
	}
	add(r.HasCommand, "%s", "command")
	add(r.Files != 0, "files=%d", r.Files)
	add(r.Earlier != 0, "earlier=%d", r.Earlier)
	add(r.File.Name != "", "%s", formatGroupFile(r.File))
	add(r.More != 0, "more=%d", r.More)
	add(r.Exit != 0, "exit=%d", r.Exit)
	add(r.Reason != "", "%q", r.Reason)
	s.printf("%s", text)
}
