package letters

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/letters/engine"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// Handler takes a letter. When it returns nil, the letter is acknowledged, and its sender
// gets the answer. An error made by service.Fail with a code of 400 to 499 refuses the
// letter for good; after any other error it comes again.
type Handler = func(ctx context.Context, d *Delivery) ([]byte, error)

// Delivery is a letter that has arrived.
type Delivery struct {
	Body []byte // must not be changed
	From zyre.ID
	Key  string // the same whenever this letter comes: pass it to those who act on it
	box  *Box
	tx   *sql.Tx
}

// maxAnswer is the largest answer that is kept for a repeated letter.
const maxAnswer = 64 << 10

// Begin starts a transaction in the box's database. It is committed with the receipt when
// the handler returns nil, and rolled back otherwise: do neither in the handler. Other
// letters wait meanwhile, so do slow work before. Give tables a name of your own that does
// not begin like those of the box.
func (d *Delivery) Begin(ctx context.Context) (*sql.Tx, error) {
	if d.tx != nil {
		return d.tx, nil
	}
	tx, err := d.box.store.write.BeginTx(ctx, nil)
	d.tx = tx
	return tx, err
}

// Receive takes letters for a service: "inbox" has those for this node itself.
func (b *Box) Receive(name string, h Handler) error {
	s, err := b.mesh.Serve(name, func(ctx context.Context, r *service.Request) ([]byte, error) { return b.deliver(ctx, r, h) })
	if err != nil {
		return err
	}
	b.mu.Lock()
	b.services = append(b.services, s)
	b.mu.Unlock()
	b.joined(b.mesh.Node().ID(), "@"+name)
	return nil
}

// takeTurn waits until no other letter of the lane is being handled.
func (b *Box) takeTurn(ctx context.Context, lane string) (done func(), err error) {
	for {
		b.mu.Lock()
		busy := b.handled[lane]
		if busy == nil {
			ended := make(chan struct{})
			b.handled[lane] = ended
			b.mu.Unlock()
			return func() {
				b.mu.Lock()
				delete(b.handled, lane)
				b.mu.Unlock()
				close(ended)
			}, nil
		}
		b.mu.Unlock()
		select {
		case <-busy:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

const insertReceipt = "INSERT INTO lanes VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE SET number = excluded.number, used = excluded.used, answer = excluded.answer"

// deliver handles a letter unless it was handled before.
func (b *Box) deliver(ctx context.Context, r *service.Request, h Handler) ([]byte, error) {
	lane, number, ok := engine.ParseKey(r.Key)
	if !ok {
		return nil, service.Fail(400, "this service takes letters: a call needs a key of 32 hex digits, - and a number")
	}
	// A call with a key outlives its caller, so a handler that hangs would block its lane.
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	done, err := b.takeTurn(ctx, lane)
	if err != nil {
		return nil, err
	}
	defer done()
	var last engine.Lane
	err = b.store.read.QueryRowContext(ctx, "SELECT number, answer FROM lanes WHERE lane = ?", lane).Scan(&last.Number, &last.Answer)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return nil, err
	}
	if answer, repeats := last.Repeats(number); repeats {
		return answer, nil
	}
	d := &Delivery{Body: r.Body, From: r.Caller, Key: r.Key, box: b}
	finished := false
	defer func() {
		if d.tx != nil && !finished { // also after a panic
			_ = d.tx.Rollback() // nothing of it counts
		}
	}()
	answer, err := h(ctx, d)
	if err != nil {
		return nil, err
	}
	if len(answer) > maxAnswer {
		return nil, service.Fail(413, fmt.Sprintf("the answer has %d bytes, and at most %d are kept", len(answer), maxAnswer))
	}
	receipt := func(tx *sql.Tx) error {
		_, err := b.store.exec(tx, insertReceipt, lane, number, b.store.wall().UnixMilli(), answer)
		return err
	}
	if d.tx == nil {
		err = b.store.commit(context.WithoutCancel(ctx), receipt)
	} else if err = receipt(d.tx); err == nil {
		finished = true
		err = d.tx.Commit()
	}
	if err == nil && last.Number == 0 {
		err = b.forget()
	}
	return answer, err
}

// forget forgets the tenth of the lanes that were not used for longest once there are too
// many: senders begin new ones whenever they start.
func (b *Box) forget() error {
	b.mu.Lock()
	b.kept++
	full := b.kept > b.opts.Lanes
	if full {
		b.kept -= b.opts.Lanes / 10
	}
	b.mu.Unlock()
	if !full {
		return nil
	}
	return b.store.commit(context.Background(), func(tx *sql.Tx) error {
		_, err := tx.Exec("DELETE FROM lanes WHERE lane IN (SELECT lane FROM lanes ORDER BY used LIMIT ?)", b.opts.Lanes/10)
		return err
	})
}
