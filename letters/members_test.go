package letters_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// newMember starts a secure node with a box. If path is empty, the box is new.
func newMember(t *testing.T, cfg zyre.Config, path string, peers ...*person) *person {
	t.Helper()
	if path == "" {
		path = filepath.Join(t.TempDir(), "box.db")
	}
	p := &person{t: t, path: path, id: cfg.ID}
	if p.id.IsZero() {
		p.id = check.Must(letters.NodeID(path))
	}
	cfg.ID = p.id
	cfg.Discard = true
	var nodes []*zyre.Node
	for _, peer := range peers {
		nodes = append(nodes, peer.node)
	}
	p.node = zyretest.Start(t, cfg, nodes...)
	p.mesh = check.Must(service.Attach(p.node, service.Options{}))
	p.box = check.Must(letters.Open(p.mesh, path, letters.Options{}))
	t.Cleanup(p.goes)
	return p
}

// echoes accepts letters, and answers with its own name, the sender's and the body.
func (p *person) echoes(name string) <-chan string {
	p.t.Helper()
	handled := make(chan string, 16)
	node := p.node
	err := p.box.Receive(name, func(_ context.Context, d *letters.Delivery) ([]byte, error) {
		sender, _ := node.Identity(d.From)
		if sender.Key != d.FromKey {
			return nil, service.Fail(400, "the letter has another key than its sender")
		}
		handled <- string(d.Body)
		return []byte(node.Name() + " has " + sender.Name + "'s " + string(d.Body)), nil
	})
	if err != nil {
		p.t.Fatal(err)
	}
	return handled
}

func (p *person) wantsAnswer(key, want string) {
	p.t.Helper()
	if got, err := p.box.Answer(meshtest.Context(p.t), key); err != nil || string(got) != want {
		p.t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

func (p *person) sees(group string, count int) {
	p.t.Helper()
	zyretest.Wait(p.t, func() bool { return len(p.node.PeersByGroup(group)) == count }, "%d peers in %s", count, group)
}

func TestLetterWithoutARuleIsRefusedPermanently(t *testing.T) {
	t.Parallel()
	r := meshtest.NewRoster(t, "gw serve print\nowner call print", "gw", "s1")
	gw := newMember(t, r.Config("gw"), "")
	handled := gw.echoes("print")
	unchecked := newMember(t, r.Unchecked("s1"), "", gw)
	s1 := newMember(t, r.Config("s1"), "", gw)
	ctx := meshtest.Context(t)
	letter := letters.Letter{Service: "print", Body: []byte("page")}
	_, answered := unchecked.box.Answer(ctx, unchecked.posts(letter))
	_, posted := s1.box.Post(ctx, letter)
	_, added := s1.box.Answer(ctx, check.Must(letters.Add(ctx, s1.path, letter)))
	for _, err := range []error{answered, posted, added} {
		if !errors.Is(err, roster.ErrDenied) || !strings.Contains(err.Error(), `s1 may not call "print"`) {
			t.Errorf("got %v, want a refusal", err)
		}
	}
	err := s1.box.Receive("print", func(context.Context, *letters.Delivery) ([]byte, error) { return nil, nil })
	if !errors.Is(err, roster.ErrDenied) || len(handled) > 0 {
		t.Errorf("Receive returned %v, and %d letters were handled", err, len(handled))
	}
}

func TestLetterWaitsForAnInboxThatMayServe(t *testing.T) {
	t.Parallel()
	r := meshtest.NewRoster(t, "* call *\ngw serve print", "gw", "s1")
	owner := newMember(t, r.Config("owner"), "")
	poser := newMember(t, r.Unchecked("s1"), "", owner)
	posed := poser.echoes("print")
	owner.sees("@print", 1)
	direct := owner.posts(letters.Letter{To: poser.id, Service: "print", Body: []byte("note")})
	key := owner.posts(letters.Letter{Service: "print", Body: []byte("page")})
	newMember(t, r.Config("gw"), "", owner).echoes("print")
	owner.wantsAnswer(key, "gw has owner's page")
	if len(posed) > 0 {
		t.Errorf("the poser got %q", <-posed)
	}
	r.SetRules("* * *")
	owner.wantsAnswer(direct, "s1 has 's note")
}

func TestLetterForAMemberGoesOnlyToItsKey(t *testing.T) {
	t.Parallel()
	r := meshtest.NewRoster(t, "", "gw", "s1")
	owner := newMember(t, r.Config("owner"), "")
	gw := newMember(t, r.Config("gw"), "", owner)
	gw.echoes("inbox")
	zyretest.Wait(t, func() bool {
		id, _, err := letters.Find(owner.path, "gw")
		return err == nil && id == gw.id
	}, "the name in the box")
	gw.goes()
	byID := owner.posts(letters.Letter{To: gw.id, Body: []byte("first")})
	byName := owner.posts(letters.Letter{Member: "gw", Body: []byte("second")})
	if _, err := owner.box.Post(t.Context(), letters.Letter{Member: "nobody"}); err == nil {
		t.Error("a letter for an unknown member was taken")
	}
	owner.goes()

	claim := r.Unchecked("s1")
	claim.ID = gw.id
	claim.Name = "gw"
	thief := newMember(t, claim, "")
	stolen := thief.echoes("inbox")
	owner = newMember(t, r.Config("owner"), owner.path, thief)
	owner.wantsAnswer(owner.posts(letters.Letter{Member: "s1", Body: []byte("own")}), "gw has 's own")
	thief.goes()
	zyretest.Wait(t, func() bool { return len(owner.node.Peers()) == 0 }, "the exit of the thief")
	if len(stolen) != 1 {
		t.Errorf("the thief got %d letters, want only its own", len(stolen))
	}

	renamed := r.Config("gw")
	renamed.Name = "kitchen"
	newMember(t, renamed, gw.path, owner).echoes("inbox")
	owner.wantsAnswer(byID, "kitchen has owner's first")
	owner.wantsAnswer(byName, "kitchen has owner's second")
}

func TestMemberCannotUseUpTheKeysOfAnother(t *testing.T) {
	t.Parallel()
	r := meshtest.NewRoster(t, "", "gw", "s1")
	owner := newMember(t, r.Config("owner"), "")
	key := owner.posts(letters.Letter{Member: "gw", Body: []byte("true")})
	owner.goes()
	gw := newMember(t, r.Config("gw"), "")
	gw.echoes("inbox")
	claim := r.Unchecked("s1")
	claim.ID = owner.id
	forger := newMember(t, claim, "", gw)
	for _, forged := range []string{key, key + "000"} {
		answer, err := forger.mesh.Call(meshtest.Context(t), "inbox", []byte("false"), service.Key(forged))
		if err != nil || string(answer) != "gw has s1's false" {
			t.Errorf("got %q, %v", answer, err)
		}
	}
	forger.goes()
	zyretest.Wait(t, func() bool { return len(gw.node.Peers()) == 0 }, "the exit of the forger")
	newMember(t, r.Config("owner"), owner.path, gw).wantsAnswer(key, "gw has owner's true")
}

func TestReceiptFromBeforeTheRosterCounts(t *testing.T) {
	t.Parallel()
	ann := newMember(t, zyre.Config{Name: "ann"}, "")
	key := ann.posts(letters.Letter{Service: "print", Body: []byte("page")})
	ann.goes()
	backup := filepath.Join(t.TempDir(), "backup.db")
	if err := os.WriteFile(backup, check.Must(os.ReadFile(ann.path)), 0o600); err != nil {
		t.Fatal(err)
	}
	bob := newMember(t, zyre.Config{Name: "bob"}, "")
	bob.echoes("print")
	ann = newMember(t, zyre.Config{Name: "ann"}, ann.path, bob)
	ann.wantsAnswer(key, "bob has 's page")
	ann.goes()
	bob.goes()

	r := meshtest.NewRoster(t, "", "gw")
	bob = newMember(t, r.Config("gw"), bob.path)
	bob.echoes("print")
	newMember(t, r.Config("owner"), backup, bob).wantsAnswer(key, "bob has 's page")
}
