package sift

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/zrelog/logsearch"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// slowSource has 5000 records, and needs a second for each batch. Every thousandth has status=500.
func slowSource(_ context.Context, f *store.Filter) (store.Page, error) {
	const records = 5000
	<-time.After(time.Second)
	end := min(f.After.At+int64(f.Most()), records)
	page := store.Page{More: end < records}
	for n := f.After.At + 1; n <= end; n++ {
		text := "status=200"
		if n%1000 == 0 {
			text = fmt.Sprint("status=500 n", n)
		}
		page.Entries = append(page.Entries, store.Entry{Place: store.Cursor{At: n}, Time: n, Text: text})
	}
	return page, nil
}

func TestExclusionsAndTimeouts(t *testing.T) {
	for _, c := range []struct {
		filter store.Filter
		want   string
	}{
		{store.Filter{Not: []string{"200"}}, "[1000 2000 3000 4000 5000]"},
		{store.Filter{Not: []string{"n2000", "n4000"}, Text: "status=500", Limit: 2}, "[1000 3000][5000]"},
		{store.Filter{Text: "status=500", Timeout: 3 * time.Second}, "[1000 2000]stop 2100[3000 4000]stop 4200[5000]"},
		{store.Filter{Not: []string{"status"}, Limit: 2500, Timeout: 1}, "[]stop 2500[]"},
	} {
		synctest.Test(t, func(t *testing.T) {
			got := ""
			for f := c.filter; ; {
				page := check.Must(Query(t.Context(), f, logsearch.BeyondWords(f.Text), slowSource))
				var found []int64
				for _, e := range page.Entries {
					found = append(found, e.Time)
				}
				got += fmt.Sprint(found)
				if page.Stop != nil {
					got += fmt.Sprint("stop ", page.Stop.Time.UnixNano())
				}
				if !page.More {
					break
				}
				f.After = page.Next()
			}
			check.Equal(t, fmt.Sprintf("%+v", c.filter), got, c.want)
		})
	}
}
