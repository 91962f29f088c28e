package rollout

import (
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

func peerWith(name string, id zyre.ID, key curve.Key) *engine.Peer {
	return &engine.Peer{Name: name, Claim: name, ID: id, Key: key}
}

func TestARemovedNameDoesNotFreezeTheOthers(t *testing.T) {
	known, words := resolver{}, []string{"door", "lamp"}
	_, err := known.resolve(access.OfKeyring([]curve.Listed{{Key: curve.Key{1}, Name: "door"}, {Key: curve.Key{2}, Name: "lamp"}}), words, "")
	check.NoError(t, err)
	got, err := known.resolve(access.OfKeyring([]curve.Listed{{Key: curve.Key{3}, Name: "lamp"}}), words, "")
	check.NoError(t, err)
	if want := []engine.Device{deviceByKey("lamp", curve.Key{3}), deviceByKey("door", curve.Key{1})}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// selects reports whether a device has the key, the ID or the claim of p as a selector.
func selects(d engine.Device, p *engine.Peer) bool {
	return slices.ContainsFunc(d.Selectors, func(s engine.Selector) bool {
		return s == engine.Selector{Key: p.Key} || s == engine.Selector{ID: p.ID} || s == engine.Selector{Claim: p.Claim}
	})
}

func TestKeyringNameMatchesItsKeys(t *testing.T) {
	policy := access.OfKeyring([]curve.Listed{{Key: curve.Key{1}, Name: "lamp"}, {Key: curve.Key{2}, Name: "lamp"}, {Key: curve.Key{3}}})
	devices, err := resolver{}.resolve(policy, []string{"lamp", "lamp"}, "")
	if err != nil || len(devices) != 1 {
		t.Fatalf("got %v, %v", devices, err)
	}
	for key, want := range map[curve.Key]bool{{1}: true, {2}: true, {3}: false} {
		for _, claim := range []string{"lamp", "kitchen"} {
			if selects(devices[0], peerWith(claim, zyre.ID{}, key)) != want {
				t.Errorf("key %d with the name %s: want %v", key[0], claim, want)
			}
		}
	}
	if _, err := make(resolver).resolve(policy, []string{"door"}, ""); err == nil {
		t.Error("a name without a key is accepted")
	}
}

func TestAClaimIsANameOrAWholeID(t *testing.T) {
	p := peerWith("other", zyre.ID{0x10, 0x04}, curve.Key{})
	for name, want := range map[string]bool{"other": true, p.ID.String(): true, "1004": false, (zyre.ID{1}).String(): false} {
		if selects(deviceByClaim(name), p) != want {
			t.Errorf("%s: want %v", name, want)
		}
	}
	if selects(deviceByClaim("lamp"), peerWith("other", zyre.ID{}, curve.Key{})) {
		t.Error("a name matches the zero ID")
	}
}

func TestReportFormats(t *testing.T) {
	reports := newReports([]engine.Report{
		{Type: Missing, Device: "a\nb", Reason: "c\nd"},
		{Type: Failed, Device: "lamp", Peer: &zyre.ID{0xab}, HasCommand: true, Earlier: 1, File: engine.File{Group: "red", Name: "fw"}, More: 2, Exit: 3, Reason: "no"},
	})
	text, err := json.Marshal(reports)
	check.NoError(t, err)
	const want = `[{"type":"MISSING","device":"a\nb","reason":"c\nd"},{"type":"FAILED","device":"lamp","peer":"AB000000000000000000000000000000",` +
		`"command":true,"earlier":1,"group":"red","file":"fw","more":2,"exit":3,"reason":"no"}]`
	if string(text) != want {
		t.Errorf("got %s", text)
	}
	if got := reports[0].Label + " " + reports[0].Why(); got != `a\nb c\nd` {
		t.Errorf("got %q", got)
	}
}

func TestTheWireFormOfAQuery(t *testing.T) {
	got := queryBody("R", engine.File{Name: "a", SHA256: "01"}, engine.File{Group: "G", Name: "b", SHA256: "02"})
	if got != `{"run":"R","files":[{"name":"a","sha256":"01"},{"group":"G","name":"b","sha256":"02"}]}` {
		t.Errorf("got %s", got)
	}
}

func TestOtherReasonsGetNoAdvice(t *testing.T) {
	if got := Advice(errors.New("disk full")); got != "" {
		t.Errorf("got %q", got)
	}
}
