package bridge

import (
	"encoding/json"
	"time"

	"github.com/nats-io/nats.go/micro"

	"github.com/zyremesh/go-zyre/bridge/internal/calls"
)

// Keys of the metadata of an exported service.
const (
	siteKey   = "site"
	directKey = "direct"
)

// microCodec reads and writes the JSON of NATS micro.
type microCodec struct{ started time.Time }

// Encode returns the response to a PING, INFO or STATS request.
func (c microCodec) Encode(verb string, d calls.Description) []byte {
	identity := micro.ServiceIdentity{
		Name:     d.Name,
		ID:       d.ID,
		Version:  "1.0.0",
		Metadata: map[string]string{siteKey: d.Site, directKey: d.Direct},
	}
	var answer any = micro.Ping{ServiceIdentity: identity, Type: micro.PingResponseType}
	switch verb {
	case calls.InfoVerb:
		info := micro.Info{ServiceIdentity: identity, Type: micro.InfoResponseType}
		for _, p := range d.Endpoints {
			info.Endpoints = append(info.Endpoints, micro.EndpointInfo{Name: p.Name, Subject: p.Subject, QueueGroup: calls.QueueGroup})
		}
		answer = info
	case calls.StatsVerb:
		stats := micro.Stats{ServiceIdentity: identity, Type: micro.StatsResponseType, Started: c.started}
		for _, p := range d.Endpoints {
			stats.Endpoints = append(stats.Endpoints, &micro.EndpointStats{
				Name: p.Name, Subject: p.Subject, QueueGroup: calls.QueueGroup,
				NumRequests: p.Requests, NumErrors: p.Errors, LastError: p.LastError,
				ProcessingTime: p.Time, AverageProcessingTime: p.Time / time.Duration(max(p.Requests, 1)),
			})
		}
		answer = stats
	}
	data, _ := json.Marshal(answer) // These types cannot fail.
	return data
}

// Decode reads an answer to INFO, which has the same form in a mesh.
func (microCodec) Decode(data []byte) (calls.Description, error) {
	var info micro.Info
	if err := json.Unmarshal(data, &info); err != nil {
		return calls.Description{}, err
	}
	d := calls.Description{Name: info.Name, ID: info.ID, Site: info.Metadata[siteKey], Direct: info.Metadata[directKey]}
	for _, p := range info.Endpoints {
		d.Endpoints = append(d.Endpoints, calls.Endpoint{Name: p.Name, Subject: p.Subject})
	}
	return d, nil
}
