package machine

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/lease/internal/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// firstReport is how long a wait lasts before its reason is reported. This gives nodes time to connect.
const firstReport = 3 * time.Second

// reportBackoff is the time between two reports, which grows while the reason keeps changing.
var reportBackoff = backoff.Policy{First: firstReport, Max: time.Minute}

// A Reason explains why a candidate is still waiting for the lease.
type Reason struct {
	Text    string
	Holder  zre.ID // if not zero, Text names this node by its ID
	Trouble bool   // the wait does not end unless something is repaired
}

// A view is a candidate's view of one voter.
type view struct {
	asked    bool
	promised bool   // a promise is running
	holder   zre.ID // the node that has this promise; zero if the voter is new
	show     fault  // the fault of the last show
	take     fault  // the fault of the last take, as a voter that cannot save still shows its state
}

// A fault keeps a voter from granting the lease. The zero value means that there is none.
type fault struct{ singular, plural string }

// update records the result of a request.
func (v *view) update(ask Ask, result Result, state engine.State) {
	switch ask.Verb {
	case engine.Show:
		v.asked = true
		v.show = faultOf(ask, result)
		v.promised = state.Left > 0
		v.holder = state.Holder
		// A voter that was offline may have been repaired.
		if result.Outcome == Absent || result.Outcome == NotVoting || result.Outcome == Uncounted {
			v.take = fault{}
		}
	case engine.Take:
		v.take = faultOf(ask, result)
	}
}

// fault returns the problem that prevents the voter from granting the lease.
func (v *view) fault() fault {
	if v.show != (fault{}) {
		return v.show
	}
	return v.take
}

// faultOf describes why a request failed.
func faultOf(ask Ask, result Result) fault {
	const connected, areConnected = "is connected but does not ", "are connected but do not "
	switch {
	case result.Outcome == Absent:
		return fault{"is not connected", "are not connected"}
	case result.Outcome == NotVoting && result.Text == "":
		return fault{connected + "vote", areConnected + "vote"}
	case result.Outcome == NotVoting:
		return fault{"votes on a different lease name: " + result.Text, "vote on a different lease name: " + result.Text}
	case result.Outcome == TimedOut && ask.Verb == engine.Take:
		const what = "save a promise in time, because the disk or the link is slow"
		return fault{connected + what, areConnected + what}
	case result.Outcome == TimedOut:
		what := fmt.Sprintf("answer within %v, the longest round trip that a lease of %v allows", ask.Timeout, engine.PromiseTime)
		return fault{connected + what, areConnected + what}
	case result.Outcome == Failed:
		return fault{"fails: " + result.Text, "fail: " + result.Text}
	case result.Outcome == Uncounted:
		return fault{"is not counted: " + result.Text, "are not counted: " + result.Text}
	}
	return fault{}
}

// Reason returns why the waits have no term.
func (c *Candidate) Reason() Reason {
	if c.term != noTerm {
		return Reason{Text: "this node has not closed its previous term"}
	}
	var unasked, able, starting int
	for _, v := range c.views {
		switch {
		case !v.asked:
			unasked++
		case v.fault() == fault{}:
			able++
		}
		if v.promised && v.holder.IsZero() {
			starting++
		}
	}
	quorum := len(c.voters)/2 + 1
	holder, promises := c.mostPromised()
	switch {
	case promises >= quorum:
		return Reason{Text: "it is held by " + holder.String(), Holder: holder}
	case able+unasked < quorum:
		return Reason{Text: fmt.Sprintf("it needs a quorum of %d voters, but %s", quorum, c.faults()), Trouble: true}
	case able < quorum:
		return Reason{Text: "its voters have not answered yet"}
	case promises > 0:
		return Reason{Text: "some voters have promised it to " + holder.String(), Holder: holder}
	case starting > 0:
		return Reason{Text: fmt.Sprintf("new voters wait %v before they vote", engine.PromiseTime)}
	}
	return Reason{Text: "a quorum of its voters has not yet promised it to this node"}
}

// mostPromised returns the other node that has the most running promises, and their number.
func (c *Candidate) mostPromised() (holder zre.ID, most int) {
	promises := map[zre.ID]int{}
	for _, v := range c.views {
		if !v.promised || v.holder.IsZero() || v.holder == c.id {
			continue
		}
		promises[v.holder]++
		if promises[v.holder] > most {
			holder = v.holder
			most = promises[v.holder]
		}
	}
	return holder, most
}

// faults describes each fault once, with the voters that have it.
func (c *Candidate) faults() string {
	var faults []fault
	voters := map[fault][]string{}
	for i, v := range c.views {
		f := v.fault()
		voters[f] = append(voters[f], c.voters[i].String())
		if f != (fault{}) && !slices.Contains(faults, f) {
			faults = append(faults, f)
		}
	}
	var clauses []string
	for _, f := range faults {
		ids := voters[f]
		words := f.plural
		if len(ids) == 1 {
			words = f.singular
		}
		clauses = append(clauses, fmt.Sprintf("%d of %d voters %s (%s)", len(ids), len(c.voters), words, strings.Join(ids, ", ")))
	}
	return strings.Join(clauses, "; ")
}

// A reporter decides when the reason of a wait is reported: once for each change, with exponential
// backoff.
type reporter struct {
	reported Reason
	from     mono.Time // the earliest time of the next report
	gap      time.Duration
}

func (t *reporter) restart(now mono.Time) {
	*t = reporter{from: now.Add(firstReport), gap: firstReport}
}

// next returns when a reason is to be reported.
func (t *reporter) next(reason Reason) mono.Time {
	if reason == t.reported {
		return mono.Never
	}
	return t.from
}

// report returns the reason if it is due to be reported, and nil otherwise.
func (t *reporter) report(now mono.Time, reason Reason) *Reason {
	if now < t.next(reason) {
		return nil
	}
	t.reported = reason
	t.from = now.Add(t.gap)
	t.gap = reportBackoff.Next(t.gap)
	return &reason
}
