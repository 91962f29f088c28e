package access

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/naming"
)

// ResultsService is the service through which a receiver reports the results for a publisher's files. The receiver
// checks the verb Publish for each name.
const ResultsService = "zyre-results"

// MirrorService is the service through which both ends of a mirror call each other. The receiver checks the verb
// Publish for each name, and the sender answers only those that it has called.
const MirrorService = "zyre-mirror"

const (
	// offers is content.OfferService.
	offers = "files"
	// maxOffer limits the text of an offer, in bytes.
	maxOffer = 64 << 10
	// digestDigits is the length of the digest in an offer.
	digestDigits = 64
)

// layerEndpoints maps the name prefix of each built-in service to its endpoints.
var layerEndpoints = map[string][]string{
	naming.MapService:   {"sync", "read", "put", "get", "write"},
	naming.LeaseService: {"show", "take", "keep", "free", "open", "read", "put"},
	// Whispers are letters, which have no endpoint.
	naming.ChatService: {"", "days", "fetch", "file"},
}

// systemEndpoints are those that every service has.
var systemEndpoints = []string{"$ping", "$info", "$stats"}

// IsReservedService reports whether the library itself offers that service or endpoint, so that some or all of its
// calls need no rule.
func IsReservedService(name string) bool {
	service, endpoint, _ := strings.Cut(name, ".")
	layer, _, isLayer := strings.Cut(service, "/")
	isLayerEndpoint := isLayer && slices.Contains(layerEndpoints[layer+"/"], endpoint)
	return name == offers || name == ResultsService || name == MirrorService || isLayerEndpoint
}

// isOffer reports whether body has the form of content.Content.Offer.
func isOffer(body []byte) bool {
	var offer struct {
		SHA256 string `json:"sha256"`
		Port   uint16 `json:"port"`
	}
	return len(body) <= maxOffer && json.Unmarshal(body, &offer) == nil && len(offer.SHA256) == digestDigits && offer.Port != 0
}

// AllowsService reports whether the owner of key may call or serve a request. name is a service, or a
// service, a dot and an endpoint.
func AllowsService(p *Policy, key curve.Key, verb Verb, name string, body []byte) bool {
	if !p.HasRules() {
		return p.Allows(key, verb, name)
	}
	service, endpoint, dotted := strings.Cut(name, ".")
	switch {
	case slices.Contains(systemEndpoints, endpoint):
		return verb == Call || MayOfferService(p, key, service)
	case name == offers:
		if isOffer(body) {
			return true
		}
	case IsReservedService(name):
		return true
	}
	return p.Allows(key, verb, service) || (dotted && p.Allows(key, verb, name))
}

// MayOfferService reports whether the owner of key may serve a service, or an endpoint that a rule names.
func MayOfferService(p *Policy, key curve.Key, service string) bool {
	layer, _, isLayer := strings.Cut(service, "/")
	isLayerService := isLayer && layerEndpoints[layer+"/"] != nil
	isOwn := service == offers || service == ResultsService || service == MirrorService || isLayerService
	return isOwn || p.Allows(key, Serve, service) || p.AllowsEndpoint(key, Serve, service)
}

// ServiceScope returns a suffix that separates the keys of one member's letters from those of others. It is empty for
// an unlisted key, because such a key may change with each run.
func ServiceScope(p *Policy, key curve.Key) string {
	if _, listed := p.Member(key); !listed {
		return ""
	}
	return " " + key.String()
}
