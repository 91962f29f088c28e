package zyre_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"
)

// Bob serves HTTP to the mesh, and Alice fetches a page from him by name.
func ExampleNode_Listen() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	alice, bob := startTwo(ctx)
	defer alice.Shutdown(ctx)
	defer bob.Shutdown(ctx)

	listener, err := bob.Listen("tcp", ":80")
	if err != nil {
		fmt.Println(err)
		return
	}
	go http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		peer, _, _ := bob.WhoIs(r.RemoteAddr)
		fmt.Fprintln(w, "hello,", peer.Name)
	}))

	client := &http.Client{Transport: &http.Transport{DialContext: alice.Dial}}
	resp, err := client.Get("http://bob/")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer resp.Body.Close()
	io.Copy(os.Stdout, resp.Body)
	// Output: hello, alice
}

// Alice sends a request to an echo server, half-closes the stream, and reads the response.
func ExampleNode_Dial() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	alice, bob := startTwo(ctx)
	defer alice.Shutdown(ctx)
	defer bob.Shutdown(ctx)

	listener, err := bob.Listen("tcp", ":7")
	if err != nil {
		fmt.Println(err)
		return
	}
	go func() {
		if conn, err := listener.Accept(); err == nil {
			defer conn.Close()
			io.Copy(conn, conn)
		}
	}()

	conn, err := alice.Dial(ctx, "tcp", "bob:7")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer conn.Close()
	fmt.Fprintln(conn, "ping")
	conn.(interface{ CloseWrite() error }).CloseWrite()
	io.Copy(os.Stdout, conn)
	// Output: ping
}
