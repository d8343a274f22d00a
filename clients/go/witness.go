package synod

import (
	"io"
	"net"
	"os"
	"strings"

	pb "synod.dev/synod.git/clients/go/coordinationv1"
)

// witnessesMax limits the files of a session whose attempts to resume keep failing.
const witnessesMax = 16

// witnesses show the sidecar that this process lives. The sidecar frees the locks of a client whose socket is closed,
// but gRPC and firewalls close sockets too. So the client names a socket only together with something that stays open
// until the work or the process ends: a UDP socket for TCP, and a second descriptor for a Unix socket.
//
// The sidecar may rely on the witness of a failed attempt, so each stays open until a later attempt has succeeded.
type witnesses []io.Closer

// describe lets the sidecar check that no proxy lies between it and this client. It returns nil without a witness.
func (w *witnesses) describe(conn net.Conn) *pb.ClientSocket {
	if len(*w) >= witnessesMax {
		return nil
	}
	host, _ := os.ReadFile("/proc/sys/kernel/hostname") // only Linux has it
	described := &pb.ClientSocket{HostName: strings.TrimSpace(string(host))}
	if unix, isUnix := conn.(*net.UnixConn); isUnix {
		duplicate, err := unix.File()
		if err != nil {
			return nil
		}
		*w = append(*w, duplicate)
		described.Device, described.Inode = fileID(conn.RemoteAddr().String())
		return described
	}
	local, isTCP := conn.LocalAddr().(*net.TCPAddr)
	if !isTCP || !local.IP.IsLoopback() {
		return nil
	}
	port, err := w.udpPort(local.IP)
	if err != nil {
		return nil
	}
	described.Ip, described.Port = local.AddrPort().Addr().Unmap().AsSlice(), int32(local.Port)
	described.WitnessPort = int32(port)
	return described
}

// udpPort returns the port of the newest witness, which it first binds unless it has this address.
func (w *witnesses) udpPort(ip net.IP) (int, error) {
	if len(*w) > 0 {
		if newest, isUDP := (*w)[len(*w)-1].(*net.UDPConn); isUDP {
			if address := newest.LocalAddr().(*net.UDPAddr); address.IP.Equal(ip) {
				return address.Port, nil
			}
		}
	}
	witness, err := net.ListenUDP("udp", &net.UDPAddr{IP: ip}) // without SO_REUSEADDR, and closed on exec
	if err != nil {
		return 0, err
	}
	*w = append(*w, witness)
	return witness.LocalAddr().(*net.UDPAddr).Port, nil
}

// closeAllBut keeps this number of the newest ones.
func (w *witnesses) closeAllBut(count int) {
	for ; len(*w) > count; *w = (*w)[1:] {
		_ = (*w)[0].Close() // it has no data to lose
	}
}
