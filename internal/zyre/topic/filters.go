package topic

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
)

// The budgets for the filters of peers, in bytes of memory. A peer that exceeds one is sent every
// message instead. It matches them against its filters anyway, so it misses nothing.
const (
	// ownerBudget is shared by the nodes of one owner. It has room for MaxSubscriptions filters of 200 bytes.
	ownerBudget = 16 << 20
	// totalBudget applies to all owners together, because in some meshes anyone can create keys.
	totalBudget = 64 << 20
	// nodeAllowance is what a node may use even if others have exhausted these budgets.
	nodeAllowance = 8 << 10
	// filterOverhead is the most that a filter costs besides its text: two branches with their
	// edges, and its entries in a filterSet.
	filterOverhead = 512
)

// A search follows at most one path through the tree for each shape of filter, which is the set of
// its levels that are "+". Limiting the shapes therefore limits the CPU time of Publish.
const (
	// shallowLevels is the number of leading levels in which any shape is accepted.
	shallowLevels = 8
	// maxDeepShapes limits the other shapes of one owner.
	maxDeepShapes = 64
)

// maxFiltersBody limits the work that one Filters message of a peer can cause.
const maxFiltersBody = 64 << 10

// account is what the members of one owner use together.
type account struct {
	owner      fairshare.Owner
	members    int
	bytes      int      // the sum of their filterSet.peak
	deepShapes []uint32 // all that they have used
}

// filterSet contains the filters of one peer.
type filterSet struct {
	list  []string
	index map[string]int // in list
	bytes int            // the cost of list
	peak  int            // the highest value of bytes; this is what is charged, because maps never shrink
}

// filterCost returns the memory of a filter. Its text is stored twice, and allocations are rounded up.
func filterCost(filter string) int { return filterOverhead + len(filter)*5/2 }

func (s *filterSet) has(filter string) bool {
	_, found := s.index[filter]
	return found
}

// keepOnly replaces the filters, if there are any, with one.
func (s *filterSet) keepOnly(filter string) {
	if len(s.list) > 0 {
		*s = filterSet{}
		s.add(filter)
	}
}

func (s *filterSet) add(filter string) {
	if s.index == nil {
		s.index = map[string]int{}
	}
	s.index[filter] = len(s.list)
	s.list = append(s.list, filter)
	s.bytes += filterCost(filter)
	s.peak = max(s.peak, s.bytes)
}

func (s *filterSet) remove(filter string) {
	i := s.index[filter]
	last := len(s.list) - 1
	s.list[i] = s.list[last]
	s.index[s.list[i]] = i
	s.list[last] = ""
	s.list = s.list[:last]
	delete(s.index, filter)
	s.bytes -= filterCost(filter)
}

// openAccount returns the account of an owner, and counts one more member in it.
func (e *Engine) openAccount(owner fairshare.Owner) *account {
	if e.accounts == nil {
		e.accounts = map[fairshare.Owner]*account{}
	}
	if e.accounts[owner] == nil {
		e.accounts[owner] = &account{owner: owner}
	}
	e.accounts[owner].members++
	return e.accounts[owner]
}

// closeAccount undoes openAccount.
func (e *Engine) closeAccount(a *account) {
	a.members--
	if a.members == 0 {
		delete(e.accounts, a.owner)
	}
}

// filtersChanged applies the lines of a Filters message.
func (e *Engine) filtersChanged(p *peer, body []byte) {
	if len(body) > maxFiltersBody {
		e.note(p.id, noteMalformed, fmt.Sprintf("FILTERS has %d bytes, and the limit is %d", len(body), maxFiltersBody))
		return
	}
	var problem error // only the last one, so that one message cannot flood the log
	for line := range strings.Lines(string(body)) {
		if err := e.applyLine(p, strings.TrimSuffix(line, "\n")); err != nil {
			problem = err
		}
	}
	if problem != nil {
		e.note(p.id, noteMalformed, problem.Error())
	}
}

// applyLine applies one line of Filters. It ignores unknown kinds of lines.
func (e *Engine) applyLine(p *peer, line string) error {
	if line == "" {
		return nil
	}
	kind, filter := line[:1], line[1:]
	switch {
	case kind == linePreview:
		p.preview = parsePreview(filter)
		e.routes.clear()
	case !e.watchesMembers(): // Filters count only if this node has asked for them.
	case kind == lineEnd && p.isAwaited:
		e.answered(p)
	case kind == lineRemove && p.filters.has(filter) && !p.getsEverything:
		e.remote.Remove(filter, p)
		p.filters.remove(filter)
		e.routes.clear()
		if p.requests.pending.has(filter) {
			p.requests.pending.remove(filter)
		}
	case kind == lineAdd && !p.filters.has(filter):
		return e.subscribed(p, filter, p.requests.latest+1)
	case kind == lineNumber:
		number, filter, _ := strings.Cut(filter, " ")
		serial, err := strconv.ParseUint(number, 10, 64)
		if err != nil {
			return fmt.Errorf("invalid serial number %.32q", number)
		}
		p.requests.isNumbered = true
		return e.subscribed(p, filter, serial)
	}
	return nil
}

// parsePreview returns the value for peer.preview. It ignores invalid filters.
func parsePreview(text string) func(topic string) bool {
	if len(text) >= filtersSize {
		return nil
	}
	filters := strings.Split(strings.Clone(text), "\t")
	return sieve(slices.DeleteFunc(filters, func(filter string) bool { return CheckFilter(filter) != nil }))
}

// subscribed adds a filter of p unless it is known, and records the request for its values.
func (e *Engine) subscribed(p *peer, filter string, serial uint64) error {
	if !p.getsEverything && !p.filters.has(filter) {
		if err := CheckFilter(filter); err != nil {
			return err
		}
		if excess := e.excess(p, filter); excess != "" {
			e.note(p.id, noteOverBudget, fmt.Sprintf("%q %s", p.name, excess))
			e.dropFilters(p)
			p.getsEverything = true
			p.requests.pending.keepOnly(anyRest)
			filter = anyRest
		}
		e.addFilter(p, filter)
	}
	if p.getsEverything {
		filter = anyRest
	}
	e.requested(p, p.filters.list[p.filters.index[filter]], serial) // the stored copy does not pin the message
	return nil
}

// excess describes the limit that one more filter of p would exceed, or returns "".
func (e *Engine) excess(p *peer, filter string) string {
	bytes := p.filters.bytes + filterCost(filter)
	growth := bytes - p.filters.peak
	switch {
	case len(p.filters.list) >= MaxSubscriptions:
		return fmt.Sprintf("has more than %d filters", MaxSubscriptions)
	case p.account.isNewDeepShape(filter) && len(p.account.deepShapes) >= maxDeepShapes:
		return fmt.Sprintf(`has more than %d patterns with "+" below level %d`, maxDeepShapes, shallowLevels)
	case growth <= 0 || bytes <= nodeAllowance:
		return ""
	case p.account.bytes+growth > ownerBudget:
		return fmt.Sprintf("and the nodes with the same key or address need more than %d MiB", ownerBudget>>20)
	case e.filterBytes+growth > totalBudget:
		return fmt.Sprintf("and the other peers need more than %d MiB", totalBudget>>20)
	}
	return ""
}

func (e *Engine) addFilter(p *peer, filter string) {
	if p.account.isNewDeepShape(filter) {
		p.account.deepShapes = append(p.account.deepShapes, shapeOf(filter))
	}
	before := p.filters.peak
	p.filters.add(strings.Clone(filter))
	e.charge(p, p.filters.peak-before)
	e.remote.Add(filter, p)
	e.routes.clear()
}

// dropFilters removes all filters of a member, and refunds their cost.
func (e *Engine) dropFilters(p *peer) {
	for _, filter := range p.filters.list {
		e.remote.Remove(filter, p)
	}
	e.charge(p, -p.filters.peak)
	p.filters = filterSet{}
	e.routes.clear()
}

func (e *Engine) charge(p *peer, bytes int) {
	p.account.bytes += bytes
	e.filterBytes += bytes
}

func (a *account) isNewDeepShape(filter string) bool {
	shape := shapeOf(filter)
	return shape>>shallowLevels != 0 && !slices.Contains(a.deepShapes, shape)
}

// shapeOf returns one bit for each level of a valid filter, which is set if the level is "+".
func shapeOf(filter string) (shape uint32) {
	bit := uint32(1)
	for level := range strings.SplitSeq(filter, separator) {
		if level == anyLevel {
			shape |= bit
		}
		bit <<= 1
	}
	return shape
}
