package synod

import (
	"context"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials/insecure"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// The deletion of many keys is one message of a watch.
const messageBytesMax = 20 << 20

// socket is a connection to the sidecar, and also its local address, by which a stream finds it.
//
// The sidecar frees the locks of a client that closes its socket, and gRPC closes sockets by itself. So that
// only makes the holds lost, and the socket stays open until their work has ended.
type socket struct {
	net.Conn
	closed atomic.Bool // by gRPC
	kept   atomic.Bool
}

func (s *socket) LocalAddr() net.Addr { return s }
func (s *socket) Network() string     { return s.Conn.LocalAddr().Network() }
func (s *socket) String() string      { return s.Conn.LocalAddr().String() }

func (s *socket) Close() error {
	s.closed.Store(true)
	if s.kept.Load() {
		return s.SetDeadline(time.Unix(1, 0)) // ends the reads and writes of gRPC
	}
	return s.Conn.Close()
}

// keepOpen keeps the socket open until its result is called.
func (s *socket) keepOpen() func() {
	s.kept.Store(true)
	return func() { _ = s.Conn.Close() } // it only fails if it is closed already
}

// connect returns a new connection, which is opened at its first call.
func (c *Client) connect(options ...grpc.DialOption) (*grpc.ClientConn, error) {
	return grpc.NewClient("passthrough:///localhost", append(options,
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(c.dial), grpc.WithNoProxy(), // a proxy would see the token
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: retryDelay, Multiplier: 1.5, MaxDelay: retryDelayMax},
			MinConnectTimeout: patience,
		}),
		// With a fixed window, gRPC sends no pings to measure the bandwidth.
		grpc.WithInitialWindowSize(1<<20), grpc.WithInitialConnWindowSize(1<<20),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(messageBytesMax)))...)
}

func (c *Client) dial(ctx context.Context, _ string) (net.Conn, error) {
	network, address := "tcp", strings.TrimSpace(c.endpoint)
	if path, ok := strings.CutPrefix(address, "unix://"); ok {
		network, address = "unix", path
	}
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &socket{Conn: conn}, nil
}

// describe lets the sidecar check that no proxy lies between it and this client.
func (s *socket) describe() *pb.ClientSocket {
	host, _ := os.ReadFile("/proc/sys/kernel/hostname") // only Linux has it
	described := &pb.ClientSocket{HostName: strings.TrimSpace(string(host))}
	if tcp, ok := s.Conn.LocalAddr().(*net.TCPAddr); ok {
		described.Ip, described.Port = tcp.AddrPort().Addr().Unmap().AsSlice(), int32(tcp.Port)
	} else {
		described.Device, described.Inode = fileID(s.RemoteAddr().String())
	}
	return described
}
