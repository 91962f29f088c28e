package letters_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// person is a node with a box, which can leave and return.
type person struct {
	t    *testing.T
	path string
	id   zyre.ID
	node *zyre.Node
	mesh *service.Mesh
	box  *letters.Box
}

func newPerson(t *testing.T, name string, peers ...*zyre.Node) *person {
	t.Helper()
	p := &person{t: t, path: filepath.Join(t.TempDir(), name+".db")}
	var err error
	if p.id, err = letters.NodeID(p.path); err != nil {
		t.Fatal(err)
	}
	p.comes(peers...)
	t.Cleanup(func() { p.goes() })
	return p
}

func (p *person) comes(peers ...*zyre.Node) {
	p.t.Helper()
	p.node = zyretest.Start(p.t, zyre.Config{ID: p.id, Name: strings.TrimSuffix(filepath.Base(p.path), ".db")}, peers...)
	var err error
	if p.mesh, err = service.Attach(p.node, service.Options{}); err != nil {
		p.t.Fatal(err)
	}
	if p.box, err = letters.Open(p.mesh, p.path, letters.Options{}); err != nil {
		p.t.Fatal(err)
	}
}

func (p *person) goes() {
	ctx := context.Background()
	if err := errors.Join(p.box.Close(ctx), p.mesh.Close(ctx), p.node.Close(ctx)); err != nil {
		p.t.Error(err)
	}
}

func (p *person) posts(l letters.Letter) string {
	p.t.Helper()
	key, err := p.box.Post(meshtest.Context(p.t), l)
	if err != nil {
		p.t.Fatal(err)
	}
	return key
}

// mail collects the letters that arrive.
type mail struct {
	mu  sync.Mutex
	all []string
}

func (m *mail) take(_ context.Context, d *letters.Delivery) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.all = append(m.all, string(d.Body))
	return []byte("got " + string(d.Body)), nil
}

func (m *mail) list() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.all)
}

func TestALetterWaits(t *testing.T) {
	t.Parallel()
	ann, bob := newPerson(t, "ann"), newPerson(t, "bob")
	var want []string
	for i := range 20 {
		want = append(want, fmt.Sprint("letter ", i))
		ann.posts(letters.Letter{To: bob.id, Body: []byte(want[i])})
	}
	ann.goes()
	ann.comes()
	key := ann.posts(letters.Letter{To: bob.id, Body: []byte("last")})
	bob.goes()
	bob.comes(ann.node)
	var got mail
	if err := bob.box.Receive("inbox", got.take); err != nil {
		t.Fatal(err)
	}
	answer, err := ann.box.Answer(meshtest.Context(t), key)
	if string(answer) != "got last" || err != nil {
		t.Errorf("%q, %v", answer, err)
	}
	if want = append(want, "last"); !slices.Equal(got.list(), want) {
		t.Errorf("arrived: %q", got.list())
	}
	for s, err := range ann.box.Letters(meshtest.Context(t)) {
		if err != nil || s.State != letters.Done {
			t.Errorf("%+v, %v", s, err)
		}
	}
}

// TestConcurrentPosts posts to one receiver from several goroutines. The receiver must get every
// letter, and those of each goroutine in order.
func TestConcurrentPosts(t *testing.T) {
	t.Parallel()
	ann := newPerson(t, "ann")
	bob := newPerson(t, "bob", ann.node)
	var got mail
	if err := bob.box.Receive("inbox", got.take); err != nil {
		t.Fatal(err)
	}
	each := long.Pick(10, 40)
	var posting sync.WaitGroup
	for g := range 16 {
		posting.Go(func() {
			for n := range each {
				if _, err := ann.box.Post(meshtest.Context(t), letters.Letter{To: bob.id, Body: fmt.Appendf(nil, "%d %d", g, n)}); err != nil {
					t.Error(err)
				}
			}
		})
	}
	posting.Wait()
	if _, err := ann.box.Answer(meshtest.Context(t), ann.posts(letters.Letter{To: bob.id, Body: fmt.Append(nil, "0 ", each)})); err != nil {
		t.Fatal(err)
	}
	next := map[int]int{}
	for _, text := range got.list() {
		var g, n int
		if _, err := fmt.Sscan(text, &g, &n); err != nil || n != next[g] {
			t.Errorf("%q arrives, and letter %d of that goroutine is next: %v", text, next[g], err)
		}
		next[g] = n + 1
	}
	if all := len(got.list()); all != 16*each+1 {
		t.Errorf("%d letters have arrived", all)
	}
}

// TestABackupIsRestored posts letters from an old copy of the box. The receiver must not
// mistake them for letters that were posted after the copy was made.
func TestABackupIsRestored(t *testing.T) {
	t.Parallel()
	ann := newPerson(t, "ann")
	bob := newPerson(t, "bob", ann.node)
	var got mail
	if err := bob.box.Receive("inbox", got.take); err != nil {
		t.Fatal(err)
	}
	sends := func(text string) {
		t.Helper()
		if answer, err := ann.box.Answer(meshtest.Context(t), ann.posts(letters.Letter{To: bob.id, Body: []byte(text)})); err != nil || string(answer) != "got "+text {
			t.Errorf("%s: %q, %v", text, answer, err)
		}
	}
	sends("first")
	ann.goes()
	backup, err := os.ReadFile(ann.path)
	if err != nil {
		t.Fatal(err)
	}
	ann.comes(bob.node)
	sends("second")
	ann.goes()
	if err := os.WriteFile(ann.path, backup, 0o600); err != nil {
		t.Fatal(err)
	}
	ann.comes(bob.node)
	sends("third")
	if want := []string{"first", "second", "third"}; !slices.Equal(got.list(), want) {
		t.Errorf("arrived: %q", got.list())
	}
}

// A slow handler finishes although the sender has left, and the letter is not handled again
// when the sender returns.
func TestAHandlerOutlivesTheSender(t *testing.T) {
	t.Parallel()
	ann := newPerson(t, "ann")
	bob := newPerson(t, "bob", ann.node)
	began, finish := make(chan struct{}, 9), make(chan struct{})
	err := bob.box.Receive("inbox", func(ctx context.Context, _ *letters.Delivery) ([]byte, error) {
		began <- struct{}{}
		select {
		case <-finish:
			return []byte("done"), nil
		case <-ctx.Done():
			t.Error("the handler is canceled")
			return nil, ctx.Err()
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	key := ann.posts(letters.Letter{To: bob.id})
	<-began
	ann.goes()
	zyretest.Wait(t, func() bool { return len(bob.node.Peers()) == 0 }, "ann is still there")
	ann.comes(bob.node)
	close(finish)
	if answer, err := ann.box.Answer(meshtest.Context(t), key); err != nil || string(answer) != "done" {
		t.Errorf("answer %q, %v", answer, err)
	}
	if len(began) > 0 {
		t.Error("the letter is handled twice")
	}
}

func TestRefusedCanceledExpired(t *testing.T) {
	t.Parallel()
	ann := newPerson(t, "ann")
	bob := newPerson(t, "bob", ann.node)
	err := bob.box.Receive("inbox", func(_ context.Context, d *letters.Delivery) ([]byte, error) {
		return nil, service.Fail(404, "nobody here called "+string(d.Body))
	})
	if err != nil {
		t.Fatal(err)
	}
	var failure *service.Failure
	if _, err := ann.box.Answer(meshtest.Context(t), ann.posts(letters.Letter{To: bob.id, Body: []byte("Eve")})); !errors.As(err, &failure) || failure.Code != 404 || failure.Text != "nobody here called Eve" {
		t.Errorf("refused: %v", err)
	}
	key := ann.posts(letters.Letter{To: zyre.ID{1}, Body: []byte("x")})
	if err := ann.box.Cancel(meshtest.Context(t), key); err != nil {
		t.Error(err)
	}
	if err := ann.box.Cancel(meshtest.Context(t), key); !errors.Is(err, letters.ErrSettled) {
		t.Errorf("canceled twice: %v", err)
	}
	if _, err := ann.box.Answer(meshtest.Context(t), key); !errors.Is(err, letters.ErrCanceled) {
		t.Errorf("canceled: %v", err)
	}
	key = ann.posts(letters.Letter{To: zyre.ID{1}, Expires: time.Now().Add(50 * time.Millisecond)})
	if _, err := ann.box.Answer(meshtest.Context(t), key); !errors.Is(err, letters.ErrExpired) {
		t.Errorf("expired: %v", err)
	}
	if _, err := ann.box.Answer(meshtest.Context(t), "none"); !errors.Is(err, letters.ErrUnknown) {
		t.Errorf("an unknown key: %v", err)
	}
}

func TestEffectAndReceiptAreAtomic(t *testing.T) {
	t.Parallel()
	ann := newPerson(t, "ann")
	bob := newPerson(t, "bob", ann.node)
	tries := 0
	err := bob.box.Receive("pay", func(ctx context.Context, d *letters.Delivery) ([]byte, error) {
		tx, err := d.Begin(ctx)
		if err != nil {
			return nil, err
		}
		_, err = tx.ExecContext(ctx, "CREATE TABLE IF NOT EXISTS paid(n); INSERT INTO paid VALUES (?)", string(d.Body))
		if tries++; tries == 1 {
			return nil, errors.New("power fails")
		}
		return nil, err
	})
	if err != nil {
		t.Fatal(err)
	}
	for range 3 {
		if _, err := ann.box.Answer(meshtest.Context(t), ann.posts(letters.Letter{Service: "pay", Body: []byte("10")})); err != nil {
			t.Fatal(err)
		}
	}
	bob.goes()
	db, err := sql.Open("sqlite", bob.path)
	if err != nil {
		t.Fatal(err)
	}
	n, lanes := 0, 0
	err = errors.Join(db.QueryRow("SELECT count(*) FROM paid").Scan(&n), db.QueryRow("SELECT count(*) FROM lanes").Scan(&lanes), db.Close())
	if err != nil || n != 3 || tries != 4 || lanes != 1 {
		t.Errorf("3 letters were paid %d times in %d tries, and %d lanes are remembered: %v", n, tries, lanes, err)
	}
	bob.comes()
}

func TestBoxInUse(t *testing.T) {
	t.Parallel()
	ann := newPerson(t, "ann")
	bob := newPerson(t, "bob", ann.node)
	if _, err := letters.Open(bob.mesh, ann.path, letters.Options{}); !errors.Is(err, letters.ErrInUse) {
		t.Errorf("a box in use: %v", err)
	}
	var got mail
	if err := bob.box.Receive("inbox", got.take); err != nil {
		t.Fatal(err)
	}
	zyretest.Wait(t, func() bool {
		id, ok, err := letters.Find(ann.path, "bob")
		return ok && err == nil && id == bob.id
	}, "bob's name is not known")
	if _, err := letters.Add(meshtest.Context(t), ann.path, letters.Letter{To: bob.id, Body: []byte("from outside")}); err != nil {
		t.Fatal(err)
	}
	zyretest.Wait(t, func() bool { return slices.Equal(got.list(), []string{"from outside"}) }, "a letter of another program is not sent")
}

func TestBadFiles(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "x.db")
	if err := os.WriteFile(path, []byte(strings.Repeat("no database ", 500)), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := letters.NodeID(path); err == nil || !strings.Contains(err.Error(), "not a letter box: choose another file") {
		t.Errorf("a text file: %v", err)
	}
	other := filepath.Join(t.TempDir(), "other.db")
	db, err := sql.Open("sqlite", other)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := db.Exec("CREATE TABLE x(y)"); err != nil {
		t.Fatal(err)
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := letters.NodeID(other); err == nil || !strings.Contains(err.Error(), "another program") {
		t.Errorf("another database: %v", err)
	}
}
