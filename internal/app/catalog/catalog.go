package catalog

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/farm"
	"github.com/zyremesh/go-zyre/internal/clock/peerwait"
	"github.com/zyremesh/go-zyre/internal/names/naming"
	"github.com/zyremesh/go-zyre/service"
)

// Offered is a service of one node, as --json prints it.
type Offered struct {
	Type     string            `json:"type"`
	Service  string            `json:"service"`
	Peer     string            `json:"peer"`
	Name     string            `json:"name"`
	Version  string            `json:"version,omitempty"`
	Metadata map[string]string `json:"metadata,omitempty"`
	Calls    *int              `json:"calls,omitempty"` // nil: the node has not answered
	Errors   int               `json:"errors,omitempty"`
	Average  time.Duration     `json:"average_ns,omitempty"`
	Label    string            `json:"-"` // the node's name and short ID
}

// stats is the part of an answer of $stats that is shown.
type stats struct {
	Version   string            `json:"version"`
	Metadata  map[string]string `json:"metadata"`
	Endpoints []struct {
		Subject    string        `json:"subject"`
		Requests   int           `json:"num_requests"`
		Errors     int           `json:"num_errors"`
		Processing time.Duration `json:"processing_time"`
	} `json:"endpoints"`
}

// tellTime is how long a node may take to answer a question about a service, besides
// tellTrips round trips.
const (
	tellTime  = time.Second
	tellTrips = 4
)

// Collect asks every node about each service that it offers and may serve. It leaves out
// those that only bridges or chats call.
func Collect(ctx context.Context, m *service.Mesh) []Offered {
	ctx, cancel := context.WithTimeout(ctx, tellTime+tellTrips*peerwait.LongestTrip(m.Node()))
	defer cancel()
	var all []Offered
	var mu sync.Mutex
	var wait sync.WaitGroup
	for _, group := range m.Node().PeerGroups() {
		name, ok := strings.CutPrefix(group, naming.ServiceGroup)
		ofBridges := strings.HasPrefix(group, naming.BridgeGroup) || group == naming.BusyBridges
		ofChats := strings.HasPrefix(group, naming.ChatGroup)
		if !ok || ofBridges || ofChats {
			continue
		}
		wait.Go(func() {
			for a, err := range m.CallAll(ctx, name+".$stats", nil) {
				if a.Peer.IsZero() {
					continue // No instance is left that may serve.
				}
				o := Offered{Type: "SERVICE", Service: name, Peer: a.Peer.String(), Name: a.Name, Label: console.NameWithID(a.Name, a.Peer)}
				var s stats
				if err == nil && json.Unmarshal(a.Body, &s) == nil {
					o.add(s)
				}
				mu.Lock()
				all = append(all, o)
				mu.Unlock()
			}
		})
	}
	wait.Wait()
	slices.SortFunc(all, func(a, b Offered) int {
		return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Peer, b.Peer))
	})
	return all
}

func (o *Offered) add(s stats) {
	calls, busy := 0, time.Duration(0)
	for _, e := range s.Endpoints {
		if farm.IsForTrees(e.Subject) {
			continue
		}
		calls += e.Requests
		o.Errors += e.Errors
		busy += e.Processing
	}
	o.Version, o.Metadata, o.Calls, o.Average = s.Version, s.Metadata, &calls, busy/time.Duration(max(1, calls))
}

// Figures returns the counts of a service in the order of the table's columns.
func (o *Offered) Figures() (calls, failed, average string) {
	if o.Calls == nil {
		return "-", "-", "-"
	}
	average = "-"
	if *o.Calls > 0 {
		average = console.FormatDuration(o.Average)
	}
	return fmt.Sprint(*o.Calls), fmt.Sprint(o.Errors), average
}
