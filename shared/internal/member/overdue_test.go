package member

import (
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// overdueRecord is a record whose TTL of one hour ended an hour before the script.
const overdueRecord = "=v@-2h,ttl=1h,left=1h/-2h"

func overdueKeys(m *Machine) string {
	var keys []string
	size := 0
	for _, record := range m.overdue.records() {
		keys = append(keys, keyOf(record))
		size += len(record)
	}
	if int64(size) != m.overdue.bytes {
		keys = append(keys, "(wrong size)")
	}
	return strings.Join(keys, " ")
}

func TestTheLastRecordOfAKeyDecidesWhetherItIsOverdue(t *testing.T) {
	s := play(t, "file e"+overdueRecord+" b"+overdueRecord+" b=new@-1h c=old@-3h c"+overdueRecord+" a=v@-1h,ttl=1h,left=1h/-1h d"+overdueRecord)
	check.Equal(t, "overdue", overdueKeys(s.m), "a c d e")
	check.Equal(t, "keys", s.m.content.Keys(""), []string{"b"})
	check.Equal(t, "stored entries", len(s.m.content.Shared()), 1)
}

func TestOverdueKeysEndWhenTheLongestTTLHasPassed(t *testing.T) {
	s := play(t, "quiet | file a=v@-3h,ttl=2h,left=2h/-3h b"+overdueRecord+" | start | wait 2s | flushes by-script | wait 1m")
	check.Equal(t, "deadline", s.m.Next(), 7200*second)
	s.now = 7200 * second
	s.run("effects")
	check.Equal(t, "overdue", overdueKeys(s.m), "")
}

func TestAnOlderValueEndsAnOverdueKeyOnlyAfterTheOpening(t *testing.T) {
	s := play(t, "quiet | file a"+overdueRecord+" b"+overdueRecord+" c"+overdueRecord+" | start | joins ANN | shouts ANN a=old@-3h")
	check.Equal(t, "while opening", overdueKeys(s.m), "a b c")
	s.run("tells ANN complete | done sync ANN")
	check.Equal(t, "when open", overdueKeys(s.m), "b c")
	s.run("shouts BOB b=old@-3h")
	check.Equal(t, "keys", s.m.content.Keys(""), nil)
	check.Equal(t, "after another older value", overdueKeys(s.m), "c")
	s.run("shouts ANN c=v@-2h,by=SELF,ttl=3h")
	check.Equal(t, "when a member still has the value", overdueKeys(s.m), "")
}

func TestAWriteForAnotherNodeReplacesAnOverdueKey(t *testing.T) {
	s := play(t, "quiet | file a=v@1h,ttl=1h,left=1h/-2h | start | wait 2s")
	written, err := s.m.WriteFor(s.now, sender(ann), []byte("ZKV1 SET a\n\nnew"))
	if err != nil || written == nil || written.Stamp.Millis() != epoch+3_600_000 {
		t.Errorf("wrote %+v, %v; want a stamp after that of the file", written, err)
	}
	if _, err := s.m.WriteFor(s.now, sender(ann), []byte("junk")); err == nil {
		t.Error("a malformed request is accepted")
	}
}

func TestOverdueKeysAreSentInTheFirstAnswer(t *testing.T) {
	s := play(t, "file a"+overdueRecord+" b"+overdueRecord+" | rules SELF write m/a")
	some := []byte("digests")
	for name, c := range map[string]struct {
		question Question
		want     string
	}{
		"without STATE": {Question{Digests: some}, "a b"},
		"first answer":  {Question{Digests: some, TakesState: true, member: &member{}}, "a+left b+left"},
		"with rules":    {Question{Digests: some, HasRules: true}, "a"},
		"empty caller":  {Question{}, ""},
		"told to wait":  {Question{Digests: some, waited: true}, ""},
		"later answer":  {Question{Digests: some, member: &member{served: true}}, ""},
	} {
		var got []string
		for _, piece := range s.m.Overdue(&c.question) {
			word := keyOf(piece)
			if _, left, ok := cutLeft(piece); ok && left.millis == 0 {
				word += "+left"
			}
			got = append(got, word)
		}
		check.Equal(t, name, strings.Join(got, " "), c.want)
	}
}

func TestOverdueKeysOutlastTheOpening(t *testing.T) {
	s := play(t, "quiet | file a=v@-2h,ttl=1s,left=1s/-2h | start | wait 1500ms")
	check.Equal(t, "while opening", overdueKeys(s.m), "a")
	s.run("wait 500ms")
	check.Equal(t, "when open", overdueKeys(s.m), "")
}

func TestOverdueKeysAreLimited(t *testing.T) {
	s := play(t, "quiet | file a"+overdueRecord+" | start | wait 2s")
	o := &s.m.overdue
	for i := range maxOverdue - 1 {
		o.keys[strconv.Itoa(i)] = o.keys["a"]
	}
	s.run("effects")
	check.Equal(t, "kept at the limit", o.keys["a"] != nil, true)
	o.keys["one more"] = o.keys["a"]
	s.run("effects")
	check.Equal(t, "kept above the limit", o.keys["a"] != nil, false)
}
