package web

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func (ts *tickets) has(code string) bool {
	_, ok := ts.find(withCode(code))
	return ok
}

func TestATicketExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ts tickets
		code := ts.issue(context.Background(), nil)
		<-time.After(10*time.Minute - time.Nanosecond)
		check.Equal(t, "just in time", ts.has(code), true)
		<-time.After(time.Nanosecond)
		check.Equal(t, "too late", ts.has(code), false)
	})
}

func TestANewTicketReplacesTheOldestAtTheLimit(t *testing.T) {
	var ts tickets
	first := ts.issue(t.Context(), nil)
	second := ts.issue(t.Context(), nil)
	for range maxTickets - 2 {
		ts.issue(t.Context(), nil)
	}
	check.Equal(t, "the first at the limit", ts.has(first), true)
	ts.issue(t.Context(), nil)
	check.Equal(t, "the first", ts.has(first), false)
	check.Equal(t, "the second", ts.has(second), true)
	check.Equal(t, "no code", ts.has(""), false)
}
