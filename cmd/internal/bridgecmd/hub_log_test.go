package bridgecmd

import (
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
)

func TestHubOnAllAddressesReportsNoError(t *testing.T) {
	var stderr strings.Builder
	log := filteredLog{&errorLog{stderr: &stderr}}
	log.Errorf("Address %q can not be resolved properly", "0.0.0.0")
	log.Errorf("disk %s", "full")
	if got := stderr.String(); got != "zyre: NATS server: disk full\n" {
		t.Errorf("got %q", got)
	}
}

func TestUsersWithCertificatesNeedNoPassword(t *testing.T) {
	if got := withoutPassword(&server.Options{TLSMap: true, Users: []*server.User{{Username: "CN=a"}}}); got != nil {
		t.Errorf("got %q", got)
	}
}
