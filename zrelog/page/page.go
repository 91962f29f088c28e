package page

import (
	"cmp"
	"context"
	"embed"
	"io/fs"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/zyremesh/go-zyre/internal/transport/connlimit"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

//go:embed dist
var dist embed.FS

// Options is the configuration of a Page.
type Options struct {
	// Store has the log. The Page does not close it.
	Store store.Store
	// Name is the title of the page, and Version that of the program.
	Name, Version string
	// Hosts are additional host names under which the page may be opened without a token,
	// such as that of a proxy.
	Hosts []string
	// Token must be in each request. If empty, anybody may read the log, so the server
	// should only listen on loopback.
	Token string
	// Shared asks nodes what they offer to each other. If nil, the page knows the names
	// and members of services and shared maps, and no more of them.
	Shared func(context.Context) Shared
	// Dropped returns the number of records that arrived too fast to be stored. It may be
	// nil.
	Dropped func() int64
	// Waiting returns since when records have waited for the store, or the zero time if none
	// wait. It may be nil.
	Waiting func() time.Time
	// Log receives queries that the store could not answer. If nil, it is slog.Default.
	Log *slog.Logger
	// Now is the clock of the collector. If nil, it is time.Now.
	Now func() time.Time
}

// Page is an http.Handler for the live page. No request changes anything. It is safe for
// concurrent use.
type Page struct {
	opt     Options
	handler http.Handler
	feed    *feed
	history *history
	metrics *meshMetrics
	offers  sharedCache
	end     func()
}

// New returns a Page. Close ends its goroutines.
func New(opt Options) *Page {
	opt.Log = cmp.Or(opt.Log, slog.Default())
	if opt.Now == nil {
		opt.Now = time.Now
	}
	p := &Page{opt: opt, history: &history{opt: opt}}
	p.feed, p.metrics = newFeed(opt, p.history), newMeshMetrics(p.history)
	registry := prometheus.NewRegistry()
	registry.MustRegister(p.metrics)
	files, err := fs.Sub(dist, "dist")
	if err != nil {
		opt.Log.Error("page without files", "error", err) // impossible: dist is embedded
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /api/v1/about", p.about)
	mux.HandleFunc("GET /api/v1/mesh", p.mesh)
	mux.HandleFunc("GET /api/v1/entries", p.entries)
	mux.HandleFunc("GET /api/v1/series", p.series)
	mux.HandleFunc("GET /api/v1/happenings", p.happenings)
	mux.HandleFunc("GET /api/v1/health", p.health)
	mux.HandleFunc("GET /api/v1/views", p.views)
	mux.HandleFunc("GET /api/v1/figures", p.figures)
	mux.HandleFunc("GET /api/v1/shared", p.shared)
	mux.HandleFunc("GET /api/v1/live", p.feed.serve)
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	mux.Handle("GET /", http.FileServerFS(files))
	p.handler = (&guard{opt.Token, opt.Hosts, connlimit.Admit(mux)}).handler()
	p.end = sync.OnceFunc(p.feed.stop)
	return p
}

// ServeHTTP answers one request.
func (p *Page) ServeHTTP(w http.ResponseWriter, r *http.Request) { p.handler.ServeHTTP(w, r) }

// Close ends the live streams. The page still answers other requests.
func (p *Page) Close() { p.end() }
