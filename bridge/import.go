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
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"github.com/zyremesh/go-zyre/bridge/engine"
	"github.com/zyremesh/go-zyre/service"
)

const (
	infoTime = 300 * time.Millisecond // for answers of other sites
	patience = 3                      // questions without an answer, before an import ends
	credit   = 256 << 10              // bytes of an answer under way
)

// imported is a service of other sites.
type imported struct {
	name      string
	endpoints map[string]*service.Service // that this node offers, by full name
	silent    int                         // questions without an answer
}

// importService offers a service in this mesh while only other sites have it.
func (b *Bridge) importService(in *imported) error {
	found := map[string]string{}
	if len(b.local(in.name)) == 0 && b.nc.IsConnected() {
		found = b.findRemote(in.name)
		if in.silent++; len(found) > 0 {
			in.silent = 0
		}
		if in.silent > 0 && in.silent < patience {
			return nil
		}
	}
	var errs []error
	for name, s := range in.endpoints {
		if found[name] == "" {
			delete(in.endpoints, name)
			b.tasks.Go(func() { _ = s.Close(b.ctx) }) // calls that run are finished
		}
	}
	for _, name := range slices.Sorted(maps.Keys(found)) { // the service comes before its endpoints
		if subject := found[name]; in.endpoints[name] == nil {
			s, err := b.mesh.Serve(name, b.relay(name, subject), service.Parallel(maxCalls/4), service.Waiting(0), service.Metadata(map[string]string{"bridge": b.cfg.Site}))
			if errs = append(errs, err); err == nil {
				in.endpoints[name] = s
			}
		}
	}
	return errors.Join(errs...)
}

// findRemote returns the subjects of a service's endpoints at other sites, by full name.
func (b *Bridge) findRemote(name string) map[string]string {
	found := map[string]string{}
	inbox := b.nc.NewInbox()
	sub, err := b.nc.SubscribeSync(inbox)
	if err != nil {
		return found
	}
	defer func() { _ = sub.Unsubscribe() }() // the connection has closed
	if b.nc.PublishRequest("$SRV.INFO."+name, inbox, nil) != nil {
		return found
	}
	ctx, cancel := context.WithTimeout(b.ctx, infoTime)
	defer cancel()
	for {
		m, err := sub.NextMsgWithContext(ctx)
		if err != nil {
			return found
		}
		var info micro.Info
		if json.Unmarshal(m.Data, &info) != nil || info.Metadata[siteLine] == b.cfg.Site {
			continue
		}
		for i, e := range info.Endpoints {
			full := name + "." + e.Name
			if e.Name == "default" || i == 0 && found[name] == "" {
				found[name] = e.Subject
			}
			if e.Name != "default" && service.CheckName(full) == nil && len(found) < maxEndpoints {
				found[full] = e.Subject
			}
		}
	}
}

// relay passes calls of this mesh to another site.
func (b *Bridge) relay(name, subject string) service.Handler {
	ctl := b.subject("ctl", engine.Encode(strings.SplitN(name, ".", 2)[0]))
	return func(ctx context.Context, r *service.Request) ([]byte, error) {
		link := b.calls.current()
		if r.Line(siteLine) != "" || link.Err() != nil || len(b.local(strings.SplitN(name, ".", 2)[0])) > 0 {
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
		if b.nc.PublishMsg(m) != nil {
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
