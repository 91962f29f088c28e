package zyre_test

import (
	"context"
	"iter"
	"log/slog"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// Programs outside this repository are compiled against these declarations. Others may be
// added, but these keep their names and types.
var (
	_ func(context.Context, zyre.Config) (*zyre.Node, error) = zyre.Start

	_ interface {
		ID() zyre.ID
		Name() string
		Endpoints() []string
		Join(group string) error
		Leave(group string) error
		Whisper(ctx context.Context, peer zyre.ID, frames ...[]byte) error
		Shout(ctx context.Context, group string, frames ...[]byte) error
		Connect(endpoint string) error
		Peers() []zyre.Peer
		Peer(id zyre.ID) (zyre.Peer, bool)
		PeersByGroup(group string) []zyre.Peer
		Groups() []string
		PeerGroups() []string
		Stats() zyre.Stats
		Recv(context.Context) (zyre.Event, error)
		RecvBatch(context.Context, []zyre.Event) (int, error)
		Events(context.Context) iter.Seq2[zyre.Event, error]
		Close(context.Context) error
	} = (*zyre.Node)(nil)

	_ zre.ID = zyre.ID([16]byte{})
)

// has checks that a struct has fields of these names and types.
func has(t *testing.T, of reflect.Type, fields map[string]any) {
	t.Helper()
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		f, ok := of.FieldByName(name)
		if want := reflect.TypeOf(fields[name]); !ok || f.Type != want {
			t.Errorf("%s.%s is %v, want %v", of, name, f.Type, want)
		}
	}
}

func TestStructsKeepTheirFields(t *testing.T) {
	has(t, reflect.TypeFor[zyre.Config](), map[string]any{
		"Name": "", "ID": zyre.ID{}, "Headers": map[string]string{}, "Groups": []string{}, "Cluster": "",
		"Interface": "", "BeaconPort": 0, "Interval": time.Second, "Evasive": time.Second,
		"Expired": time.Second, "SlowPeer": time.Second, "Listen": "", "Advertise": []string{},
		"Peers": []string{}, "Limits": zyre.Limits{}, "Logger": &slog.Logger{}, "Seed": uint64(0),
	})
	has(t, reflect.TypeFor[zyre.Event](), map[string]any{
		"Kind": zyre.Enter, "Peer": zyre.ID{}, "Name": "", "Group": "", "Frames": [][]byte{},
		"Headers": map[string]string{}, "Endpoint": "", "Reason": "", "Lost": 0,
	})
	has(t, reflect.TypeFor[zyre.Peer](), map[string]any{
		"ID": zyre.ID{}, "Name": "", "Endpoint": "", "Headers": map[string]string{}, "Groups": []string{},
		"State": zyre.Ready, "RTT": time.Second, "LastSeen": time.Time{}, "Queued": 0,
	})
}

func TestKindsAndStatesMatchCZyre(t *testing.T) {
	for kind, want := range map[zyre.EventKind]string{
		zyre.Enter: "ENTER", zyre.Evasive: "EVASIVE", zyre.Silent: "SILENT", zyre.Exit: "EXIT",
		zyre.Join: "JOIN", zyre.Leave: "LEAVE", zyre.Whisper: "WHISPER", zyre.Shout: "SHOUT",
		zyre.Leader: "LEADER", zyre.Stop: "STOP",
	} {
		if kind.String() != want {
			t.Errorf("%q, want %q", kind, want)
		}
	}
	// States have the names of the events.
	for state, want := range map[zyre.PeerState]string{
		(zyre.Peer{}).State: "READY", zyre.Ready: "READY", zyre.Evasive: "EVASIVE", zyre.Silent: "SILENT",
	} {
		if state.String() != want {
			t.Errorf("%q, want %q", state, want)
		}
	}
}

func TestExitReasonsAreStable(t *testing.T) {
	got := []string{
		zyre.ReasonGoodbye, zyre.ReasonExpired, zyre.ReasonRefused, zyre.ReasonSequence,
		zyre.ReasonOverflow, zyre.ReasonReplaced, zyre.ReasonProtocol, zyre.ReasonClosed, zyre.ReasonRevoked,
	}
	want := []string{"goodbye", "expired", "refused", "sequence", "overflow", "replaced", "protocol", "closed", "revoked"}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestIDsHaveTheFormsOfUUIDs(t *testing.T) {
	const text = "000102030405060708090A0B0C0D0E0F"
	for _, form := range []string{
		text, strings.ToLower(text), "00010203-0405-0607-0809-0a0b0c0d0e0f", "{00010203-0405-0607-0809-0a0b0c0d0e0f}",
	} {
		if id, err := zyre.ParseID(form); err != nil || id.String() != text {
			t.Errorf("%s is %s, %v", form, id, err)
		}
	}
}
