//go:build long && linux

package stored

import (
	"context"
	"crypto/rand"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/internal/lease/recordfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// recordScene has three voters. Their files were just rewritten, so the last quarter reaches into the first frame.
var recordScene = &scene{
	write: func(s *session) {
		s.run("mkdir d e f")
		s.updateRecord(
			func(tx *lease.Tx) {
				tx.Set("order", "order-1")
				tx.Set("padding", strings.Repeat("x", 300<<10))
				tx.Set("deleted", strings.Repeat("x", 2<<20))
			},
			func(tx *lease.Tx) { tx.Delete("deleted") },
			func(*lease.Tx) {},
		)
	},
	use: func(s *session) {
		s.updateRecord(func(*lease.Tx) {})
		s.stop()
		s.run("zyre lease show door --file d/door.lease --record | cut -c -80")
	},
}

// updateRecord starts the voters, and holds their lease in this process, because no command writes a record. Each
// transaction also writes a random value, and is followed by a wait until the voter in d has stored that.
func (s *session) updateRecord(transactions ...func(*lease.Tx)) {
	var voters []zyre.ID
	for _, dir := range []string{"d", "e", "f"} {
		s.start("lease vote door --file " + dir + "/door.lease --json")
		s.remember("VOTER", "READY", "peer")
		if s.failure != "" {
			return
		}
		voters = append(voters, check.Must(zre.ParseID(s.values["VOTER"])))
	}
	ctx, cancel := context.WithTimeout(context.Background(), workLimit)
	defer cancel()
	node := check.Must(zyre.Start(ctx, zyre.Config{Interface: "lo", BeaconPort: check.Must(strconv.Atoi(s.values["ZYRE_PORT"])), Discard: true}))
	defer node.Shutdown(ctx)
	door := check.Must(lease.Open(meshtest.Attach(s.t, node), "door", lease.Options{Voters: voters}))
	term, err := door.Hold(ctx)
	check.NoError(s.t, err)
	for _, transaction := range transactions {
		mark := rand.Text()
		check.NoError(s.t, term.Update(ctx, func(tx *lease.Tx) error {
			transaction(tx)
			tx.Set("mark", mark)
			return nil
		}))
		s.await("the write in d", func() bool {
			c, err := recordfile.Read(s.path("d/door.lease.record"))
			return err == nil && c.Get("mark") == strconv.Quote(mark)
		})
	}
}
