package talk

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/service"
)

func TestRequestsForHistoryAreChargedToTheirKey(t *testing.T) {
	f := newFixture(t)
	f.must(f.host.Say(t.Context(), FirstRoom, "hello"))
	day := f.room(FirstRoom).Entries()[0].SortKey / history.DayLength
	greedy := curve.Key{1}
	f.workPaidAt[greedy.String()] = time.Now().Add(time.Hour)
	for name, endpoint := range map[string]struct {
		serve service.Handler
		body  []byte
	}{
		"days":  {f.serveDays, model.Encode(FirstRoom)},
		"fetch": {f.serveFetch, model.Encode(fetchRequest{Room: FirstRoom, Day: day})},
	} {
		modest := curve.Key{2}
		delete(f.workPaidAt, modest.String())
		before := time.Now()
		_, err := endpoint.serve(t.Context(), &service.Request{Body: endpoint.body, CallerKey: modest})
		f.must(err)
		check.Equal(t, name+" is charged", f.workPaidAt[modest.String()].After(before), true)

		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		_, err = endpoint.serve(ctx, &service.Request{Body: endpoint.body, CallerKey: greedy})
		cancel()
		check.Equal(t, name+" waits for the budget", errors.Is(err, context.DeadlineExceeded), true)
	}
}
