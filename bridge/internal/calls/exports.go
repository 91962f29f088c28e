package calls

import (
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	microPrefix     = "$SRV."
	defaultEndpoint = "default"
	// QueueGroup is shared by the bridges that export a service.
	QueueGroup = "q"
)

// The discovery requests of NATS micro.
const (
	PingVerb  = "PING"
	InfoVerb  = "INFO"
	StatsVerb = "STATS"
)

// Description is the self-description of an instance of a NATS micro service.
type Description struct {
	Name, ID  string
	Site      string // "" unless it is a bridge
	Direct    string // the subject of this instance alone; "" if it has none
	Endpoints []Endpoint
}

// Endpoint is an endpoint of a NATS micro service.
type Endpoint struct {
	Name, Subject    string
	Requests, Errors int
	LastError        string
	Time             time.Duration // total time of all finished requests
}

// Codec encodes and decodes the JSON of NATS micro.
type Codec interface {
	// Encode returns the response to a discovery request.
	Encode(verb string, d Description) []byte
	// Decode reads an answer to InfoVerb.
	Decode(data []byte) (Description, error)
}

// Inspection instructs the driver to ask an instance for its endpoints, and to call Inspected.
type Inspection struct {
	Service  string
	Instance zre.ID
}

// export is a service of this mesh that other sites may call.
type export struct {
	name       string
	endpoints  []*Endpoint // offered endpoints; none while the mesh has no instance
	inspecting bool
	inspected  int // counts the inspections, so that the instances take turns
	absent     int // rounds without an instance
}

func (e *Engine) addExport(name string) {
	e.exports = append(e.exports, &export{name: name})
	e.fx.Subscribe = append(e.fx.Subscribe,
		Subscription{Subject: e.controlSubjectOf(name)},
		Subscription{Subject: e.directSubject(name)})
}

// directSubject returns the subject on which only this bridge receives the calls of a service. No
// endpoint has such a name, and a user that may call all endpoints may use it.
func (e *Engine) directSubject(name string) string {
	return e.subject("call", name, "$"+e.cfg.ID.String())
}

func (e *Engine) export(name string) *export {
	return find(e.exports, func(x *export) bool { return x.name == name })
}

func (x *export) endpoint(name string) *Endpoint {
	return find(x.endpoints, func(p *Endpoint) bool { return p.Name == name })
}

// find returns the first element that matches, or nil.
func find[T any](all []*T, matches func(*T) bool) *T {
	if i := slices.IndexFunc(all, matches); i >= 0 {
		return all[i]
	}
	return nil
}

// exportRound looks for new endpoints, and logs a notice if the service still has no instance.
func (e *Engine) exportRound(x *export) {
	if len(e.mesh.instances(x.name)) > 0 {
		x.absent = 0
		e.inspect(x)
		return
	}
	x.absent++
	if x.absent == maxSilentRounds+1 && e.imported(x.name) == nil {
		e.notice(Warn, "export is waiting for a node in this mesh to offer the service", "service", x.name)
	}
}

// updateExport offers a service to other sites while this mesh has an instance.
func (e *Engine) updateExport(x *export) {
	wanted := e.wantsExport(x)
	switch {
	case wanted && len(x.endpoints) == 0:
		e.inspect(x)
	case !wanted && len(x.endpoints) > 0:
		for _, p := range x.endpoints {
			e.fx.Unsubscribe = append(e.fx.Unsubscribe, p.Subject)
		}
		e.fx.Unsubscribe = append(e.fx.Unsubscribe, e.microSubjects(x)...)
		x.endpoints = nil
	}
}

func (e *Engine) wantsExport(x *export) bool {
	return e.forwardsCalls() && len(e.mesh.instances(x.name)) > 0
}

func (e *Engine) inspect(x *export) {
	if x.inspecting || !e.wantsExport(x) {
		return
	}
	instances := e.mesh.instances(x.name)
	x.inspecting = true
	x.inspected++
	e.fx.Inspect = append(e.fx.Inspect, Inspection{x.name, instances[x.inspected%len(instances)]})
}

// Inspected completes an Inspection. names are the full names of the endpoints, and may be empty.
func (e *Engine) Inspected(service string, names []string) {
	x := e.export(service)
	x.inspecting = false
	if !e.wantsExport(x) {
		return
	}
	first := len(x.endpoints) == 0
	e.addEndpoint(x, defaultEndpoint, service)
	for _, name := range names {
		if owner, endpoint, ok := splitName(name); ok && owner == service && endpoint != "" {
			e.addEndpoint(x, endpoint, name)
		}
	}
	if first {
		for _, subject := range e.microSubjects(x) {
			e.fx.Subscribe = append(e.fx.Subscribe, Subscription{Subject: subject})
		}
	}
}

// splitName splits the name of a service or an endpoint that can be bridged.
func splitName(name string) (service, endpoint string, ok bool) {
	service, endpoint, ok = engine.Split(name)
	return service, endpoint, ok && !strings.HasPrefix(endpoint, "$")
}

func (e *Engine) addEndpoint(x *export, endpoint, fullName string) {
	switch {
	case x.endpoint(endpoint) != nil:
	case len(x.endpoints) >= maxEndpoints:
		e.notice(Error, "only 256 endpoints per service are bridged", "service", x.name)
	default:
		p := &Endpoint{Name: endpoint, Subject: e.subject("call", fullName)}
		x.endpoints = append(x.endpoints, p)
		e.fx.Subscribe = append(e.fx.Subscribe, Subscription{Subject: p.Subject, Queue: QueueGroup})
	}
}

// microSubjects returns the NATS micro discovery subjects that only this export needs. They include
// the subjects for all services if no other service is offered.
func (e *Engine) microSubjects(x *export) (subjects []string) {
	alone := !slices.ContainsFunc(e.exports, func(other *export) bool { return other != x && len(other.endpoints) > 0 })
	for _, verb := range []string{PingVerb, InfoVerb, StatsVerb} {
		if alone {
			subjects = append(subjects, microPrefix+verb)
		}
		named := microPrefix + verb + "." + x.name
		subjects = append(subjects, named, named+"."+e.cfg.ID.String())
	}
	return subjects
}

// describe answers a NATS micro discovery request whose subject ends with question.
func (e *Engine) describe(question, reply string) {
	words := strings.Split(question, ".")
	for _, x := range e.exports {
		meant := len(words) == 1 || words[1] == x.name
		if !meant || len(x.endpoints) == 0 || reply == "" {
			continue
		}
		d := Description{Name: x.name, ID: e.cfg.ID.String(), Site: e.cfg.Site, Direct: e.directSubject(x.name)}
		for _, p := range x.endpoints {
			d.Endpoints = append(d.Endpoints, *p)
		}
		m := Message{Subject: reply, Data: e.cfg.Codec.Encode(words[0], d)}
		for e.room(&m) < 0 && len(d.Endpoints) > 1 {
			d.Endpoints = d.Endpoints[:max(1, len(d.Endpoints)*e.maxPayload/m.Size())]
			m.Data = e.cfg.Codec.Encode(words[0], d)
		}
		if len(d.Endpoints) < len(x.endpoints) {
			e.notice(Error, "not all endpoints of a service fit into the max_payload of the NATS server",
				"service", x.name, "endpoints", len(x.endpoints), "fit", len(d.Endpoints))
		}
		e.fx.Publish = append(e.fx.Publish, m)
	}
}
