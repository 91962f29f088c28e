package box

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

func TestParseKey(t *testing.T) {
	lane := strings.Repeat("af", 16)
	for key, want := range map[string]int64{
		lane + "-1": 1, lane + "-999999999999999": 999_999_999_999_999,
		lane: 0, lane + "-": 0, lane + "-0": 0, lane + "-+1": 0, lane + "-1000000000000000": 0,
		lane[1:] + "-1": 0, lane + "a-1": 0, "A" + lane[1:] + "-1": 0,
	} {
		gotLane, number, ok := ParseKey(key)
		if ok != (want > 0) || number != want || ok && gotLane != lane {
			t.Errorf("%q: got %q, %d, %v", key, gotLane, number, ok)
		}
	}
}

func TestNumbersStartNewLanesAtTheirLimit(t *testing.T) {
	n := NewNumbers(func(string) [16]byte { return [16]byte{} })
	next := func(lane int) int64 {
		_, key := n.Next(zre.ID{}, "print", strconv.Itoa(lane))
		_, number, _ := ParseKey(key)
		return number
	}
	for lane := range maxNumbered - 1 {
		n.lanes[strconv.Itoa(lane)] = nil
	}
	check.Equal(t, "numbers", []int64{next(0), next(0), next(1), next(0)}, []int64{1, 2, 1, 1})
}

func TestDraftLimits(t *testing.T) {
	now := time.UnixMilli(epoch)
	if err := (&Draft{Service: "print"}).Check(); err != nil {
		t.Errorf("a letter to any instance: %v", err)
	}
	if (&Draft{Service: "print", Now: now, Expires: now}).Check() == nil {
		t.Error("a letter that expires now is accepted")
	}
	d := Draft{Now: now, Expires: now.Add(time.Hour)}
	for delay, want := range map[Millis]Millis{5000: 0, -5000: 0, 5001: 5001, -5001: -5001} {
		check.Equal(t, fmt.Sprint("shift after a step of ", delay), d.End(epoch+delay, Limits{})-d.Expires.UnixMilli(), want)
	}
}

func TestRefusalsAreFinal(t *testing.T) {
	for code, final := range map[int]bool{399: false, 400: true, 403: true, 408: false, 499: true, 500: false} {
		check.Equal(t, fmt.Sprint("code ", code), Refusal(&engine.Failure{Code: code}) != nil, final)
	}
	mayNotServe := &engine.Failure{Code: 403, Text: `gw may not serve "print": no rule of the roster allows it`}
	check.Equal(t, "an inbox that may not serve", Refusal(mayNotServe), nil)
}

func TestVerdicts(t *testing.T) {
	check.Equal(t, "busy after an attempt in doubt", verdictOf(errors.Join(engine.ErrBusy, engine.ErrInDoubt)), InDoubt)
	check.Equal(t, "no instance", verdictOf(engine.ErrNoInstance), NotBegun)
	check.Equal(t, "timeout", verdictOf(&engine.Failure{Code: CodeInDoubt}), InDoubt)
	check.Equal(t, "no storage", verdictOf(&engine.Failure{Code: CodeNoStorage}), NotBegun)
}

func TestAHandlerCannotImitateTheBox(t *testing.T) {
	for _, err := range []error{errors.New("no ink"), &engine.Failure{Code: 400, Text: "bad page"}} {
		check.Equal(t, "an ordinary error", HandlerError(err), err)
	}
	for _, err := range []error{errors.New("the service has ended"), &engine.Failure{Code: CodeInDoubt}, &engine.Failure{Code: CodeNoStorage}} {
		check.Equal(t, err.Error(), verdictOf(HandlerError(err)), HandlerFailed)
		f, _ := errors.AsType[*engine.Failure](HandlerError(err))
		check.Equal(t, "code", f.Code, 500)
		check.Equal(t, "the text is kept", strings.Contains(HandlerError(err).Error(), err.Error()), true)
	}
}

func TestOnlyTheLatestDoubtsAreKept(t *testing.T) {
	var l Letter
	for _, id := range []byte{1, 2, 3, 4, 5, 6, 7, 8, 9, 3} {
		l.doubt(zre.ID{id})
	}
	check.Equal(t, "doubts", l.Doubts, []zre.ID{{2}, {4}, {5}, {6}, {7}, {8}, {9}, {3}})
}

func TestLongAnswersAreLost(t *testing.T) {
	if answer, err := Reply(make([]byte, 64<<10)); len(answer) != 64<<10 || err != nil {
		t.Errorf("the longest answer gives %d bytes, %v", len(answer), err)
	}
	for undone, suffix := range map[bool]string{true: "is undone", false: "stands"} {
		_, err := Reply(LostAnswer(undone))
		if f := Refusal(err); f == nil || !isLostAnswer(f) || !strings.HasSuffix(f.Text, suffix) {
			t.Errorf("undone is %v: got %v", undone, err)
		}
	}
	for _, f := range []*engine.Failure{{Code: engine.CodeTooLarge, Text: "the request"}, {Code: 400, Text: answerLost}} {
		check.Equal(t, f.Error(), isLostAnswer(f), false)
	}
}

func TestChoreWrites(t *testing.T) {
	check.Equal(t, "a scan", (&Chore{Scan: true}).Writes(), false)
	for _, c := range []Chore{{Receipts: []Receipt{{}}}, {Names: []Name{{}}}, {Jump: -1}, {Expire: true}, {Tidy: true}, {ForgetLanes: 1}} {
		check.Equal(t, fmt.Sprint(c), c.Writes(), true)
	}
}
