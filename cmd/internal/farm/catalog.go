package farm

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
)

// OfferedService describes one instance of a service. It is also the JSON output of "zyre services".
type OfferedService struct {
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

// stats is the part of a $stats response that is displayed.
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

// An instance has statsTimeout plus statsRoundTrips round trips to answer $stats.
const (
	statsTimeout    = time.Second
	statsRoundTrips = 4
)

// CollectServices asks every instance for its statistics, and returns them sorted by service and node. It
// omits instances that the roster does not allow, and the internal services of bridges and chats.
func CollectServices(ctx context.Context, m *service.Mesh) []OfferedService {
	ctx, cancel := context.WithTimeout(ctx, statsTimeout+statsRoundTrips*hooks.Of(m.Node()).LongestRTT())
	defer cancel()
	var all []OfferedService
	var mu sync.Mutex
	var wait sync.WaitGroup
	for _, group := range m.Node().PeerGroups() {
		name, ok := strings.CutPrefix(group, naming.ServiceGroup)
		isForBridges := strings.HasPrefix(group, naming.BridgeGroup) || group == naming.BusyBridges
		isForChats := strings.HasPrefix(group, naming.ChatGroup)
		if !ok || isForBridges || isForChats {
			continue
		}
		wait.Go(func() {
			for a, err := range m.CallAll(ctx, name+".$stats", nil) {
				if a.Peer.IsZero() {
					continue // No permitted instance remains.
				}
				o := OfferedService{Type: "SERVICE", Service: name, Peer: a.Peer.String(), Name: a.Name, Label: console.NameWithID(a.Name, a.Peer)}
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
	order.Sort(all, func(a, b OfferedService) int {
		return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Peer, b.Peer))
	})
	return all
}

func (o *OfferedService) add(s stats) {
	var calls int
	var busy time.Duration
	for _, e := range s.Endpoints {
		if IsTreeEndpoint(e.Subject) {
			continue
		}
		calls += e.Requests
		o.Errors += e.Errors
		busy += e.Processing
	}
	o.Version = s.Version
	o.Metadata = s.Metadata
	o.Calls = &calls
	o.Average = busy / time.Duration(max(1, calls))
}

// Figures formats the statistics for a table. A dash means that a value is unknown.
func (o *OfferedService) Figures() (calls, failed, average string) {
	if o.Calls == nil {
		return "-", "-", "-"
	}
	average = "-"
	if *o.Calls > 0 {
		average = console.FormatDuration(o.Average)
	}
	return fmt.Sprint(*o.Calls), fmt.Sprint(o.Errors), average
}
