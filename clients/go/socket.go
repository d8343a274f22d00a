package synod

import (
	"context"
	"net"
	"os"
	"strings"
	"sync/atomic"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// socket is a connection to the sidecar, and also its local address, by which a stream finds it.
//
// The sidecar frees the locks of a client that closes its socket, and gRPC closes sockets by itself. So the
// holds must be lost before that, however long the process is paused in between.
type socket struct {
	net.Conn
	closed atomic.Bool
}

func (s *socket) LocalAddr() net.Addr { return s }
func (s *socket) Network() string     { return s.Conn.LocalAddr().Network() }
func (s *socket) String() string      { return s.Conn.LocalAddr().String() }

func (s *socket) Close() error {
	s.closed.Store(true)
	return s.Conn.Close()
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
