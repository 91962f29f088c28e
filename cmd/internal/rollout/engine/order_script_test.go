package engine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// TestOrderScripts runs the scripts in testdata, whose README.md lists the commands.
func TestOrderScripts(t *testing.T) {
	enginetest.Run(t, "testdata/order/*.txt", func(t *testing.T) func(string) string {
		s := orderScript{ledgers: map[string]*Ledger{}, offers: map[string]*LedgerEntry{}, devices: map[string]Record{}}
		s.hosts = map[*LedgerEntry]string{}
		return func(command string) string { return s.do(enginetest.Read(t, command)) }
	})
}

type orderScript struct {
	ledgers map[string]*Ledger
	offers  map[string]*LedgerEntry
	devices map[string]Record
	hosts   map[*LedgerEntry]string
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
		e, device := s.offers[name], l.After("to").Word()
		e.Audience = Audience{}
		if e.Source != "" && l.Accept("with") {
			e.Audience = Audience{For: e.Role, Roles: l.Rest()}
		}
		return s.offer(e, device)
	case "backup", "restore":
		s.copyLedger(name, verb == "restore")
		return ""
	case "retire":
		s.ledgers[name].Retire(fmt.Sprint("N", len(s.hosts)))
		return ""
	case "review":
		return s.review(s.offers[name], s.devices[l.After("with").Word()])
	case "compare":
		target := s.offers[name].Target()
		lag := target.Compare(inventoryWith(s.devices[l.After("with").Word()]), false)
		return map[Lag]string{UpToDate: "up to date\n", UnknownLag: "unknown\n", Behind: "behind\n"}[lag]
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
	r := OrderRequest{Name: "fw", SHA256: l.Word(), IsExplicit: true}
	host := l.After("on").Word()
	if l.Accept("stay") {
		r.Source = l.Word()
		r.IsExplicit = l.Accept("force")
		r.IsLive = l.Accept("live")
	}
	if l.Accept("role") {
		r.Role = l.Word()
	}
	s.ledgers[host] = cmp.Or(s.ledgers[host], &Ledger{Origin: host})
	e := &s.ledgers[host].Issue([]OrderRequest{r})[0]
	s.offers[name] = e
	s.hosts[e] = host
	return fmt.Sprintf("%s after=%q%s%s%s\n", e.Stamp, e.After, flag(e.Fresh, "fresh"), flag(e.Unordered, "unordered"), flag(e.Presumed, "presumed"))
}

func (s *orderScript) copyLedger(host string, isRestore bool) {
	from, to := host, "backup of "+host
	if isRestore {
		from, to = to, from
	}
	s.ledgers[to] = new(*s.ledgers[from])
	s.ledgers[to].Entries = slices.Clone(s.ledgers[to].Entries)
}

func inventoryWith(r Record) []Item {
	device := NewQueue(flatInbox{}, false)
	device.records["fw"] = r
	return []Item{device.Describe(File{Name: "fw", SHA256: r.SHA256})}
}

func (s *orderScript) review(e *LedgerEntry, r Record) string {
	next, isForgotten := s.ledgers[s.hosts[e]].Review(e, inventoryWith(r), fmt.Sprint("N", len(s.hosts)))
	if !isForgotten {
		return "a later publication\n"
	}
	*e = next
	return fmt.Sprintf("forgotten; offers %s %+v\n", e.Stamp, e.Account)
}

func flag(isSet bool, name string) string {
	if isSet {
		return " " + name
	}
	return ""
}

func (s *orderScript) offer(e *LedgerEntry, device string) string {
	out := s.accept(device, e.SHA256, &e.Offer, Source{"new", string(e.Stamp)})
	if r := s.devices[device]; r.Stamp == e.Stamp {
		if e.Learn(r.Seen) {
			out += fmt.Sprintf("learned %q\n", e.After)
		}
		e.LearnSource(&Update{Seen: string(r.Seen), Since: r.Since})
		s.ledgers[s.hosts[e]].Learn([]LedgerEntry{*e})
	}
	return out
}

func (s *orderScript) accept(device, version string, offer *Offer, from Source) string {
	old := s.devices[device]
	next, err := old.Accept(version, offer, from)
	s.devices[device] = next
	switch {
	case err != nil:
		names := map[error]string{ErrSuperseded: "superseded", ErrUnordered: "unordered", ErrReplaced: "replaced", ErrForgotten: "forgotten"}
		return names[err] + ", keeps " + next.SHA256 + "\n"
	case next == old:
		return "unchanged\n"
	}
	return describe(next)
}

func describe(r Record) string {
	return fmt.Sprintf("has %s as %q seen=%q past=%q%s%s\n", r.SHA256, r.Stamp, r.Seen, r.Past, flag(r.Unnumbered, "unnumbered"), flag(r.role() != "", "for "+r.role()))
}
