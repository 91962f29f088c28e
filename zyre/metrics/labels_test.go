package metrics

import (
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

// strangers collects the metrics of a peer whose name is not UTF-8.
type strangers struct{}

func (strangers) Describe(to chan<- *prometheus.Desc) { to <- peerQueued }

func (strangers) Collect(to chan<- prometheus.Metric) { gauge(to, peerQueued, 1, "id", "Jos\xe9") }

// A peer name that is not UTF-8 must not make the collector panic, which would fail the whole
// scrape.
func TestLabelsAreUTF8(t *testing.T) {
	r := prometheus.NewPedanticRegistry()
	r.MustRegister(strangers{})
	families, err := r.Gather()
	if err != nil || len(families) != 1 {
		t.Fatalf("%v, %v", families, err)
	}
	if got := families[0].String(); !strings.Contains(got, "Jos\ufffd") && !strings.Contains(got, `Jos\357\277\275`) {
		t.Errorf("%s", got)
	}
}
