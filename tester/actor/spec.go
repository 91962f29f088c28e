package actor

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// Spec describes a node and the behavior of its application.
type Spec struct {
	Name string `json:"name"` // name of the actor and its node
	ID   string `json:"id"`   // ID of the node, as zre.ParseID reads it
	Life uint32 `json:"life"` // number of the node's run, from 1

	Mesh string `json:"mesh"` // nodes of one mesh must see each other

	Interface  string        `json:"interface,omitempty"`
	Listen     string        `json:"listen,omitempty"`
	BeaconPort int           `json:"port,omitempty"`
	Peers      []string      `json:"peers,omitempty"`
	Groups     []string      `json:"groups,omitempty"`
	Contest    []string      `json:"contest,omitempty"` // groups whose elections it enters, in addition to Groups
	Interval   time.Duration `json:"interval,omitempty"`
	Evasive    time.Duration `json:"evasive,omitempty"`
	Expired    time.Duration `json:"expired,omitempty"`

	Seed uint64 `json:"seed"` // seed of the application's random choices
	Talk Talk   `json:"talk"`
}

// Talk describes the behavior of an application. The zero value only listens, and answers
// probes.
type Talk struct {
	// Greet whispers to peers that enter or exit.
	Greet bool `json:"greet,omitempty" yaml:"greet"`
	// Answer answers half of the whispers. It answers a third of the shouts with a
	// whisper, and a third with a shout.
	Answer bool `json:"answer,omitempty" yaml:"answer"`
	// Churn, if positive, is a number of groups. Each second the application joins or
	// leaves one of them, and shouts to one.
	Churn int `json:"churn,omitempty" yaml:"churn"`
	// Every, if positive, is the time between whispers to random peers.
	Every time.Duration `json:"every,omitempty" yaml:"every"`
	// Size is the minimum message size, in bytes.
	Size int `json:"size,omitempty" yaml:"size"`
}

// The limits of a Talk.
const (
	MaxChurn = 1000
	MaxSize  = 1 << 20
	MinEvery = time.Millisecond
)

// Check returns an error if t is invalid.
func (t Talk) Check() error {
	switch {
	case t.Churn < 0 || t.Churn > MaxChurn:
		return fmt.Errorf("churn %d: expected 0 to %d groups", t.Churn, MaxChurn)
	case t.Size < 0 || t.Size > MaxSize:
		return fmt.Errorf("size %d: expected 0 to %d bytes", t.Size, MaxSize)
	case t.Every != 0 && t.Every < MinEvery:
		return fmt.Errorf("every %v: must be 0s or at least %v", t.Every, MinEvery)
	}
	return nil
}

// config returns the configuration of the node.
func (s *Spec) config() (zyre.Config, error) {
	id, err := zre.ParseID(s.ID)
	if err != nil {
		return zyre.Config{}, fmt.Errorf("actor %s: %w", s.Name, err)
	}
	return zyre.Config{
		Name: s.Name, ID: id, Groups: s.Groups, Contest: s.Contest, Interface: s.Interface, BeaconPort: s.BeaconPort,
		Interval: s.Interval, Evasive: s.Evasive, Expired: s.Expired, Listen: s.Listen, Peers: s.Peers,
		Logger: slog.New(slog.DiscardHandler), // faults are intended, and the history records their effects
	}, nil
}

// RandomID returns a node ID from rng. It is never zero.
func RandomID(rng *rand.Rand) (id zre.ID) {
	for i := range id {
		id[i] = byte(rng.Uint32())
	}
	id[0] |= 1
	return id
}
