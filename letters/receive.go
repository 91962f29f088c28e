package letters

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/letters/internal/box"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// Handler processes a letter. If it returns a nil error, the letter is acknowledged, and the sender
// receives the response. An error from service.Fail with a code from 400 to 499, except 408, rejects
// the letter permanently. After any other error the letter is retried, possibly at another node if it
// is addressed to a service. A handler may run for up to an hour, and its response is limited to 64
// KiB.
//
// The box reads the response after the handler has returned, until it has written the receipt and copied
// the response for sending. Letters of different lanes are handled concurrently, so do not return a buffer
// that another handler may reuse, or one that a deferred call puts back into a pool.
type Handler = func(ctx context.Context, d *Delivery) ([]byte, error)

// Delivery is a received letter.
type Delivery struct {
	Body []byte  // may be kept and returned, but must not be modified
	From zyre.ID // the sender's node ID
	Key  string  // the same in every retry; use it as an idempotency key

	// FromKey is the sender's authenticated public key at the time the letter arrived. It is zero in a
	// mesh without security. From and Key are not authenticated. [zyre.Node.Identity] returns the
	// sender's name and roles.
	FromKey curve.Key

	box       *Box
	goroutine goroutine.ID   // the handler runs on it
	beginning *virtual.Mutex // serializes calls of Begin

	// The box's mu guards these.
	held      *boxfile.Held
	hasClosed bool // the handler has called Close
}

var (
	errHandlerEnded   = errors.New("the handler of this letter has already returned")
	errReceiptUnsaved = service.Fail(box.CodeInDoubt, "the letter was handled, but the receiver cannot write the receipt to its box yet")
	errAnswerUnsaved  = service.Fail(413, "the handler has run, but the receiver's disk had no room to keep its answer")
)

// errNoStorage is the response when the handler is not called because the box is unusable.
func errNoStorage(why error) error {
	return service.Fail(box.CodeNoStorage, "the receiver cannot use its box: "+why.Error())
}

// Begin starts a transaction in the box's database. If the handler succeeds, the box commits the
// transaction together with its record that the letter was handled. Otherwise, the box rolls the
// transaction back. The handler must not call Commit or Rollback. The transaction is also rolled back
// when ctx is done. Give your table names a prefix of your own, to avoid conflicts with the box's
// tables.
//
// The transaction blocks all other writes to the box, and they fail after waiting for a minute, so do
// slow work before calling Begin. Once a handler has called Begin, its calls to [Box.Post] and
// [Box.Cancel] fail. Its calls to [Box.Answer] fail if they would have to wait.
func (d *Delivery) Begin(ctx context.Context) (*sql.Tx, error) {
	b := d.box
	d.beginning.Lock()
	defer d.beginning.Unlock()
	b.mu.Lock()
	held := d.held
	running := b.running[d.goroutine] == d
	b.mu.Unlock()
	if !running {
		return nil, errHandlerEnded
	}
	if held != nil {
		return held.SQL(), nil
	}
	held, err := b.file.Hold(ctx)
	if err != nil {
		return nil, b.explain(err)
	}
	b.mu.Lock()
	d.held = held
	running = b.running[d.goroutine] == d
	b.mu.Unlock()
	if !running {
		held.Rollback()
		return nil, errHandlerEnded
	}
	return held.SQL(), nil
}

// Receive registers h as the handler of letters for the named service. Use "inbox" for letters
// addressed to this node itself. The name must not include an endpoint. If the roster's rules do not
// allow this node to offer the service, the error matches roster.ErrDenied.
func (b *Box) Receive(name string, h Handler) error {
	b.mu.Lock()
	closing := b.closing
	b.mu.Unlock()
	if closing {
		return zyre.ErrClosed
	}
	if err := boxfile.CheckService(name); err != nil {
		return err
	}
	if h == nil {
		return fmt.Errorf("letters for %s: the handler must not be nil", name)
	}
	deliver := func(ctx context.Context, r *service.Request) ([]byte, error) { return b.deliver(ctx, r, h) }
	s, err := b.mesh.Serve(name, deliver, receivesLetters)
	if err != nil {
		return err
	}
	kept := false
	b.do(func(now mono.Time) {
		kept = b.registerService(s)
		b.engine.Joined(now, b.mesh.Node().ID(), name)
	})
	if !kept {
		return errors.Join(zyre.ErrClosed, s.Close(context.Background()))
	}
	return nil
}

// deliver handles a letter unless it was handled before.
func (b *Box) deliver(ctx context.Context, r *service.Request, h Handler) ([]byte, error) {
	lane, number, ok := box.ParseKey(r.Key)
	if !ok {
		return nil, service.Fail(400, "this service accepts only letters: the call needs a key of 32 hex digits, a hyphen and a number")
	}
	// A call with a key outlives its caller, so a handler that hangs would block its lane.
	ctx, cancel := context.WithTimeout(ctx, box.AnswerTime)
	defer cancel()
	defer context.AfterFunc(b.handling, cancel)()
	scope := access.ServiceScope(b.guard.Policy(), r.CallerKey)
	done, err := b.busyLanes.Lock(ctx, lane+scope)
	if err != nil {
		return nil, service.Fail(box.CodeInDoubt, "a letter of this lane is still being handled")
	}
	defer done()
	last, err := b.lastReceipt(lane, scope, number)
	if err == nil {
		err = b.recheckPermission(r)
	}
	if err != nil {
		return nil, err
	}
	switch {
	case number < last.Number:
		return nil, box.Forgotten()
	case number == last.Number && last.LacksAnswer:
		return nil, errAnswerUnsaved
	case number == last.Number:
		return box.Reply(last.Answer)
	case last.Number == 0:
		if err := b.file.RoomForReceipt(ctx); err != nil {
			return nil, errNoStorage(err)
		}
	}
	d := &Delivery{
		Body:      r.Body,
		From:      r.Caller,
		FromKey:   r.CallerKey,
		Key:       r.Key,
		box:       b,
		goroutine: goroutine.Current(),
		beginning: new(virtual.Mutex),
	}
	if err := b.admit(d); err != nil {
		return nil, err
	}
	answer, held, err := b.handle(ctx, d, h)
	if err != nil {
		b.log.handlerFailed(r, err)
		return nil, box.HandlerError(err)
	}
	if len(answer) > box.MaxAnswer {
		b.log.warn(lineKind{answerLost, r.Caller, r.Name}, "key", r.Key, "limit", box.MaxAnswer, "undone", held != nil)
		answer = box.LostAnswer(held != nil)
		if held != nil {
			held.Rollback()
			held = nil
		}
	}
	if err := b.acknowledge(held, last, number, answer); err != nil {
		return nil, err
	}
	return box.Reply(answer)
}

// recheckPermission rechecks a letter's permissions after it has waited for its turn. The error is
// sent to the sender.
func (b *Box) recheckPermission(r *service.Request) error {
	if b.guard.Key(r.Caller) != r.CallerKey {
		return service.ErrBusy // The sender has left, and the handler could mistake another peer for it.
	}
	if err := access.AdmitService(b.guard, r.CallerKey, r.Name, r.Body); err != nil {
		return refused(err)
	}
	return nil
}

// lastReceipt reads a lane's receipt. Receipts are scoped per member, so that no other member can use up
// a lane's sequence numbers. It also checks the unscoped receipt, because the lane may have started
// before its sender was listed. The error is sent to the sender.
func (b *Box) lastReceipt(lane, scope string, number int64) (box.Receipt, error) {
	own, err := b.readReceipt(lane + scope)
	if err != nil || own.Number > 0 || scope == "" {
		return own, err
	}
	earlier, err := b.readReceipt(lane)
	if _, repeats := earlier.Repeats(number); repeats {
		return earlier, nil
	}
	return own, err
}

func (b *Box) readReceipt(lane string) (box.Receipt, error) {
	b.mu.Lock()
	owes := b.engine.Owes(lane)
	b.mu.Unlock()
	if owes {
		return box.Receipt{}, errReceiptUnsaved
	}
	var last boxfile.Receipt
	err := b.file.CheckPath()
	if err == nil {
		last, err = b.file.Receipt(lane)
	}
	if err != nil {
		b.log.fileError(err)
		return box.Receipt{}, errNoStorage(err)
	}
	return box.Receipt(last), nil
}

// admit registers a running handler. The error is sent to the sender.
func (b *Box) admit(d *Delivery) (err error) {
	b.do(func(mono.Time) {
		switch {
		case b.closing:
			err = service.ErrBusy
		case !b.engine.Accepts(d.From):
			err = errNoStorage(errors.New("receipts cannot be written"))
		default:
			b.running[d.goroutine] = d
		}
	})
	return err
}

// handle calls a handler. If that succeeds after Begin, handle returns its open transaction.
func (b *Box) handle(ctx context.Context, d *Delivery, h Handler) (answer []byte, held *boxfile.Held, err error) {
	defer func() {
		p := recover()
		b.mu.Lock()
		delete(b.running, d.goroutine)
		held = d.held
		b.mu.Unlock()
		if p != nil {
			err = b.log.panicked(p)
		}
		if err != nil && held != nil {
			held.Rollback()
		}
	}()
	err = errors.New("the handler called runtime.Goexit") // overwritten if the handler returns
	answer, err = h(context.WithValue(ctx, deliveryKey{}, d), d)
	return answer, nil, goroutine.ExplainNil(err)
}

// acknowledge writes the receipt for a handled letter, in the handler's transaction if there is one. The
// error is sent to the sender.
func (b *Box) acknowledge(held *boxfile.Held, last box.Receipt, number int64, answer []byte) error {
	var receipt box.Receipt
	b.do(func(mono.Time) { receipt = b.engine.Handled(b.wall().UnixMilli(), last, number, answer) })
	put := func(tx *boxfile.Tx) error { return tx.PutReceipt(boxfile.Receipt(receipt)) }
	if held != nil {
		if err := held.Commit(put); err != nil {
			b.do(func(mono.Time) { b.engine.RolledBack(last) })
			return fmt.Errorf("the receiver could not commit the handler's transaction: %w", err)
		}
		return nil
	}
	if err := b.file.Commit(context.Background(), put); err != nil {
		b.do(func(mono.Time) { b.engine.ReceiptFailed(receipt) })
		return errReceiptUnsaved
	}
	return nil
}

// receivesLetters is a service.ServeOption that sets hooks.Service.ReceivesLetters.
func receivesLetters(s *service.Service) { hooks.Of(s).ReceivesLetters = true }
