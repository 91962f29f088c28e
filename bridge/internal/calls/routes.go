package calls

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// maxTries limits the subjects on which one call is offered.
const maxTries = 8

// route is where a call is sent.
type route struct {
	subject string
	site    string // "" if the server chooses among those that share the subject
}

func (r route) isDirect() bool { return r.site != "" }

func (r *remote) route(name string) route {
	if r.direct != "" {
		return route{r.direct, r.site}
	}
	return route{subject: r.subjects[name]}
}

// choose returns a route that has not refused the call, and whether there is one.
func (e *Engine) choose(c *Call) (route, bool) {
	remotes := slices.DeleteFunc(slices.Clone(c.service.remotes), func(r *remote) bool { return r.subjects[c.Name] == "" })
	if site := e.siteOfKey(c, remotes); site != "" {
		remotes = slices.DeleteFunc(remotes, func(r *remote) bool { return r.route(c.Name).site != site })
	}
	// A remote that has missed a whole round may have lost its link.
	newest := 0
	for _, r := range remotes {
		newest = max(newest, r.round)
	}
	remotes = slices.DeleteFunc(remotes, func(r *remote) bool {
		return r.round < newest-1 || r.round <= r.missed || slices.Contains(c.refusals, r.route(c.Name).subject)
	})
	if len(remotes) == 0 || len(c.refusals) >= maxTries {
		return route{}, false
	}
	if c.Key != "" {
		// The same bridge remembers the instance.
		return rendezvousChoice(c.Key, remotes, func(r *remote) []byte { return []byte(r.id) }).route(c.Name), true
	}
	return remotes[e.rng.IntN(len(remotes))].route(c.Name), true
}

// siteOfKey returns the only site that may get a call, or "" if any may. Sites do not know each
// other's keys, so a retry must go to the same site as the first attempt.
func (e *Engine) siteOfKey(c *Call, remotes []*remote) string {
	if c.Key == "" {
		return ""
	}
	var sites []string
	for _, r := range remotes {
		if r.direct != "" {
			sites = append(sites, r.site)
		}
	}
	site, known := e.keySites.find(c.Name, c.Key)
	if !known {
		return rendezvousChoice(c.Key, sites, func(site string) []byte { return []byte(site) })
	}
	if !slices.Contains(sites, site) {
		e.notice(Warn, "a retried call is waiting for the site that first received its key", "service", c.Name, "other", site)
	}
	return site
}

// missRoute records that nobody listens on a direct subject. Its bridge is probably gone, and gets no
// call until it answers discovery again. If it does, and still has no subscription, the server must
// be denying it one. Calls then use the shared subject, on which a bridge's failure cannot be
// detected.
func (in *imported) missRoute(subject string) {
	for _, r := range in.remotes {
		if r.direct != subject {
			continue
		}
		if r.missed != 0 && r.round > r.missed && in.round-r.missed <= maxSilentRounds {
			r.direct = ""
			r.missed = in.round - 1
			continue
		}
		r.missed = in.round
	}
}

// Denied records that the server does not allow this bridge to publish on a subject.
func (e *Engine) Denied(now mono.Time, subject string) {
	for _, in := range e.imports {
		for _, r := range in.remotes {
			if r.direct == subject {
				in.indirect = true
				r.direct = ""
			}
		}
	}
	for _, c := range inOrder(e.calls) {
		if c.route.subject == subject {
			e.end(now, c, nil, inDoubt("the NATS server does not allow the bridge to publish on "+subject))
		}
	}
}
