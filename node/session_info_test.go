package node

import (
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

// The engine reads its own headers from a HELLO after it has stored those for the application.
func TestShownHeadersLeaveTheHelloIntact(t *testing.T) {
	hello := zre.Headers{
		{Name: limitsHeader, Value: "1000,10"},
		{Name: "room", Value: "hall"},
		{Name: leafCountHeader, Value: "300"},
		{Name: "floor", Value: "2"},
	}
	sent := slices.Clone(hello)
	check.Equal(t, "the application's headers", shownHeaders(hello), zre.Headers{sent[1], sent[3]})
	check.Equal(t, "the headers of the HELLO", hello, sent)
}
