// Package rollout tells a publisher what has become of its files at each receiver.
//
// A [Receiver] runs the user's command for the files that arrive, and answers questions about
// them. A [Tracker] asks these questions for a publisher, and decides when everybody has answered.
// docs/protocols/rollout.md has the messages.
package rollout

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/servicerules"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// Header announces the part that a node has in roll-outs.
const Header = "X-RESULTS"

// The values of Header.
const (
	Stores       = "stores"   // a receiver without a command
	Runs         = "runs"     // a receiver with a command
	AsksAll      = "all"      // a publisher that may ask every receiver
	AsksCommands = "commands" // a publisher that asks the receivers with a command
)

const (
	// maxAsked is how many files one question names.
	maxAsked = 256
	// maxRun bounds the word that identifies a run of a publisher, in bytes.
	maxRun = 64
	// maxReason bounds the reason of a result, in bytes.
	maxReason = 1200
)

// A state says what has become of one version of a file at one receiver.
type state string

const (
	absent   state = "absent"   // it has not arrived
	declined state = "declined" // the receiver takes no such file from this publisher
	refused  state = "refused"  // it could not be stored, which may still change
	waiting  state = "waiting"  // its command runs, or waits for its turn
	failed   state = "failed"   // its command has failed
	done     state = "ok"       // it is stored, and a command has succeeded if there is one
)

// isFinal reports whether a publisher stops asking about the file.
func (s state) isFinal() bool { return s == done || s == failed }

// isAnswer reports whether a question need not stay open for the file.
func (s state) isAnswer() bool { return s != absent && s != waiting }

// question is the request to the service servicerules.Results.
type question struct {
	Run   string      `json:"run"`
	Files []askedFile `json:"files"`
}

type askedFile struct {
	Group  string `json:"group,omitempty"`
	Name   string `json:"name"`
	SHA256 string `json:"sha256"`
}

// result is the state of one file of a question. Each piece of the answer is a list of them.
type result struct {
	Index  int    `json:"index"`
	State  state  `json:"state"`
	Exit   int    `json:"exit,omitempty"`
	Reason string `json:"reason,omitempty"`
	// Earlier means that the command had succeeded before this run of the publisher.
	Earlier bool `json:"earlier,omitempty"`
}

// asker asks questions for one run of a publisher.
type asker struct {
	mesh *service.Mesh
	run  string
}

func newAsker(m *service.Mesh) asker { return asker{mesh: m, run: rand.Text()} }

// ask asks a peer about at most maxAsked files, and passes each result to see. It returns when no
// file is absent or waiting anymore, or when the receiver ends.
func (a asker) ask(ctx context.Context, p *zyre.Peer, files []hooks.File, see func(hooks.File, result)) error {
	q := question{Run: a.run}
	for _, f := range files {
		q.Files = append(q.Files, askedFile(f))
	}
	body, err := json.Marshal(q)
	if err != nil {
		return err
	}
	for piece, err := range a.mesh.Stream(ctx, servicerules.Results, body, a.only(p)...) {
		if err != nil {
			return err
		}
		if len(piece) == 0 {
			continue
		}
		var results []result
		if err := json.Unmarshal(piece, &results); err != nil {
			return fmt.Errorf("its answer is unreadable: %w", err)
		}
		for _, r := range results {
			if r.Index < 0 || r.Index >= len(files) {
				return fmt.Errorf("its answer is about file %d of %d", r.Index, len(files))
			}
			see(files[r.Index], r.checked())
		}
	}
	return nil
}

// only returns the options of a call that no other peer and no other key can answer.
func (a asker) only(p *zyre.Peer) []service.CallOption {
	toKey := service.ToKey(console.KeyOf(a.mesh.Node(), p.Headers))
	return []service.CallOption{service.To(p.ID), toKey, service.NoWait()}
}

// checked returns a result with a known state and a bounded reason.
func (r result) checked() result {
	switch r.State {
	case absent, declined, refused, waiting, failed, done:
	default:
		r.State = refused
	}
	r.Reason = r.Reason[:min(len(r.Reason), maxReason)]
	return r
}
