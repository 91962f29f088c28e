//go:build long && linux

package main

import (
	"context"
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestStoredRecordsAreShown(t *testing.T) {
	t.Parallel()
	eachSampleWith(t, "record", func(s *sample) {
		s.unpack("record")
		for _, name := range []string{"a", "b", "c"} {
			shown := s.run("", "lease", "show", "job", "--record", "--file", s.path("record/"+name+".lease"))
			s.wantSame(s.objects(shown, ""), s.printed("record-"+name, ""))
		}
	})
}

// One voter stays offline, so the others must know that the record exists: its first update would need all three.
func TestStoredRecordContinues(t *testing.T) {
	t.Parallel()
	eachOf(t, newestUnlessLong(archivesWith(t, "record")), func(s *sample) {
		s.unpack("record")
		var voters []zyre.ID
		for _, name := range []string{"a", "b", "c"} {
			id := s.printed("record-voter-"+name, "READY")[0]["peer"]
			voters = append(voters, check.Must(zre.ParseID(fmt.Sprint(id))))
		}
		var endpoints []string
		for _, name := range []string{"a", "b"} {
			voter := s.start(nil, "lease", "vote", "job", "--file", s.path("record/"+name+".lease"))
			endpoints = append(endpoints, fmt.Sprint(s.objects(completeLines(voter), "READY")[0]["endpoint"]))
		}

		node := zyretest.Start(s.T, zyre.Config{Discard: true, Peers: endpoints})
		job := check.Must(lease.Open(meshtest.Attach(s.T, node), "job", lease.Options{Voters: voters}))
		meshtest.Close(s.T, job)
		released := s.printed("record-holder", "COUNTED")[0]["count"]
		s.check(job.Run(meshtest.Context(s.T), func(ctx context.Context, term *lease.Term) error {
			return term.Update(ctx, func(tx *lease.Tx) error {
				count, _ := tx.Get[float64]("count")
				check.Equal(s.T, "the count", any(count), released)
				tx.Set("count", count+1)
				return nil
			})
		}))
	})
}
