package meshcmd

import (
	"testing"
	"time"
)

func TestLateAnswersCount(t *testing.T) {
	var q greetingState
	for number := range maxOpenGreetings + 1 {
		q.add(number, time.Unix(int64(number), 0))
	}
	if _, ok := q.take(0); ok {
		t.Error("more than maxOpenGreetings are kept")
	}
	if sent, ok := q.take(5); !ok || sent.Unix() != 5 {
		t.Errorf("an answer after later greetings: %v, %v", sent, ok)
	}
	if _, ok := q.take(5); ok {
		t.Error("an answer counts twice")
	}
}
