package talk

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/service"
)

// servePeerHistory answers the fixture's own history requests with days and fetch. It returns a sync
// task whose peer is the fixture's node.
func (f *fixture) servePeerHistory(days map[int64]digest, fetch service.Handler) syncTask {
	var err error
	f.mesh, err = service.Of(f.node)
	f.must(err)
	_, err = f.mesh.Serve(f.serviceName, func(ctx context.Context, r *service.Request) ([]byte, error) {
		if strings.HasSuffix(r.Name, ".days") {
			return model.Encode(days), nil
		}
		return fetch(ctx, r)
	}, service.Also("days", "fetch"))
	f.must(err)
	f.enter(f.node.ID(), "bob", version, flagHistory)
	task, _ := f.nextSync()
	return task
}

func (f *fixture) historyLine(text string) []byte {
	return append(model.Encode(f.roomRecord(text)), '\n')
}

func TestAListOfDaysIsLimited(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for count, want := range map[int64][]string{50_000: {"hello"}, 50_001: nil} {
		f := newFixture(t)
		days := map[int64]digest{}
		for i := range count {
			days[-i] = digest{1} // only day 0 is valid
		}
		f.syncRoom(f.servePeerHistory(days, func(context.Context, *service.Request) ([]byte, error) {
			return f.historyLine("hello"), nil
		}))
		f.want(FirstRoom, want...)
	}
}

func TestTheRecordsOfOneSyncAreLimited(t *testing.T) {
	f := newFixture(t)
	task := f.servePeerHistory(nil, func(context.Context, *service.Request) ([]byte, error) {
		return f.historyLine("hello"), nil
	})
	for _, gained := range []*harvest{{entries: make([]*entry, 50_001)}, {bytes: 64<<20 + 1}} {
		check.Equal(t, "over the limit", f.fetchDay(t.Context(), task, 0, gained), errMalformedHistory)
	}
	f.want(FirstRoom)
	gained := &harvest{entries: make([]*entry, 50_000), bytes: 64 << 20}
	f.must(f.fetchDay(t.Context(), task, 0, gained))
	f.want(FirstRoom, "hello")
	check.Equal(t, "the bytes are counted", gained.bytes > 64<<20, true)
}

func TestOnlyAnInterruptedSyncWithProgressIsQueuedAgain(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		hasProgress, isInterrupted bool
		queued                     int
	}{
		{true, true, 1}, {true, false, 0}, {false, true, 0},
	} {
		f := newFixture(t)
		// Day 2 is fetched first, and has been merged when day 1 is requested.
		task := f.servePeerHistory(map[int64]digest{1: {1}, 2: {2}}, func(_ context.Context, r *service.Request) ([]byte, error) {
			isLastDay := strings.Contains(string(r.Body), `"day":1`)
			if isLastDay && tt.isInterrupted {
				f.cancel() // ends the context of the sync, as syncTurn would
			}
			if !isLastDay && tt.hasProgress {
				return f.historyLine("hello"), nil
			}
			return nil, nil
		})
		f.syncRoom(task)
		check.Equal(t, fmt.Sprintf("queued after %+v", tt), len(f.syncQueue), tt.queued)
	}
}
