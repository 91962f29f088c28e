package logcmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/internal/logsearch"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// excludingBatch is the minimum number of records to read at once for --not.
const excludingBatch = 1000

// searchFlags select records by their text and attributes.
type searchFlags struct {
	text string
	not  []string
}

func (f *searchFlags) add(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.StringVar(&f.text, "text", "", "only records with all of these `words` in their text or attributes; conn* "+
		`matches words that start with conn, "in quotes" a phrase, and key=value an attribute`)
	fs.StringArrayVar(&f.not, "not", nil, "leave out the records that --text would find with these `words`; may be repeated")
}

func (f *searchFlags) printHint(cmd *cobra.Command) {
	if hint := logsearch.Hint(f.text, f.not, "--not"); hint != "" {
		_, _ = fmt.Fprintln(cmd.ErrOrStderr(), "Hint:", hint)
	}
}

// check validates the searches. The error matches store.ErrFilter.
func (f *searchFlags) check() error {
	for _, text := range append([]string{f.text}, f.not...) {
		if err := (&store.Filter{Text: text}).Check(); err != nil {
			return err
		}
	}
	return nil
}

// excludingStore is a view of a log without the records that --not leaves out.
type excludingStore struct {
	store.Store
	search logsearch.Search
}

// Query implements store.Store for store.All, which accepts short pages, but no empty one before the last.
func (s excludingStore) Query(ctx context.Context, f store.Filter) (store.Page, error) {
	limit := f.Most()
	f.Limit = max(limit, excludingBatch)
	for {
		page, err := s.Store.Query(ctx, f)
		if err != nil || len(page.Entries) == 0 {
			return page, err
		}
		f.After = page.Entries[len(page.Entries)-1].Place
		kept := slices.DeleteFunc(page.Entries, func(e store.Entry) bool { return !s.search.Matches(e.Text, e.Attrs) })
		if len(kept) > 0 {
			return store.Page{Entries: kept[:min(len(kept), limit)], More: page.More || len(kept) > limit}, nil
		}
	}
}
