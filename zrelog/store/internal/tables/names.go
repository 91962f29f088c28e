package tables

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// NameIndexes adds the indexes of names to a log. An Enter can give a node a name that is longer than
// zrelog.MaxName, and than PostgreSQL can index.
var NameIndexes = []string{
	"CREATE INDEX IF NOT EXISTS nodes_name ON nodes(name) WHERE length(name) <= 255",
	"CREATE INDEX IF NOT EXISTS sources_name ON sources(name) WHERE length(name) <= 255",
}

// A Role is the column of the table records in which a Selection looks for nodes.
type Role string

// The roles of a node in a record.
const (
	Reporter Role = "r.node"
	Peer     Role = "r.peer"
)

// Args collects the arguments of a statement.
type Args []any

// Bind adds an argument and returns its placeholder.
func (a *Args) Bind(value any) string {
	*a = append(*a, value)
	return fmt.Sprint("$", len(*a))
}

// A Selection is the set of nodes that a filter names in one role.
type Selection struct {
	Role Role
	// Numbers are the row IDs of the nodes, for a search in an index. It is nil if IsLarge is true.
	Numbers []int64
	// IsLarge is true if there are hundreds of nodes, such as the runs of a cron job.
	// They are not listed, because their number grows with the age of the log. Instead, Condition tests
	// the records of the requested time.
	IsLarge bool

	db     Reader
	names  []string
	ranges []idRange
	// byWords lists all names in the log by their search words. It is read on first use.
	byWords map[string][]string
}

// An idRange contains the IDs from first to last.
type idRange struct{ first, last zre.ID }

// Selections resolves the nodes and the peers of f. It omits a role that f does not restrict.
func Selections(ctx context.Context, db Reader, f *store.Filter) (all []*Selection, err error) {
	for _, asked := range []struct {
		role  Role
		ids   []zre.ID
		names []string
	}{{Reporter, f.Nodes, f.NodeNames}, {Peer, f.Peers, f.PeerNames}} {
		if len(asked.ids)+len(asked.names) == 0 {
			continue
		}
		s, err := resolve(ctx, db, asked.role, asked.ids, asked.names)
		if err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}

// resolve finds the nodes with these IDs or names; see store.Filter.NodeNames.
func resolve(ctx context.Context, db Reader, role Role, ids []zre.ID, names []string) (*Selection, error) {
	s := &Selection{db: db, Role: role}
	for _, id := range ids {
		s.ranges = append(s.ranges, idRange{id, id})
	}
	for _, who := range names {
		if err := s.add(ctx, who); err != nil {
			return nil, err
		}
	}
	// Most nodes are listed twice: by their latest name, and by the name of their run.
	const enough = 2*store.MaxChoices + 1
	numbers, err := s.list(ctx, enough)
	s.IsLarge = len(numbers) == enough
	if !s.IsLarge {
		slices.Sort(numbers)
		s.Numbers = slices.Compact(numbers)
	}
	return s, err
}

// IsEmpty reports whether none of the nodes is in the log.
func (s *Selection) IsEmpty() bool { return !s.IsLarge && len(s.Numbers) == 0 }

// add adds the first meaning of who that matches a node.
func (s *Selection) add(ctx context.Context, who string) error {
	if id, err := zre.ParseID(who); err == nil {
		s.ranges = append(s.ranges, idRange{id, id}) // An unknown ID finds no records.
		return nil
	}
	isStorable := utf8.ValidString(who) && !strings.ContainsRune(who, 0)
	if isStorable {
		if isKnown, err := s.addIfKnown(ctx, []string{who}, nil); isKnown || err != nil {
			return err
		}
	}
	similar, err := s.similarNames(ctx, who)
	if err != nil {
		return err
	}
	if isKnown, err := s.addIfKnown(ctx, similar, nil); isKnown || err != nil {
		return err
	}
	if isKnown, err := s.addIfKnown(ctx, nil, rangeOfPrefix(who)); isKnown || err != nil {
		return err
	}
	return fmt.Errorf("%w %.300q", store.ErrUnknownNode, who)
}

func (s *Selection) addIfKnown(ctx context.Context, names []string, ranges []idRange) (isKnown bool, err error) {
	trial := Selection{db: s.db, names: names, ranges: ranges}
	numbers, err := trial.list(ctx, 1)
	if len(numbers) > 0 {
		s.names = append(s.names, names...)
		s.ranges = append(s.ranges, ranges...)
	}
	return len(numbers) > 0, err
}

// similarNames returns the names in the log that consist of the same words as who.
func (s *Selection) similarNames(ctx context.Context, who string) (names []string, err error) {
	if s.byWords == nil {
		s.byWords = map[string][]string{}
		const text = "SELECT name FROM nodes WHERE length(name) <= 255 UNION SELECT name FROM sources WHERE length(name) <= 255"
		err = s.db.Each(ctx, text, nil, func(row Row) error {
			var name string
			err := row.Scan(&name)
			words := string(store.AppendWords(nil, name))
			s.byWords[words] = append(s.byWords[words], name)
			return err
		})
	}
	for _, name := range s.byWords[string(store.AppendWords(nil, who))] {
		if store.SameWords(name, who) { // Unlike a search, it compares accents.
			names = append(names, name)
		}
	}
	if len(s.names)+len(names) > store.MaxChoices {
		return nil, fmt.Errorf("%w: %d names resemble %q: use the exact name", store.ErrFilter, len(names), who)
	}
	return names, err
}

// rangeOfPrefix returns the IDs that begin with digits, or nil if no ID can.
func rangeOfPrefix(digits string) []idRange {
	var r idRange
	missing := hex.EncodedLen(len(r.first)) - len(digits)
	if digits == "" || missing < 0 {
		return nil
	}
	if _, err := hex.Decode(r.first[:], []byte(digits+strings.Repeat("0", missing))); err != nil {
		return nil
	}
	_, _ = hex.Decode(r.last[:], []byte(digits+strings.Repeat("f", missing)))
	if r.first.IsZero() {
		r.first[len(r.first)-1] = 1 // The zero ID is not a node.
	}
	return []idRange{r}
}

// list returns up to limit row IDs of the selected nodes, some of them repeatedly.
func (s *Selection) list(ctx context.Context, limit int) ([]int64, error) {
	var args Args
	text := "SELECT m.id FROM nodes m WHERE " + s.matchNode(&args)
	if len(s.names) > 0 {
		text += " UNION ALL SELECT m.node FROM sources m WHERE " + s.matchName(&args, "m.node")
	}
	return List(ctx, s.db, fmt.Sprint(text, " LIMIT ", limit), args...)
}

// Members lists the nodes of a Selection by their row IDs.
type Members struct {
	// Whole contains the nodes whose records are all selected, and Sources the further runs with a selected name.
	Whole, Sources map[int64]bool
	// Any contains the nodes of both.
	Any map[int64]bool
}

// Members returns all nodes, for a store that cannot test its records with Condition.
func (s *Selection) Members(ctx context.Context) (Members, error) {
	m := Members{Whole: map[int64]bool{}, Sources: map[int64]bool{}}
	var args Args
	whole, err := List(ctx, s.db, "SELECT m.id FROM nodes m WHERE "+s.matchNode(&args), args...)
	for _, node := range whole {
		m.Whole[node] = true
	}
	m.Any = maps.Clone(m.Whole)
	if err != nil || len(s.names) == 0 {
		return m, err
	}
	args = nil
	text := "SELECT m.id, m.node FROM sources m WHERE " + s.matchName(&args, "m.node") +
		" AND NOT EXISTS (SELECT 1 FROM nodes n WHERE n.id = m.node AND n.name = m.name)"
	return m, s.db.Each(ctx, text, args, func(row Row) error {
		var source, node int64
		err := row.Scan(&source, &node)
		m.Sources[source] = true
		m.Any[node] = true
		return err
	})
}

// Condition returns the SQL that tests the record r. It is needed even with Numbers, because a node's
// former name selects only the records that it reported under that name.
func (s *Selection) Condition(args *Args) string {
	if len(s.names) == 0 && !s.IsLarge {
		return "TRUE"
	}
	text := fmt.Sprintf("EXISTS (SELECT 1 FROM nodes m WHERE m.id = %s AND (%s))", s.Role, s.matchNode(args))
	if len(s.names) == 0 {
		return text
	}
	ofRecord := "m.id = r.source"
	if s.Role == Peer {
		ofRecord = "m.node = r.peer"
	}
	return fmt.Sprintf("%s <> 0 AND (%s OR EXISTS (SELECT 1 FROM sources m WHERE %s AND %s))", s.Role, text, ofRecord, s.matchName(args, "m.node"))
}

// matchNode returns the SQL that tests the row m of the table nodes.
func (s *Selection) matchNode(args *Args) string {
	var tests []string
	for _, r := range s.ranges {
		tests = append(tests, fmt.Sprintf("m.uuid BETWEEN %s AND %s", args.Bind(s.db.Value(r.first)), args.Bind(s.db.Value(r.last))))
	}
	if len(s.names) > 0 {
		tests = append(tests, s.matchName(args, "m.id"))
	}
	return cmp.Or(strings.Join(tests, " OR "), "FALSE")
}

// matchName returns the SQL that tests the name of the row m, whose node is in the given column.
// Records without a node have a name too, but do not match.
func (s *Selection) matchName(args *Args, node string) string {
	var names []string
	for _, name := range s.names {
		names = append(names, args.Bind(name))
	}
	return fmt.Sprintf("m.name IN (%s) AND length(m.name) <= 255 AND %s NOT IN (SELECT id FROM nodes WHERE uuid = %s)",
		strings.Join(names, ","), node, args.Bind(s.db.Value(zre.ID{})))
}
