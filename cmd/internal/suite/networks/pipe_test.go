//go:build long && linux

package networks

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// A pipeNode is a node that the test controls through zyre pipe.
type pipeNode struct {
	*hosttest.Process
	lab    *lab
	name   string
	lastID int
	unread []rpcMessage // have arrived while the test waited for something else
}

// An rpcMessage is a JSON-RPC request, response or notification.
type rpcMessage struct {
	Version string `json:"jsonrpc"`
	ID      int    `json:"id,omitempty"`
	Method  string `json:"method,omitempty"`
	Params  fields `json:"params,omitempty"`
	Result  fields `json:"result,omitempty"`
	Error   fields `json:"error,omitempty"`
}

// startPipe starts a node, and waits until it listens.
func (h *host) startPipe() *pipeNode {
	n := &pipeNode{Process: h.start("pipe"), lab: h.lab, name: h.name}
	n.awaitEvent(fields{"type": "READY"})
	return n
}

func (n *pipeNode) write(m rpcMessage) {
	m.Version = "2.0"
	n.lab.must(json.NewEncoder(n.In).Encode(m))
}

// await returns the first unread message that matches.
func (n *pipeNode) await(what string, matches func(rpcMessage) bool) rpcMessage {
	n.lab.Helper()
	for {
		if i := slices.IndexFunc(n.unread, matches); i >= 0 {
			m := n.unread[i]
			n.unread = slices.Delete(n.unread, i, i+1)
			return m
		}
		if !n.Lines.Scan() {
			n.lab.Fatalf("%s has exited without %s", n.name, what)
		}
		n.lab.Logf("%s: %.400s", n.name, n.Lines.Text())
		var m rpcMessage
		n.lab.must(json.Unmarshal(n.Lines.Bytes(), &m))
		n.unread = append(n.unread, m)
	}
}

func (n *pipeNode) awaitEvent(want fields) {
	n.lab.Helper()
	n.await(fmt.Sprint("the event ", want), func(m rpcMessage) bool { return m.Method == "event" && m.Params.Has(want) })
}

// send sends a request, and returns its ID.
func (n *pipeNode) send(method string, params fields) int {
	n.lastID++
	n.write(rpcMessage{ID: n.lastID, Method: method, Params: params})
	return n.lastID
}

// result waits for the response to a request, which must succeed.
func (n *pipeNode) result(id int) fields {
	n.lab.Helper()
	response := n.await("a response", func(m rpcMessage) bool { return m.Method == "" && m.ID == id })
	if response.Error != nil {
		n.lab.Fatalf("%s: request %d failed: %v", n.name, id, response.Error)
	}
	return response.Result
}

func (n *pipeNode) request(method string, params fields) fields {
	n.lab.Helper()
	return n.result(n.send(method, params))
}

// peer returns what the node reports about a peer, or nil.
func (n *pipeNode) peer(name string) fields {
	peers, _ := n.request("peers", nil)["peers"].([]any)
	for _, p := range peers {
		if peer := fields(p.(map[string]any)); peer["name"] == name {
			return peer
		}
	}
	return nil
}
