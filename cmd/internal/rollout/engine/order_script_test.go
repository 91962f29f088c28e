package engine

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// TestOrderScripts runs the scripts in testdata, whose README.md lists the commands.
func TestOrderScripts(t *testing.T) {
	enginetest.Run(t, "testdata/order/*.txt", func(t *testing.T) func(string) string {
		s := orderScript{ledgers: map[string]*Ledger{}, offers: map[string]*LedgerEntry{}, devices: map[string]Record{}}
		return func(command string) string { return s.do(enginetest.Read(t, command)) }
	})
}

type orderScript struct {
	ledgers map[string]*Ledger
	offers  map[string]*LedgerEntry
	devices map[string]Record
}

func (s *orderScript) do(l *enginetest.Line) string {
	verb, name := l.Word(), l.Word()
	switch verb {
	case "publish":
		return s.publish(name, l)
	case "expire":
		s.offers[name].Fresh = false
		return ""
	case "offer":
		return s.offer(s.offers[name], l.After("to").Word())
	case "unnumbered":
		sender, process, _ := strings.Cut(l.After("from").Word(), "/")
		return s.accept(l.After("to").Word(), name, nil, Source{sender, process})
	case "find":
		device := l.After("on").Word()
		s.devices[device] = s.devices[device].Reconcile(name, Source{Sender: "gw"})
		return describe(s.devices[device])
	}
	l.Fail("unknown command %q", verb)
	return ""
}

func (s *orderScript) publish(name string, l *enginetest.Line) string {
	r := OrderRequest{Slot: Slot{Name: "fw"}, SHA256: l.Word(), IsExplicit: true}
	host := l.After("on").Word()
	if l.Accept("stay") {
		r.Source = l.Word()
		r.IsExplicit = l.Accept("force")
	}
	if l.Accept("role") {
		r.Role = l.Word()
	}
	s.ledgers[host] = cmp.Or(s.ledgers[host], &Ledger{Origin: host})
	e := &s.ledgers[host].Issue([]OrderRequest{r})[0]
	s.offers[name] = e
	return fmt.Sprintf("%s after=%q%s%s%s\n", e.Stamp, e.After, flag(e.Fresh, "fresh"), flag(e.Unordered, "unordered"), flag(e.Presumed, "presumed"))
}

func flag(isSet bool, name string) string {
	if isSet {
		return " " + name
	}
	return ""
}

func (s *orderScript) offer(e *LedgerEntry, device string) string {
	out := s.accept(device, e.SHA256, &e.Offer, Source{"new", string(e.Stamp)})
	if r := s.devices[device]; r.Stamp == e.Stamp && e.Learn(r.Seen) {
		origin, _ := e.Stamp.parse()
		s.ledgers[origin].Learn([]LedgerEntry{*e})
		out += fmt.Sprintf("learned %q\n", e.After)
	}
	return out
}

func (s *orderScript) accept(device, version string, offer *Offer, from Source) string {
	old := s.devices[device]
	next, err := old.Accept(version, offer, from)
	s.devices[device] = next
	switch {
	case err != nil:
		return map[error]string{ErrSuperseded: "superseded", ErrUnordered: "unordered", ErrReplaced: "replaced"}[err] + ", keeps " + next.SHA256 + "\n"
	case next == old:
		return "unchanged\n"
	}
	return describe(next)
}

func describe(r Record) string {
	return fmt.Sprintf("has %s as %q seen=%q past=%q%s\n", r.SHA256, r.Stamp, r.Seen, r.Past, flag(r.Unnumbered, "unnumbered"))
}
