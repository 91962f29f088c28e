package meshtest

import (
	"strconv"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// formerHolder is the ID of the node that ReleasePromises starts.
var formerHolder = zyre.ID{1}

// PromisedFile is the file of a voter that has promised epoch 1 to the node of ReleasePromises.
var PromisedFile = "1 1 " + formerHolder.String()

// ReleasePromises spares a test the 5 s for which a voter refuses all candidates after it starts. The voters
// must have started with PromisedFile, for the lease "job", on this beacon port. The next epoch is then 2.
func ReleasePromises(t *testing.T, port string, voters ...string) {
	t.Helper()
	cfg := zyre.Config{ID: formerHolder, Interface: "lo", BeaconPort: check.Must(strconv.Atoi(port)), Discard: true}
	node := check.Must(zyre.Start(t.Context(), cfg))
	Close(t, node)
	mesh := Attach(t, node)
	for _, voter := range voters {
		if _, err := mesh.Call(t.Context(), "lease/job.free", []byte("1"), service.To(check.Must(zre.ParseID(voter)))); err != nil {
			t.Fatal(err)
		}
	}
}
