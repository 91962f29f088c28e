package content_test

import (
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

func TestOldVersionIsReusedOnlyForItsSender(t *testing.T) {
	long.Only(t)
	m, r := newRoster(t, firmwareRules)
	owner := m.member(r.Config(meshtest.Owner), content.Options{Overwrite: true})
	data := noise(1, 200_000)
	publish := func(from *station) (had int64) {
		data = withInsertion(data, 100)
		from.must(from.Publish(file(t, string(data)), "firmware/a"))
		had = owner.until(content.Delivered, "firmware/a").Offset
		owner.has("firmware/a", string(data))
		return had
	}
	gw := m.member(r.Config("gw"), content.Options{})
	publish(gw)
	if had := publish(gw); had < 190_000 {
		t.Errorf("only %d bytes of the sender's own version were used", had)
	}
	gw.close()
	if had := publish(m.member(r.Config("gw2"), content.Options{})); had != 0 {
		t.Errorf("%d bytes of another member's version were used", had)
	}
}
