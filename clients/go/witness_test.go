package synod

import (
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func connectedPair(t *testing.T, network, address string) (client, server net.Conn) {
	listener, err := net.Listen(network, address)
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	if client, err = net.Dial(network, listener.Addr().String()); err == nil {
		server, err = listener.Accept()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = errors.Join(client.Close(), server.Close()) })
	return client, server
}

func TestOneWitnessOutlastsAllTCPConnectionsOfASession(t *testing.T) {
	var w witnesses
	first, _ := connectedPair(t, "tcp", "127.0.0.1:0")
	next, _ := connectedPair(t, "tcp", "127.0.0.1:0")
	port := w.describe(first).WitnessPort
	isTaken := func() bool {
		probe, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: int(port)})
		return err != nil || probe.Close() != nil
	}
	if _ = first.Close(); !isTaken() || w.describe(next).WitnessPort != port {
		t.Fatal("the witness has ended with its connection")
	}
	if w.closeAllBut(0); isTaken() {
		t.Fatal("the witness is still open")
	}
}

func TestAUnixSocketStaysOpenUntilItsWitnessIsClosed(t *testing.T) {
	var w witnesses
	folder, err := os.MkdirTemp("", "synod") // the path of t.TempDir can be too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(folder)
	client, server := connectedPair(t, "unix", filepath.Join(folder, "s"))
	read := func(limit time.Duration) error {
		_ = server.SetDeadline(time.Now().Add(limit))
		_, err := server.Read(make([]byte, 1))
		return err
	}
	w.describe(client)
	if _ = client.Close(); !errors.Is(read(10*time.Millisecond), os.ErrDeadlineExceeded) {
		t.Fatal("the sidecar sees a closed socket")
	}
	if w.closeAllBut(0); read(time.Minute) != io.EOF {
		t.Fatal("the socket is still open")
	}
}
