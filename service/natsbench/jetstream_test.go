package natsbench

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// startCluster starts three JetStream servers. isFlushing is the option "sync_interval: always".
func startCluster(b *testing.B, isFlushing bool) (servers []*server.Server) {
	var routes []*url.URL
	var ports []int
	for i := range replicas {
		ports = append(ports, hosttest.FreePort(b))
		routes = append(routes, &url.URL{Scheme: "nats", Host: fmt.Sprint("127.0.0.1:", ports[i])})
	}
	for i, port := range ports {
		s := check.Must(server.NewServer(&server.Options{
			ServerName: fmt.Sprint("server", i), Host: "127.0.0.1", Port: server.RANDOM_PORT, NoSigs: true,
			JetStream: true, StoreDir: b.TempDir(), SyncAlways: isFlushing,
			Cluster: server.ClusterOpts{Name: "bench", Host: "127.0.0.1", Port: port}, Routes: routes,
		}))
		s.Start()
		b.Cleanup(func() {
			s.Shutdown()
			s.WaitForShutdown()
		})
		servers = append(servers, s)
	}
	zyretest.Wait(b, func() bool {
		return slices.ContainsFunc(servers, func(s *server.Server) bool { return len(s.JetStreamClusterPeers()) == replicas })
	}, "the servers do not form a cluster")
	return servers
}

func connectJetStream(b *testing.B, s *server.Server) jetstream.JetStream {
	conn := check.Must(nats.Connect(s.ClientURL()))
	b.Cleanup(conn.Close)
	return check.Must(jetstream.New(conn))
}

// startBucket returns a key-value store with three replicas. Its client connects to the leader, which saves a hop.
func startBucket(b *testing.B, name string, isFlushing bool) store {
	const bucket = "bench"
	servers := startCluster(b, isFlushing)
	admin := connectJetStream(b, servers[0])
	zyretest.Wait(b, func() bool {
		ctx, cancel := context.WithTimeout(b.Context(), 5*time.Second)
		defer cancel()
		_, err := admin.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: bucket, Replicas: replicas, Storage: jetstream.FileStorage})
		return err == nil
	}, "the cluster does not create a bucket")
	leader := -1
	zyretest.Wait(b, func() bool {
		leader = slices.IndexFunc(servers, func(s *server.Server) bool {
			return s.JetStreamIsStreamLeader(server.DEFAULT_GLOBAL_ACCOUNT, "KV_"+bucket)
		})
		return leader >= 0
	}, "the bucket has no leader")
	kv := check.Must(connectJetStream(b, servers[leader]).KeyValue(b.Context(), bucket))
	return store{
		name: name,
		set: func(ctx context.Context, key, value string) error {
			_, err := kv.PutString(ctx, key, value)
			return err
		},
		get: func(ctx context.Context, key string) (string, error) {
			entry, err := kv.Get(ctx, key)
			if err != nil {
				return "", err
			}
			return string(entry.Value()), nil
		},
	}
}
