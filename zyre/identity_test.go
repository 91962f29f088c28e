package zyre

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/curve"
)

func TestAKeyringAuthenticatesNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		bob, carol := newCert(t), newCert(t)
		keyring := filepath.Join(t.TempDir(), "friends")
		list := curve.Listed{Key: bob.PublicKey(), Name: "bob"}.String() + "\n" + curve.Listed{Key: carol.PublicKey(), Name: "carol"}.String()
		send(t, os.WriteFile(keyring, []byte(list), 0o600))
		ann := l.start(t, Config{Name: "ann", Security: &Security{Allow: keyring}})
		poser := l.start(t, Config{Name: "Bob", Security: &Security{Cert: carol, Allow: AllowAny}})
		awaitConnected(t, ann, poser)
		send(t, poser.Whisper(t.Context(), ann.ID(), []byte("reboot")))
		send(t, poser.Close(t.Context()))
		synctest.Wait()
		if ev := awaitEvent(t, ann, Whisper, poser); ev.Name != "carol" {
			t.Errorf("the whisper is from %q", ev.Name)
		}
		if who, ok := ann.Identity(poser.ID()); !ok || who.Name != "carol" || who.Key != carol.PublicKey() {
			t.Errorf("the sender, which has left, is %+v, %v", who, ok)
		}
		if who, ok := ann.Identity(ID{1}); ok {
			t.Errorf("an unknown ID is %+v", who)
		}
		if owners, reserved := ann.Owners("BOB\u200b"); !reserved || len(owners) != 1 || owners[0].Key != bob.PublicKey() {
			t.Errorf("bob's name belongs to %+v, %v", owners, reserved)
		}
		if owners, reserved := ann.Owners("dave"); reserved || owners != nil {
			t.Errorf("a free name belongs to %+v, %v", owners, reserved)
		}
	})
}

func TestIdentityContainsOnlyAuthenticatedData(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		a := l.start(t, Config{Name: "a", Security: &Security{Allow: AllowAny}})
		b := l.start(t, Config{Name: "b", Security: &Security{Allow: AllowAny}})
		awaitConnected(t, a, b)
		if who, ok := a.Identity(b.ID()); !ok || who.Name != "" || who.Key != b.Curve().Cert.PublicKey() {
			t.Errorf("a secure peer without a listed name is %+v, %v", who, ok)
		}
		open := l.start(t, Config{})
		if who, ok := open.Identity(open.ID()); ok {
			t.Errorf("a node without security is %+v", who)
		}
	})
}
