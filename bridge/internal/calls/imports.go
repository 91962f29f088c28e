package calls

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// maxRemotes limits the instances of one service that are known at other sites.
const maxRemotes = 1024

// Served lists the endpoints of an imported service that the driver must offer in the mesh. It is
// repeated in each round, so that a failed offer is retried.
type Served struct {
	Service string
	Names   []string // full names, sorted
}

// imported is a service that other sites offer.
type imported struct {
	name           string
	remotes        []*remote
	round          int // number of the latest request
	asking         bool
	served         []string
	changed        bool // The remotes may differ from what is served.
	running        int  // number of calls in progress
	absent         int  // rounds without a remote
	inOtherCluster bool // It is offered in another cluster.
	indirect       bool // The server does not allow direct subjects.
}

// remote is a bridge of another site, or a NATS program, that offers a service.
type remote struct {
	id, site string
	direct   string            // its own subject; "" if it has none, or if nobody listens there
	subjects map[string]string // shared ones, by full name
	names    []string          // the keys of subjects
	round    int               // in which it last answered
	missed   int               // the last round in which nobody listened on direct; 0 if none
}

func (e *Engine) imported(name string) *imported {
	return find(e.imports, func(in *imported) bool { return in.name == name })
}

func (in *imported) forget() {
	in.changed = in.changed || len(in.remotes) > 0
	in.remotes = nil
	in.asking = false
}

// wantsImport reports whether calls of this mesh have to go to another site.
func (e *Engine) wantsImport(in *imported) bool {
	return e.link && e.forwardsCalls() && len(e.mesh.instances(in.name)) == 0
}

// importRound asks who offers a service, and forgets those that have stopped answering.
func (e *Engine) importRound(in *imported) {
	in.changed = true
	if !e.wantsImport(in) {
		return
	}
	in.asking = true
	in.round++
	in.remotes = slices.DeleteFunc(in.remotes, func(r *remote) bool { return in.round-r.round > maxSilentRounds })
	e.fx.Publish = append(e.fx.Publish, Message{Subject: microPrefix + InfoVerb + "." + in.name, Reply: e.replySubject("info", in.name, 0)})
	if len(in.remotes) > 0 {
		return
	}
	in.absent++
	switch {
	case in.absent != maxSilentRounds+1:
	case in.inOtherCluster:
		e.notice(Warn, "import is waiting for a site of this cluster to export the service: only other clusters export it",
			"service", in.name, "cluster", e.cfg.Cluster)
	default:
		e.notice(Warn, "import is waiting for another site to export the service", "service", in.name)
	}
}

// updateImport offers a service in this mesh while only other sites have it. An offer stays
// while calls run, because its end would cancel them.
func (e *Engine) updateImport(in *imported) {
	if !e.wantsImport(in) {
		in.forget()
	} else if !in.asking {
		e.importRound(in)
	}
	if !in.changed {
		return
	}
	in.changed = false
	var names []string
	for _, r := range in.remotes {
		names = append(names, r.names...)
	}
	if in.running > 0 {
		names = append(names, in.served...)
	}
	names = unique(names) // The service comes before its endpoints.
	if len(names) > maxEndpoints {
		e.notice(Error, "only 256 endpoints per service are bridged", "service", in.name)
		names = names[:maxEndpoints]
	}
	if len(names)+len(in.served) > 0 {
		e.fx.Serve = append(e.fx.Serve, Served{in.name, names})
	}
	in.served = names
}

// handleDescription handles a response to a service discovery request.
func (e *Engine) handleDescription(in *imported, m *Message) error {
	if m.noResponders() || !e.wantsImport(in) {
		return nil
	}
	d, err := e.cfg.Codec.Decode(m.Data)
	if err != nil {
		return fmt.Errorf("invalid description of service %s: %w", in.name, err)
	}
	r := e.newRemote(in, &d)
	if d.Site == e.cfg.Site || len(r.names) == 0 {
		return nil
	}
	at := slices.IndexFunc(in.remotes, func(known *remote) bool { return known.id == r.id })
	switch {
	case at >= 0:
		in.changed = in.changed || !slices.Equal(in.remotes[at].names, r.names)
		r.missed = in.remotes[at].missed
		in.remotes[at] = r
	case len(in.remotes) < maxRemotes:
		in.changed = true
		in.remotes = append(in.remotes, r)
		if r.direct != "" {
			// If the server refuses this message, Denied is called before a call fails for that reason.
			e.fx.Publish = append(e.fx.Publish, newMessage(r.direct, "CHECK", "-"))
		}
	}
	if in.absent > maxSilentRounds {
		e.notice(Info, "another site exports the service", "service", in.name)
	}
	in.absent = 0
	in.inOtherCluster = false
	e.updateImport(in)
	return nil
}

// newRemote returns the remote of a description, without the endpoints of other clusters.
func (e *Engine) newRemote(in *imported, d *Description) *remote {
	r := &remote{id: d.ID, site: d.Site, subjects: map[string]string{}, round: in.round}
	if d.Site != "" && d.Direct == e.subject("call", in.name, "$"+d.ID) && !in.indirect {
		r.direct = d.Direct
	}
	add := func(name, subject string) {
		if r.subjects[name] == "" {
			r.names = append(r.names, name)
		}
		r.subjects[name] = subject
	}
	for _, p := range d.Endpoints {
		if e.isOtherCluster(p.Subject) {
			in.inOtherCluster = true
			continue
		}
		if p.Subject == "" {
			continue
		}
		if p.Name == defaultEndpoint || len(r.names) == 0 {
			add(in.name, p.Subject)
		}
		name := in.name + "." + p.Name
		if _, _, ok := splitName(name); ok && p.Name != defaultEndpoint && len(r.names) <= maxEndpoints {
			add(name, p.Subject)
		}
	}
	return r
}

// isOtherCluster reports whether a subject is one of the calls of another cluster.
func (e *Engine) isOtherCluster(subject string) bool {
	words := strings.SplitN(subject, ".", 4)
	ofBridges := len(words) == 4 && words[0] == "zyre" && words[2] == "call"
	return ofBridges && !strings.HasPrefix(subject, e.prefix)
}

// replySubject returns the subject for the answers to a message of the given kind.
func (e *Engine) replySubject(kind, service string, number uint64) string {
	return e.cfg.Inbox + "." + kind + "." + service + "." + strconv.FormatUint(number, 10)
}

// receiveReply handles a message on a subject of replySubject, which ends with rest.
func (e *Engine) receiveReply(now mono.Time, rest string, m *Message) error {
	kind, rest, _ := strings.Cut(rest, ".")
	service, digits, _ := strings.Cut(rest, ".")
	number, _ := strconv.ParseUint(digits, 10, 64) // No call has the number 0.
	in := e.imported(service)
	switch {
	case kind == "caller":
		if r := e.runs.all[number]; r != nil && m.noResponders() {
			e.dropRun(r)
		}
	case in == nil:
	case kind == "info":
		return e.handleDescription(in, m)
	case kind == "call":
		e.answer(now, in, e.calls[number], m)
	case kind == "check" && e.calls[number] != nil:
		e.checked(now, e.calls[number], m)
	}
	return nil
}
