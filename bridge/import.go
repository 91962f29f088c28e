package bridge

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"github.com/zyremesh/go-zyre/bridge/engine"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/service"
)

const (
	infoTime = 300 * time.Millisecond // for answers of near sites; later ones count in the next round
	maxInfos = 1024                   // answers that wait for the next round
	patience = 3                      // questions without an answer, before an import ends
	credit   = 256 << 10              // bytes of an answer under way
)

// imported is a service of other sites.
type imported struct {
	name      string
	endpoints map[string]*service.Service // that this node offers, by full name
	remote    map[string]remote           // endpoints at other sites, by full name
	answers   *nats.Subscription
	asked     mono.Time // when the last question was sent
	round     int       // number of that question

	running atomic.Int64 // calls
	paused  atomic.Bool  // no site answers, so new calls are refused
}

// remote is an endpoint at another site.
type remote struct {
	subject string
	round   int // in which a site last named it
}

// importService offers a service in this mesh while only other sites have it.
func (b *Bridge) importService(in *imported) error {
	wanted := len(b.local(in.name)) == 0 && b.nc.IsConnected()
	if wanted {
		b.findRemote(in)
	}
	maps.DeleteFunc(in.remote, func(_ string, r remote) bool { return !wanted || in.round-r.round >= patience })
	in.paused.Store(len(in.remote) == 0)
	if wanted && len(in.remote) == 0 && in.running.Load() > 0 {
		return nil // the answers of the other site may wait behind these calls
	}
	var errs []error
	for name, s := range in.endpoints {
		if _, ok := in.remote[name]; !ok {
			delete(in.endpoints, name)
			b.tasks.Go(func() { _ = s.Close(b.ctx) }) // calls that run are finished
		}
	}
	for _, name := range slices.Sorted(maps.Keys(in.remote)) { // the service comes before its endpoints
		if in.endpoints[name] == nil {
			s, err := b.mesh.Serve(name, b.relay(in, name), service.Parallel(maxCalls/4), service.Waiting(0), service.Metadata(map[string]string{"bridge": b.cfg.Site}))
			if errs = append(errs, err); err == nil {
				in.endpoints[name] = s
			}
		}
	}
	return errors.Join(errs...)
}

// findRemote asks other sites for the endpoints of a service, and notes the answers to this
// question and to earlier ones. It asks no new question while the last one is in a busy link.
func (b *Bridge) findRemote(in *imported) {
	if in.answers == nil {
		sub, err := b.nc.SubscribeSync(b.nc.NewInbox())
		if err != nil || sub.SetPendingLimits(maxInfos, maxQueue) != nil {
			return // the connection has closed
		}
		in.answers = sub
	}
	if b.uplink.confirms(in.asked) {
		in.asked = now()
		in.round++
		b.publish(&nats.Msg{Subject: "$SRV.INFO." + in.name, Reply: in.answers.Subject})
	}
	ctx, cancel := context.WithTimeout(b.ctx, infoTime)
	defer cancel()
	for {
		m, err := in.answers.NextMsgWithContext(ctx)
		if err != nil {
			if waiting, _, _ := in.answers.Pending(); waiting > 0 && errors.Is(err, nats.ErrNoResponders) {
				continue // that was the answer to an earlier question
			}
			return
		}
		var info micro.Info
		if json.Unmarshal(m.Data, &info) == nil && info.Metadata[siteLine] != b.cfg.Site {
			in.note(info.Endpoints)
		}
	}
}

// note records the endpoints that another site has named.
func (in *imported) note(endpoints []micro.EndpointInfo) {
	for i, e := range endpoints {
		if e.Name == "default" || i == 0 && in.remote[in.name].round != in.round {
			in.remote[in.name] = remote{e.Subject, in.round}
		}
		full := in.name + "." + e.Name
		_, known := in.remote[full]
		if e.Name != "default" && service.CheckName(full) == nil && (known || len(in.remote) < maxEndpoints) {
			in.remote[full] = remote{e.Subject, in.round}
		}
	}
}

// relay passes calls of this mesh to another site.
func (b *Bridge) relay(in *imported, name string) service.Handler {
	subject := in.remote[name].subject
	ctl := b.subject("ctl", engine.Encode(in.name))
	return func(ctx context.Context, r *service.Request) ([]byte, error) {
		if in.paused.Load() {
			return nil, service.ErrBusy
		}
		in.running.Add(1)
		defer in.running.Add(-1)
		link := b.calls.current()
		if r.Line(siteLine) != "" || link.Err() != nil || len(b.local(in.name)) > 0 {
			return nil, service.ErrBusy // it came from another site, or an instance is nearer
		}
		if most := b.nc.MaxPayload() - headerSpace; int64(len(r.Body)) > most {
			return nil, service.Fail(413, fmt.Sprintf("the request has %d bytes, and at most %d cross to another site", len(r.Body), most))
		}
		m := nats.NewMsg(subject)
		id := b.nc.NewInbox() // no other call ever has it
		m.Data, m.Reply = r.Body, id
		m.Header = nats.Header{headHeader: {"CALL " + id + " " + name}, creditHeader: {strconv.Itoa(credit)}, siteHeader: {engine.Encode(b.cfg.Site)}}
		if timeout := r.Line("timeout"); timeout != "" {
			m.Header.Set(timeoutHeader, timeout)
		}
		if r.Key != "" {
			m.Header.Set(keyHeader, r.Key)
		}
		sub, err := b.nc.SubscribeSync(m.Reply)
		if err != nil {
			return nil, service.ErrBusy
		}
		defer func() { _ = sub.Unsubscribe() }() // the connection has closed
		if b.send(m) != nil {
			return nil, service.ErrBusy
		}
		both, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(link, cancel)()
		say := func(head string) *nats.Msg {
			return &nats.Msg{Subject: ctl, Header: nats.Header{headHeader: {head}}}
		}
		for {
			m, err := sub.NextMsgWithContext(both)
			if err == nil && strings.HasPrefix(m.Header.Get(headHeader), "PART ") {
				if err = r.Send(both, m.Data); err == nil {
					b.publish(say("MORE " + id + " " + strconv.Itoa(len(m.Data))))
					continue
				}
			}
			switch {
			case errors.Is(err, nats.ErrNoResponders):
				return nil, service.ErrBusy
			case err == nil:
				return answerOf(m)
			}
			b.calls.stop(b, say("STOP "+id))
			if link.Err() != nil {
				return nil, service.Fail(502, "the link to the other site broke: the call may have run")
			}
			return nil, cmp.Or(ctx.Err(), err)
		}
	}
}

// answerOf reads the last message of an answer, which may come from a NATS program.
func answerOf(m *nats.Msg) ([]byte, error) {
	code, text := m.Header.Get(micro.ErrorCodeHeader), m.Header.Get(micro.ErrorHeader)
	switch {
	case strings.HasPrefix(m.Header.Get(headHeader), "BUSY "), m.Header.Get("Status") == "503":
		return nil, service.ErrBusy
	case code == "" && text == "":
		return m.Data, nil
	}
	n, err := strconv.Atoi(code)
	if err != nil || n < 400 || n > 599 {
		n = 500
	}
	return nil, service.Fail(n, text)
}
