package apptest

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestTheChart(t *testing.T) {
	const s = time.Second
	c := newChart(&Config{Hosts: 2, Check: "true"}, []Event{
		{Type: Fault, At: 1 * s, Kind: Split, Hosts: []int{1, 2}},
		{Type: Fault, At: 2 * s, Kind: Address, Hosts: []int{1}},
		{Type: Fault, At: 3 * s, Kind: Kill, Hosts: []int{2}},
		{Type: Healed, At: 4 * s, Kind: Split, Hosts: []int{1, 2}},
		{Type: Fault, At: 6 * s, Kind: Split, Hosts: []int{1}},
		{Type: Output, At: 9 * s, Source: "host-1"},
		{Type: Output, At: 9*s + s/10 - 1, Source: "host-1"}, // too close to be drawn
		{Type: Output, At: 9*s + s/10, Source: "host-1"},
		{Type: Failed, At: 9*s + s/10, Source: "host-1"},
		{Type: Failed, At: 30 * s, Source: checkName},
	})
	var got strings.Builder
	for _, l := range c.Lanes {
		fmt.Fprint(&got, l.Name, ":")
		for _, m := range l.Marks {
			fmt.Fprintf(&got, " %d=%s@%v+%v", m.Row, m.Class, m.Left, m.Width)
		}
		fmt.Fprintln(&got)
	}
	for _, m := range c.Axis {
		fmt.Fprint(&got, m.Label, " ")
	}
	const want = `host-1: 0=of-network@3.33+10 1=of-host@6.66+93.33 4=of-network@20+80 5=line@30+0 7=line@30.33+0 8=failure@30.33+0
host-2: 0=of-network@3.33+10 2=of-host@10+90
check: 9=failure@100+0
0s 5s 10s 15s 20s 25s `
	if got.String() != want {
		t.Errorf("got\n%s\nwant\n%s", &got, want)
	}
	if empty := newChart(&Config{Hosts: 1}, nil); len(empty.Lanes) != 1 || len(empty.Axis) != 1 {
		t.Errorf("without events or a check: %+v", empty)
	}
}

func TestTheChartAndJSONShowFaultsOfTheWorkload(t *testing.T) {
	var events []Event
	for _, s := range steps(mustParsePlan(t, "0 10 cut workload host-1\n1 2 cut host-1 workload\n3 4 loss workload 5%").Faults) {
		e := s.event()
		e.At = s.at
		events = append(events, e)
	}
	var got strings.Builder
	for _, l := range newChart(&Config{Hosts: 2, Ready: "true", Workload: "true"}, events).Lanes {
		fmt.Fprint(&got, " ", l.Name, ":")
		for _, m := range l.Marks {
			fmt.Fprintf(&got, " %s@%v+%v", m.Label, m.Left, m.Width)
		}
	}
	if want := " host-1: cut@0+100 cut@10+10 host-2: ready: workload: cut@0+100 cut@10+10 loss@30+10"; got.String() != want {
		t.Errorf("got\n%s\nwant\n%s", &got, want)
	}
	encoded, err := json.Marshal(events[0])
	check.NoError(t, err)
	const want = `{"type":"FAULT","at_ns":0,"fault":"cut","hosts":[1],"workload":true,"text":"cut: nothing passes from workload to host-1"}`
	if string(encoded) != want {
		t.Errorf("got %s", encoded)
	}
}

func TestAxisStep(t *testing.T) {
	for whole, want := range map[time.Duration]time.Duration{
		8 * time.Second: time.Second, 8*time.Second + 1: 2 * time.Second, 5 * time.Minute: time.Minute, MaxDuration: 5 * time.Hour,
	} {
		if got := axisStep(whole); got != want {
			t.Errorf("%v: got %v, want %v", whole, got, want)
		}
	}
}
