package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	noon   = 1_800_000_000_000
	minute = 60_000
	hour   = 60 * minute
)

var script = zre.ID{0xCC}

// wantValue checks the key "k". "" stands for no value.
func wantValue(t *testing.T, want string, maps ...*Map) {
	t.Helper()
	for _, m := range maps {
		got := ""
		if e := m.Get("k"); e != nil {
			got = string(e.Value)
		}
		if got != want {
			t.Errorf("member %d has %q, want %q", m.id[0], got, want)
		}
	}
}

// pull gives m the shared entries of from, as in a sync response.
func pull(t *testing.T, now int64, m, from *Map) {
	t.Helper()
	for _, e := range from.Shared() {
		check.NoError(t, m.Reconcile(now, from.id, e.Message(), time.Hour))
	}
}

// reserved returns a request of the script for the key "k", with a stamp that m has reserved.
func reserved(m *Map, clock int64, verb, value string) []byte {
	stamp, millis := m.Reserve(noon, script, "k", clock)
	return fmt.Appendf(nil, "ZKV1 %s k\nstamp: %v\ntime: %d\n\n%s", verb, stamp, millis, value)
}

func TestALateAttemptKeepsItsPlace(t *testing.T) {
	for _, verb := range []string{"SET", "DEL"} {
		for _, skew := range []int64{0, -hour, hour, -noon} { // of the script
			for _, knowsNewer := range []bool{false, true} {
				t.Run(fmt.Sprint(verb, skew, knowsNewer), func(t *testing.T) {
					frozen := NewMap(zre.ID{1}, Limits{})
					frozen.Clock(noon, frozen.id, noon+2*minute)
					check.NoError(t, frozen.Set(noon, "k", []byte("bound"), 0, true))
					other := NewMap(zre.ID{2}, Limits{})
					check.NoError(t, other.Receive(noon, frozen.id, frozen.Get("k").Message()))
					request := reserved(frozen, noon+skew, verb, "older")
					check.NoError(t, other.WriteFor(noon+1000, script, request))
					check.NoError(t, other.Set(noon+2000, "k", []byte("newer"), 0, false))

					const wakes = noon + 30_000
					if knowsNewer {
						pull(t, wakes, frozen, other)
					}
					check.NoError(t, frozen.WriteFor(wakes, script, request))
					pull(t, wakes, other, frozen)
					pull(t, wakes, frozen, other)
					wantValue(t, "newer", frozen, other)
				})
			}
		}
	}
}

// The newer write has not seen the attempt, so only their times decide.
func TestADelayedAttemptLosesToAnUnseenNewerWrite(t *testing.T) {
	for _, delay := range []time.Duration{clockTolerance / 2, 3 * clockTolerance} {
		t.Run(delay.String(), func(t *testing.T) {
			frozen := NewMap(zre.ID{1}, Limits{})
			request := reserved(frozen, noon, "SET", "older")
			other := NewMap(zre.ID{2}, Limits{})
			check.NoError(t, other.Set(noon+1000, "k", []byte("newer"), 0, false))

			wakes := noon + delay.Milliseconds()
			check.NoError(t, frozen.WriteFor(wakes, script, request))
			pull(t, wakes, frozen, other)
			pull(t, wakes, other, frozen)
			wantValue(t, "newer", frozen, other)
		})
	}
}

func TestARepeatedAttemptChangesNothing(t *testing.T) {
	m := NewMap(zre.ID{1}, Limits{})
	request := reserved(m, noon, "SET", "v")
	check.NoError(t, m.WriteFor(noon, script, request))
	check.NoError(t, m.WriteFor(noon+1000, script, request))
	if changes := m.Changes(); len(changes) != 1 {
		t.Errorf("got %d changes", len(changes))
	}
}

func TestARetryReplacesAValueThatTheFirstMemberLacked(t *testing.T) {
	ahead := NewMap(zre.ID{1}, Limits{})
	check.NoError(t, ahead.Set(noon+hour, "k", []byte("first"), 0, false))
	m := NewMap(zre.ID{2}, Limits{})
	pull(t, noon, m, ahead)
	check.NoError(t, m.Set(noon-minute, "k", []byte("older"), 0, false))
	check.NoError(t, m.WriteFor(noon, script, reserved(NewMap(zre.ID{3}, Limits{}), noon, "SET", "newer")))
	wantValue(t, "newer", m)
}

func TestInvalidReservationsAreRejected(t *testing.T) {
	for _, lines := range []string{
		"stamp: junk\ntime: 1",
		fmt.Sprintf("stamp: %v\ntime: 1", Stamp{noon << 16, zre.ID{9}}),
		fmt.Sprintf("stamp: %v\ntime: 1", Stamp{(lastMillis + 1) << 16, script}),
		fmt.Sprintf("stamp: %v\ntime: %d", Stamp{noon << 16, script}, int64(noon+1)),
	} {
		m := NewMap(zre.ID{1}, Limits{})
		if err := m.WriteFor(noon, script, []byte("ZKV1 SET k\n"+lines+"\n\nv")); err == nil {
			t.Errorf("%q was accepted", lines)
		}
	}
}

// The device has no file, and gets a new ID at each boot, which fills the list of seen stamps.
func TestADeviceWithANewIDReplacesItsOlderValue(t *testing.T) {
	for _, skew := range []int64{-hour, -noon} {
		keeper := NewMap(zre.ID{1}, Limits{})
		for boot := range byte(2 * maxSeen) {
			device := NewMap(zre.ID{2, boot}, Limits{})
			pull(t, noon, device, keeper)
			check.NoError(t, device.Set(noon, "k", []byte("old"), 0, false))
			pull(t, noon, keeper, device)
		}
		device := NewMap(zre.ID{3}, Limits{})
		check.NoError(t, device.Set(noon+minute+skew, "k", []byte("new"), 0, false))
		device.Clock(noon+2*minute+skew, keeper.id, noon+2*minute)
		pull(t, noon+2*minute+skew, device, keeper)
		pull(t, noon+2*minute, keeper, device)
		wantValue(t, "new", device, keeper)
	}
}

func TestAWriteFromAFastClockStaysReplaced(t *testing.T) {
	for _, writers := range []byte{1, 2 * maxSeen} {
		fast := NewMap(zre.ID{1}, Limits{})
		check.NoError(t, fast.Set(noon+hour, "k", []byte("old"), 0, false))
		last := fast
		for i := range writers {
			m := NewMap(zre.ID{2, i}, Limits{})
			pull(t, noon, m, last)
			check.NoError(t, m.Set(noon+minute, "k", []byte("new"), 0, false))
			last = m
		}
		pull(t, noon+2*hour, fast, last)
		wantValue(t, "new", fast)
	}
}

// Two leaves get each other's entries only in sync responses.
func TestContradictingClocksSettleAfterOneExchange(t *testing.T) {
	slow := NewMap(zre.ID{1}, Limits{})
	fast := NewMap(zre.ID{2}, Limits{})
	check.NoError(t, slow.Set(noon, "k", []byte("slow"), 0, false))
	check.NoError(t, fast.Set(noon+hour, "k", []byte("fast"), 0, false))
	pull(t, noon, slow, fast)
	pull(t, noon+hour, fast, slow)
	pull(t, noon, slow, fast)
	wantValue(t, "fast", slow, fast)
}

func TestAScriptReplacesItsOlderValueThroughAReplicaThatIsBehind(t *testing.T) {
	for _, skew := range []int64{-hour, -noon} {
		keeper := NewMap(zre.ID{1}, Limits{})
		check.NoError(t, keeper.WriteFor(noon, script, reserved(keeper, noon, "SET", "old")))
		local := NewMap(zre.ID{2}, Limits{})
		local.Clock(noon, local.id, noon+minute+skew)
		check.NoError(t, local.WriteFor(noon, script, reserved(local, noon+minute+skew, "SET", "new")))
		local.Clock(noon, keeper.id, noon+minute)
		pull(t, noon, local, keeper)
		wantValue(t, "new", local)
	}
}

func TestAJumpAtAReplicaDoesNotRestoreTheOlderValueOfAScript(t *testing.T) {
	first := NewMap(zre.ID{1}, Limits{})
	check.NoError(t, first.WriteFor(noon, script, reserved(first, noon, "SET", "old")))
	second := NewMap(zre.ID{2}, Limits{})
	pull(t, noon, second, first)
	check.NoError(t, second.WriteFor(noon, script, reserved(second, noon+1000, "SET", "new")))
	first.Clock(noon, first.id, noon+hour)
	pull(t, noon, first, second)
	wantValue(t, "new", first)
}

func TestAJumpOfTheReplicasClockDoesNotRedateACallersWrite(t *testing.T) {
	first := NewMap(zre.ID{1}, Limits{})
	check.NoError(t, first.WriteFor(noon, script, reserved(first, noon, "SET", "older")))
	second := NewMap(zre.ID{2}, Limits{})
	check.NoError(t, second.Set(noon+minute, "k", []byte("newer"), 0, false))
	const later = noon + 2*minute
	first.Clock(later, first.id, later+2*minute)
	pull(t, later, first, second)
	pull(t, later, second, first)
	wantValue(t, "newer", first, second)
}

// The later writer has left, as a script does. With a gateway that is as far ahead, a step forward is what a
// suspend looks like if the monotonic clock stops.
func TestAStepAfterAWriteDoesNotReorderIt(t *testing.T) {
	for _, step := range []int64{hour, -hour, -noon} {
		for _, gatewaySkew := range []int64{0, hour, -hour} {
			for _, passed := range []int64{1000, hour} { // on the monotonic clock
				if passed < minute && step != hour {
					continue
				}
				t.Run(fmt.Sprint(step, gatewaySkew, passed), func(t *testing.T) {
					gateway := NewMap(zre.ID{1}, Limits{})
					laptop := NewMap(zre.ID{2}, Limits{})
					laptop.Clock(noon, gateway.id, noon+gatewaySkew)
					check.NoError(t, laptop.Set(noon, "k", []byte("older"), 0, false))
					check.NoError(t, gateway.WriteFor(noon+minute, script, reserved(gateway, noon+minute, "SET", "newer")))
					now := noon + passed
					laptop.Clock(now, laptop.id, now+step)
					pull(t, now, laptop, gateway)
					wantValue(t, "newer", laptop)
				})
			}
		}
	}
}

// The device has a new ID and no file, and gets the time from the network before it synchronizes.
func TestADeviceReplacesItsOlderValueAfterItsClockIsCorrected(t *testing.T) {
	for _, skew := range []int64{-hour, -noon} {
		keeper := NewMap(zre.ID{1}, Limits{})
		before := NewMap(zre.ID{2}, Limits{})
		check.NoError(t, before.Set(noon, "k", []byte("old"), 0, false))
		pull(t, noon, keeper, before)
		device := NewMap(zre.ID{3}, Limits{})
		check.NoError(t, device.Set(noon+minute+skew, "k", []byte("new"), 0, false))
		now := noon + 2*minute + skew
		device.Clock(now, device.id, noon+2*minute)
		device.Clock(now, keeper.id, noon+2*minute)
		pull(t, now, device, keeper)
		wantValue(t, "new", device)
	}
}

func TestOnlyAReservedDeletionAffectsAnUnseenValue(t *testing.T) {
	other := NewMap(zre.ID{1}, Limits{})
	check.NoError(t, other.Set(noon-minute, "k", []byte("v"), 0, false))
	m := NewMap(zre.ID{2}, Limits{})
	check.NoError(t, m.Delete(noon, "k"))
	pull(t, noon, other, m)
	wantValue(t, "v", other)
	check.NoError(t, m.WriteFor(noon, script, reserved(m, noon, "DEL", "")))
	pull(t, noon, other, m)
	wantValue(t, "", other)
}

// Each command uses another replica, and the replicas have not heard from each other.
func TestConsecutiveCommandsKeepTheirOrder(t *testing.T) {
	for id := range byte(50) { // The ID of a replica determines the low bits of its stamps.
		first := NewMap(zre.ID{1, id}, Limits{})
		second := NewMap(zre.ID{2, id}, Limits{})
		check.NoError(t, first.WriteFor(noon, script, reserved(first, noon, "DEL", "")))
		check.NoError(t, second.WriteFor(noon+1, script, reserved(second, noon+1, "SET", "v")))
		pull(t, noon+1, first, second)
		pull(t, noon+1, second, first)
		wantValue(t, "v", first, second)
	}
}
