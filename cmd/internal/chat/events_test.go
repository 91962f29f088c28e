package chat

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestOnlyWhispersOfThisRunFailAScript(t *testing.T) {
	c, _ := newTestSession(t)
	defer close(c.ended)
	c.onSaid(talk.Message{ID: "new", Own: true, State: talk.Waiting})
	for _, id := range []string{"old", "new", "new"} {
		c.onStateChange(talk.Message{ID: id, Own: true, State: talk.Failed})
	}
	if err := c.finish(t.Context()); err == nil || !strings.HasSuffix(err.Error(), "undelivered whispers and files: 1") {
		t.Errorf("got %v", err)
	}
}

func TestAScriptGetsTheHintOnStderr(t *testing.T) {
	c, stdout := newTestSession(t)
	var stderr strings.Builder
	c.opt.Stderr = &stderr
	c.hintAtMove()
	check.Equal(t, "stdout", stdout.String(), "")
	check.Equal(t, "hints", strings.Count(stderr.String(), "new passphrase"), 1)
}
