package bridge

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"github.com/zyremesh/go-zyre/bridge/engine"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	siteLine      = "site" // of a CALL that came by a bridge
	timeoutHeader = "zyre-timeout"
	creditHeader  = "zyre-credit"
	keyHeader     = "zyre-key"
	siteHeader    = "zyre-site"
	watchTime     = 2 * time.Second
	plainTimeout  = 30 * time.Second // of requests that name none
	maxCallTime   = time.Hour
	partSize      = 512 << 10 // larger pieces are split
	maxEndpoints  = 256       // of one service, as its instances name them
)

// local returns the instances of a service in this mesh that are no bridges.
func (b *Bridge) local(name string) []zyre.ID {
	var ids []zyre.ID
	for _, p := range b.node.PeersByGroup("@" + name) {
		if !slices.ContainsFunc(p.Groups, func(g string) bool { return strings.HasPrefix(g, groupPrefix) }) {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// offered is a service of this mesh, as NATS programs see it.
type offered struct {
	micro.Service
	endpoints map[string]bool
}

// watchServices exports and imports what there is.
func (b *Bridge) watchServices() {
	exports, imports := map[string]*offered{}, map[string]*imported{}
	for _, name := range b.cfg.Import {
		imports[name] = &imported{name: name, endpoints: map[string]*service.Service{}, remote: map[string]remote{}}
	}
	t := time.NewTicker(watchTime)
	defer t.Stop()
	for {
		for _, name := range b.cfg.Export {
			b.report("export "+name, b.export(exports, name))
		}
		for _, in := range imports {
			b.report("import "+in.name, b.importService(in))
		}
		select {
		case <-t.C:
		case <-b.ctx.Done():
			for _, o := range exports {
				_ = o.Stop() // the connection ends anyway
			}
			return
		}
	}
}

func (b *Bridge) export(all map[string]*offered, name string) error {
	o, here := all[name], b.local(name)
	if len(here) == 0 {
		if o != nil {
			delete(all, name)
			return o.Stop()
		}
		return nil
	}
	if o == nil {
		svc, err := micro.AddService(b.nc, micro.Config{Name: name, Version: "1.0.0", Metadata: map[string]string{"site": b.cfg.Site}})
		if err != nil {
			return err
		}
		o = &offered{svc, map[string]bool{}}
		all[name] = o
	}
	var errs []error
	for _, endpoint := range append([]string{"default"}, b.endpoints(name, here[0])...) {
		if o.endpoints[endpoint] {
			continue
		}
		if len(o.endpoints) >= maxEndpoints {
			errs = append(errs, fmt.Errorf("only %d endpoints of a service cross", maxEndpoints))
			break
		}
		full, subject := name, b.subject("call", name)
		if endpoint != "default" {
			full, subject = name+"."+endpoint, subject+"."+endpoint
		}
		o.endpoints[endpoint] = true
		errs = append(errs, o.AddEndpoint(endpoint, micro.HandlerFunc(func(r micro.Request) { b.request(full, r) }), micro.WithEndpointSubject(subject)))
	}
	return errors.Join(errs...)
}

// endpoints asks an instance for the endpoints of its service.
func (b *Bridge) endpoints(name string, at zyre.ID) (all []string) {
	answer, err := b.mesh.Call(b.ctx, name+".$info", nil, service.To(at), service.NoWait(), service.Patience(time.Second))
	var info micro.Info
	if err != nil || json.Unmarshal(answer, &info) != nil {
		return nil // a small service tells nothing
	}
	for _, e := range info.Endpoints {
		if endpoint, ok := strings.CutPrefix(e.Subject, name+"."); ok && service.CheckName(e.Subject) == nil {
			all = append(all, endpoint)
		}
	}
	return all
}

// request passes a request from the server to an instance of this mesh.
func (b *Bridge) request(name string, r micro.Request) {
	head := nats.Header(r.Headers())
	words := strings.Fields(head.Get(headHeader))
	wait := plainTimeout
	if ms, err := strconv.Atoi(head.Get(timeoutHeader)); err == nil && ms > 0 {
		wait = min(time.Duration(ms)*time.Millisecond, maxCallTime)
	} else if len(words) > 1 {
		wait = maxCallTime
	}
	ctx, cancel := context.WithTimeout(b.ctx, wait)
	x := &exported{bridge: b, reply: r.Reply(), cancel: cancel, more: make(chan struct{}, 1)}
	if len(words) > 1 && words[0] == "CALL" {
		x.id = words[1]
		credit, _ := strconv.ParseInt(head.Get(creditHeader), 10, 64)
		x.credit.Store(credit)
	}
	if !b.calls.begin(x) {
		cancel()
		x.answer("BUSY", nil, 503, "too many calls")
		return
	}
	options := []service.CallOption{service.NoWait(), service.Line(siteLine, "-")}
	if site := head.Get(siteHeader); site != "" {
		options[1] = service.Line(siteLine, site)
	}
	if key := head.Get(keyHeader); key != "" {
		options = append(options, service.Key(key), service.To(b.keeper(name, key)))
	}
	b.tasks.Go(func() {
		defer cancel()
		defer b.calls.end(x)
		x.run(ctx, name, r.Data(), options)
	})
}

// keeper returns the instance that remembers a key: all bridges choose the same.
func (b *Bridge) keeper(name, key string) (best zyre.ID) {
	service, _, _ := strings.Cut(name, ".")
	var most [32]byte
	for _, id := range b.local(service) {
		if sum := sha256.Sum256(append([]byte(key), id[:]...)); best.IsZero() || string(sum[:]) > string(most[:]) {
			best, most = id, sum
		}
	}
	return best
}

func (x *exported) run(ctx context.Context, name string, body []byte, options []service.CallOption) {
	var last []byte
	var err error
	if x.credit.Load() > 0 {
		first := true
		for piece, failed := range x.bridge.mesh.Stream(ctx, name, body, options...) {
			if err = failed; err == nil && !first {
				err = x.parts(ctx, last)
			}
			if err != nil {
				break
			}
			last, first = piece, false
		}
		for err == nil && len(last) > partSize {
			err = x.parts(ctx, last[:partSize])
			last = last[partSize:]
		}
	} else {
		last, err = x.bridge.mesh.Call(ctx, name, body, options...)
	}
	var failure *service.Failure
	switch most := x.bridge.nc.MaxPayload() - headerSpace; {
	case errors.Is(err, service.ErrNoInstance), errors.Is(err, service.ErrBusy):
		x.answer("BUSY", nil, 503, "no instance is free")
	case errors.As(err, &failure):
		x.answer("FAIL", []byte(failure.Text), failure.Code, failure.Text)
	case errors.Is(err, context.DeadlineExceeded):
		x.answer("FAIL", nil, 408, "the time is up")
	case err != nil:
		x.answer("FAIL", nil, 502, "the instance was lost: the call may have run")
	case int64(len(last)) > most:
		x.answer("FAIL", nil, 413, fmt.Sprintf("the answer has %d bytes, and the NATS server takes %d", len(last), most))
	default:
		x.answer("DONE", last, 0, "")
	}
}

// answer sends a message to the caller. Code and text are set if the call failed.
func (x *exported) answer(verb string, body []byte, code int, text string) {
	if x.reply == "" {
		return
	}
	m := nats.NewMsg(x.reply)
	m.Data = body
	if x.id != "" {
		m.Header.Set(headHeader, verb+" "+x.id)
	}
	if code != 0 {
		if x.id != "" && verb == "FAIL" {
			m.Header.Set(headHeader, fmt.Sprintf("FAIL %s %d", x.id, code))
		}
		m.Header.Set(micro.ErrorCodeHeader, strconv.Itoa(code))
		m.Header.Set(micro.ErrorHeader, strings.Join(strings.Fields(text), " "))
		if m.Data = []byte(text); len(text) == 0 {
			m.Header.Set(micro.ErrorHeader, "failed")
		}
	}
	x.bridge.publish(m)
}

// parts sends a piece of the answer when there is credit.
func (x *exported) parts(ctx context.Context, piece []byte) error {
	for part := range slices.Chunk(piece, partSize) {
		for x.credit.Load() <= 0 {
			select {
			case <-x.more:
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		x.credit.Add(-int64(len(part)))
		x.answer("PART", part, 0, "")
	}
	return nil
}

func (b *Bridge) control() error {
	for _, name := range b.cfg.Export {
		if _, err := b.nc.Subscribe(b.subject("ctl", engine.Encode(name)), b.calls.control); err != nil {
			return err
		}
	}
	return nil
}
