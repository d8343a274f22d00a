// Load makes the reads, writes and locks of bench/run with the Go client of Synod or of etcd, in the same way as the
// class LoadRun does with the clients for Java. Each argument is the address of the member of one client.
//
// It prints "started" when the load has begun. It answers each line of its input with the number of operations that
// have ended, and the first line begins the measurement. At the end of the input, it waits for the open operations,
// prints the nanoseconds of each measured one, and exits. The first failed operation ends the program.
package main

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const patience = time.Minute

var (
	system   = flag.String("system", "", "synod or etcd")
	work     = flag.String("work", "", "read, write or lock")
	underWay = flag.Int("under-way", 1, "the number of parallel operations, unless the rate is fixed")
	names    = flag.Int("names", 1, "the number of values or locks")
	rate     = flag.Int("rate", 0, "operations in a second; 0: each starts when the previous one has ended")
	value    = make([]byte, 256)
)

type load struct {
	clients []client
	running sync.WaitGroup
	over    atomic.Bool

	mutex     sync.Mutex
	latencies []time.Duration
}

func main() {
	flag.Parse()
	var l load
	for _, endpoint := range flag.Args() {
		c, err := connect(*system, endpoint)
		check(err)
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		check(c.lock(ctx, "connected")) // so that the load finds a connection and a session
		cancel()
		l.clients = append(l.clients, c)
	}
	if *rate > 0 {
		l.running.Go(l.atRate)
	} else {
		for i := range *underWay {
			l.running.Go(func() { l.repeat(i) })
		}
	}
	fmt.Println("started")

	first := -1
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		ended := l.ended()
		if first < 0 {
			first = ended
		}
		fmt.Println(ended)
	}
	l.over.Store(true)
	l.running.Wait()
	out := bufio.NewWriter(os.Stdout)
	for _, latency := range l.latencies[max(first, 0):] {
		fmt.Fprintln(out, latency.Nanoseconds())
	}
	check(out.Flush())
	for _, c := range l.clients {
		check(c.Close())
	}
}

func (l *load) repeat(loop int) {
	for !l.over.Load() {
		name := loop % *names
		if *work != "lock" {
			name = rand.IntN(*names)
		}
		l.operate(loop, name, time.Now())
	}
}

// atRate counts the time of each operation from when it should have started.
func (l *load) atRate() {
	began := time.Now()
	for i := 0; !l.over.Load(); i++ {
		due := began.Add(time.Duration(i) * time.Second / time.Duration(*rate))
		sleepUntil(due)
		l.running.Go(func() { l.operate(i, i%*names, due) })
	}
}

// sleepUntil sleeps in the kernel, because the timers of an idle Go program can be a millisecond late.
func sleepUntil(due time.Time) {
	for left := time.Until(due); left > 0; left = time.Until(due) {
		pause := syscall.NsecToTimespec(left.Nanoseconds())
		if err := syscall.Nanosleep(&pause, nil); err != syscall.EINTR {
			check(err)
		}
	}
}

func (l *load) operate(turn, name int, began time.Time) {
	c := l.clients[turn%len(l.clients)]
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	switch *work {
	case "read":
		check(c.read(ctx, "value-"+strconv.Itoa(name)))
	case "write":
		check(c.write(ctx, "value-"+strconv.Itoa(name), value))
	case "lock":
		check(c.lock(ctx, "lock-"+strconv.Itoa(name)))
	default:
		log.Fatalf("-work is %q; allowed: read, write, lock", *work)
	}
	latency := time.Since(began)
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.latencies = append(l.latencies, latency)
}

func (l *load) ended() int {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return len(l.latencies)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
