package synod

import (
	"context"
	"net"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials/insecure"
)

// The deletion of many keys is one message of a watch.
const messageBytesMax = 20 << 20

// socket is a connection to the sidecar, and also its local address, by which a stream finds it.
type socket struct{ net.Conn }

func (s *socket) LocalAddr() net.Addr { return s }
func (s *socket) Network() string     { return s.Conn.LocalAddr().Network() }
func (s *socket) String() string      { return s.Conn.LocalAddr().String() }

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
