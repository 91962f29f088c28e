package metrics

import (
	"strings"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/zyremesh/go-zyre/internal/hooks"
)

// maxServices limits how many services get their own series on each side. Programs such as bridges
// call and offer names that their peers choose.
const maxServices = 100

// otherService is the label of all other names. It is not a valid service name.
const otherService = "(other)"

// outcomeLabels contains the values of the label "outcome".
var outcomeLabels = [hooks.NumOutcomes]string{
	hooks.CallOK:         "ok",
	hooks.CallFailed:     "failed",
	hooks.CallRejected:   "rejected",
	hooks.CallDenied:     "denied",
	hooks.CallBusy:       "busy",
	hooks.CallNoInstance: "no instance",
	hooks.CallTimeout:    "timeout",
	hooks.CallCanceled:   "canceled",
	hooks.CallInDoubt:    "in doubt",
}

// durationBuckets are in seconds. They range from a call within one host to a job.
var durationBuckets = []float64{0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60}

// callMetrics counts the calls of package service.
type callMetrics struct {
	outcomes       *prometheus.CounterVec
	durations      *prometheus.HistogramVec
	caller, server callSide
}

// callSide caches the series of one side, so that a call neither hashes labels nor allocates.
type callSide struct {
	label string

	mu       sync.Mutex
	services map[string]*serviceSeries // at most maxServices
	other    *serviceSeries            // nil until it is needed
}

// serviceSeries contains the series of one service on one side.
type serviceSeries struct {
	outcomes [hooks.NumOutcomes]prometheus.Counter
	duration prometheus.Observer
}

func newCallMetrics() *callMetrics {
	return &callMetrics{
		outcomes: counters("zyre_calls_total", "Calls that have ended, by side, service and outcome.", "side", "service", "outcome"),
		durations: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "zyre_call_duration_seconds",
			Help:    "Duration of calls, including the time spent in queues; without those that the server refused on arrival.",
			Buckets: durationBuckets,
		}, []string{"side", "service"}),
		caller: callSide{label: "caller", services: map[string]*serviceSeries{}},
		server: callSide{label: "server", services: map[string]*serviceSeries{}},
	}
}

// count counts a call. It may block the node while it runs.
func (m *callMetrics) count(c hooks.Call) {
	side := &m.caller
	if c.IsIncoming {
		side = &m.server
	}
	series := m.seriesOf(side, c.Service)
	series.outcomes[c.Outcome].Inc()
	if c.Duration >= 0 {
		series.duration.Observe(c.Duration.Seconds())
	}
}

func (m *callMetrics) seriesOf(side *callSide, service string) *serviceSeries {
	side.mu.Lock()
	defer side.mu.Unlock()
	if series := side.services[service]; series != nil {
		return series
	}
	if service == "" || len(side.services) >= maxServices {
		if side.other == nil {
			side.other = m.newSeries(side.label, otherService)
		}
		return side.other
	}
	service = strings.Clone(service) // It may be part of a large string.
	side.services[service] = m.newSeries(side.label, service)
	return side.services[service]
}

// newSeries exports all outcomes from the start, because rate() misses the first increment of a series.
func (m *callMetrics) newSeries(side, service string) *serviceSeries {
	series := &serviceSeries{duration: m.durations.WithLabelValues(side, service)}
	for outcome, label := range outcomeLabels {
		series.outcomes[outcome] = m.outcomes.WithLabelValues(side, service, label)
	}
	return series
}
