//go:build linux

// Slowdisk runs a program whose syncs can be delayed while it runs.
//
//	slowdisk FILE PROGRAM [ARGUMENT]...
//
// Each fsync and fdatasync of the program first waits for as many milliseconds as FILE contains. A change of the file
// also applies to the syncs that are waiting, so a large number stalls the disk, and 0 ends the stall. Reads and writes
// stay fast, as in the page cache.
//
// The program replaces this process, so it gets all signals. A seccomp filter passes its syncs to a child process. That
// works for any program and without root, on Linux 5.19 or later.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"syscall"
	"time"
	"unsafe"
)

// From linux/prctl.h, linux/seccomp.h and poll.h.
const (
	setNoNewPrivileges = 38
	setModeFilter      = 1
	newListener        = 1 << 3
	waitKillable       = 1 << 5 // as with a real disk, a signal does not interrupt a sync
	returnNotify       = 0x7fc00000
	returnAllow        = 0x7fff0000
	receive            = 0xc0502100
	send               = 0xc0182101
	flagContinue       = 1
	pollIn             = 1
)

var seccomp = map[string]uintptr{"amd64": 317, "arm64": 277}

type notification struct {
	id uint64
	_  [72]byte
}

type waitingSync struct {
	id    uint64
	began time.Time
}

type response struct {
	id    uint64
	_     [12]byte
	flags uint32
}

const (
	childArgument = "--delay-syncs"
	childListener = 3
	pollInterval  = 5 * time.Millisecond
)

// The filter belongs to one thread, and the child ends with the thread that started it.
func init() { runtime.LockOSThread() }

func main() {
	switch {
	case len(os.Args) < 3:
		fail(errors.New("usage: slowdisk FILE PROGRAM [ARGUMENTS]"))
	case os.Args[1] == childArgument:
		fail(delaySyncs(os.Args[2]))
	default:
		fail(run(os.Args[1], os.Args[2:]))
	}
}

func fail(err error) {
	fmt.Fprintln(os.Stderr, "slowdisk:", err)
	os.Exit(1)
}

// run returns only if it fails.
func run(file string, command []string) error {
	program, err := exec.LookPath(command[0])
	if err != nil {
		return err
	}
	listener, err := filterSyncs()
	if err != nil {
		return fmt.Errorf("syncs cannot be filtered, which needs Linux 5.19 or later: %w", err)
	}
	child := exec.Command("/proc/self/exe", childArgument, file)
	// The child has one goroutine with raw system calls, because changes of threads would distort short delays.
	child.Env = []string{"GOMAXPROCS=1", "GODEBUG=asyncpreemptoff=1"}
	child.Stderr = os.Stderr
	child.ExtraFiles = []*os.File{listener}
	child.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := child.Start(); err != nil {
		return err
	}
	return syscall.Exec(program, command, os.Environ())
}

func filterSyncs() (*os.File, error) {
	call, known := seccomp[runtime.GOARCH]
	if !known {
		return nil, errors.ErrUnsupported
	}
	const jumpIfEqual = syscall.BPF_JMP | syscall.BPF_JEQ | syscall.BPF_K
	filter := []syscall.SockFilter{
		{Code: syscall.BPF_LD | syscall.BPF_W | syscall.BPF_ABS}, // the number of the system call
		{Code: jumpIfEqual, K: syscall.SYS_FSYNC, Jt: 2},
		{Code: jumpIfEqual, K: syscall.SYS_FDATASYNC, Jt: 1},
		{Code: syscall.BPF_RET | syscall.BPF_K, K: returnAllow},
		{Code: syscall.BPF_RET | syscall.BPF_K, K: returnNotify},
	}
	program := syscall.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	if _, _, errno := syscall.RawSyscall6(syscall.SYS_PRCTL, setNoNewPrivileges, 1, 0, 0, 0, 0); errno != 0 {
		return nil, errno
	}
	listener, _, errno := syscall.RawSyscall(call, setModeFilter, newListener|waitKillable,
		uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return nil, errno
	}
	return os.NewFile(listener, "listener"), nil
}

// delaySyncs returns only if it fails. ENOENT means that the caller of a sync was interrupted or has ended.
func delaySyncs(file string) error {
	var waiting []waitingSync
	for {
		pause := time.Hour
		if len(waiting) > 0 {
			pause = min(delay(file)-time.Since(waiting[0].began), pollInterval)
		}
		if pause <= 0 {
			resume(waiting[0].id)
			waiting = waiting[1:]
		} else if awaitSync(pause) {
			var sync notification
			switch errno := ioctl(receive, unsafe.Pointer(&sync)); errno {
			case 0:
				waiting = append(waiting, waitingSync{sync.id, time.Now()})
			case syscall.EINTR, syscall.ENOENT:
			default:
				return errno
			}
		}
	}
}

// awaitSync returns whether a sync has begun within this time.
func awaitSync(limit time.Duration) bool {
	polled := struct {
		file          int32
		wanted, found int16
	}{childListener, pollIn, 0}
	timeout := syscall.NsecToTimespec(int64(limit))
	_, _, errno := syscall.RawSyscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&polled)), 1,
		uintptr(unsafe.Pointer(&timeout)), 0, 0, 0)
	return errno == 0 && polled.found&pollIn != 0
}

func resume(id uint64) {
	errno := syscall.EINTR
	for errno == syscall.EINTR {
		errno = ioctl(send, unsafe.Pointer(&response{id: id, flags: flagContinue}))
	}
	if errno != 0 && errno != syscall.ENOENT {
		fail(errno)
	}
}

func delay(file string) time.Duration {
	text, err := os.ReadFile(file)
	if err != nil {
		fail(err)
	}
	millis, err := strconv.ParseInt(string(text), 10, 64)
	if err != nil {
		fail(err)
	}
	return time.Duration(millis) * time.Millisecond
}

func ioctl(request uintptr, argument unsafe.Pointer) syscall.Errno {
	_, _, errno := syscall.RawSyscall(syscall.SYS_IOCTL, childListener, request, uintptr(argument))
	return errno
}
