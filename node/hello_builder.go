package node

import (
	"slices"
	"strconv"

	"github.com/zyremesh/go-zyre/zre"
)

// helloBuilder builds this node's HELLO.
type helloBuilder struct {
	cfg    *Config
	joined *joinedGroups // read-only
	// featureHeaders follow sessionHeader in a HELLO to a go-zyre node. They are constant after New.
	featureHeaders zre.Headers
}

// msg returns our HELLO, with extra after the configured headers.
func (hb *helloBuilder) msg(ep zre.Endpoint, extra []zre.Header) *zre.Msg {
	headers := append(slices.Clip(hb.cfg.Headers), extra...)
	if len(hb.cfg.Advertise) > 0 {
		ep = hb.cfg.Advertise[0]
	}
	return &zre.Msg{
		Kind: zre.KindHello, Seq: 1, Status: hb.joined.status,
		Hello: &zre.Hello{
			Endpoint: ep.String(), Groups: slices.Clone(hb.joined.names),
			Name: hb.cfg.Name, Headers: headers,
		},
	}
}

// sessionHeaders returns the headers that only go-zyre peers get. For others, info is nil.
func (hb *helloBuilder) sessionHeaders(info *sessionInfo) []zre.Header {
	if info == nil {
		return nil
	}
	return append([]zre.Header{info.header()}, hb.featureHeaders...)
}

// chooseFeatureHeaders returns the further headers for go-zyre peers. It leaves out the limits rather than
// refuse a HELLO that is full.
func (hb *helloBuilder) chooseFeatureHeaders() []zre.Header {
	limits := hb.cfg.messageLimits().header()
	acks := zre.Header{Name: acksHeader, Value: "1"}
	if hb.checkWith(longestSessionInfo.header(), limits, acks) != nil {
		return []zre.Header{acks}
	}
	return []zre.Header{limits, acks}
}

// check returns an error if our HELLO exceeds what peers accept.
func (hb *helloBuilder) check() error {
	return hb.checkWith(hb.sessionHeaders(&longestSessionInfo)...)
}

// checkWith is like check for a HELLO with the configured headers and extra.
func (hb *helloBuilder) checkWith(extra ...zre.Header) error {
	return zre.Validate(hb.msg(zre.Endpoint{Host: "255.255.255.255", Port: 65535}, extra), zre.Limits{})
}

// withLeafCount appends leafCountHeader to the extra headers of a HELLO, if there are leaves and it fits.
func (hb *helloBuilder) withLeafCount(headers []zre.Header, count int) []zre.Header {
	if count == 0 {
		return headers
	}
	longer := append(slices.Clip(headers), zre.Header{Name: leafCountHeader, Value: strconv.Itoa(count)})
	if hb.checkWith(longer...) != nil {
		return headers
	}
	return longer
}
