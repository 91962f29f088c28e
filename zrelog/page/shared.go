package page

import (
	"context"
	"net/http"
	"sync"
	"time"
)

// Shared describes the mesh's current services and shared maps. The store contains only their
// names.
type Shared struct {
	Services []Offer     `json:"services"`
	Maps     []SharedMap `json:"maps"`
}

// Offer is one node's instance of a service, with its call statistics.
type Offer struct {
	Service string  `json:"service"`
	Node    string  `json:"node"` // ID
	Calls   int     `json:"calls"`
	Errors  int     `json:"errors"`
	Average float64 `json:"average"` // mean duration of a call, in ms
}

// SharedMap describes a replicated map.
type SharedMap struct {
	Name    string   `json:"name"`
	Keys    int      `json:"keys"`
	More    bool     `json:"more,omitempty"`    // there are more keys, which were not counted
	Changed int64    `json:"changed,omitempty"` // time of the last change in Unix ms; 0 if the map is empty
	By      string   `json:"by,omitempty"`      // ID of the node that changed it last
	Behind  []string `json:"behind,omitempty"`  // IDs of the members that have missed that change
}

// sharedInterval is how often nodes are queried, regardless of how many pages are open.
const sharedInterval = 5 * time.Second

// sharedCache caches the latest result of Options.Shared.
type sharedCache struct {
	mu     sync.Mutex // held while nodes are queried
	asked  time.Time
	answer Shared
}

// shared serves the current services and shared maps.
func (p *Page) shared(ctx context.Context, _ *http.Request) (any, error) {
	c := &p.offers
	c.mu.Lock()
	defer c.mu.Unlock()
	if now := p.opt.Now(); p.opt.Shared != nil && now.Sub(c.asked).Abs() >= sharedInterval {
		c.answer = p.opt.Shared(ctx)
		c.asked = now
	}
	return c.answer, nil
}
