// probe is what the check of the cluster runs in pods: it serves its name, and looks around.
package main

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"time"
)

const usage = `probe serve                 answers on port 8080 with the pod's name
probe sleep                 does nothing until it is ended
probe lookup NAME           prints addresses
probe get URL               prints what is answered
probe reach ADDRESS         ends well if the address (host:port) takes a connection
probe write FILE TEXT       writes
probe read FILE             prints
probe fill                  takes memory until it is ended`

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string) error {
	switch {
	case len(args) == 1 && args[0] == "serve":
		name, err := os.Hostname()
		if err != nil {
			return err
		}
		return http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintln(w, "hello from", name)
		}))
	case len(args) == 1 && args[0] == "sleep":
		for {
			time.Sleep(time.Hour)
		}
	case len(args) == 2 && args[0] == "lookup":
		addresses, err := net.LookupHost(args[1])
		fmt.Println(addresses)
		return err
	case len(args) == 2 && args[0] == "get":
		return get(args[1])
	case len(args) == 2 && args[0] == "reach":
		connection, err := net.DialTimeout("tcp", args[1], 3*time.Second)
		if err != nil {
			return err
		}
		return connection.Close()
	case len(args) == 3 && args[0] == "write":
		return os.WriteFile(args[1], []byte(args[2]), 0o600)
	case len(args) == 2 && args[0] == "read":
		text, err := os.ReadFile(args[1])
		fmt.Println(string(text))
		return err
	case len(args) == 1 && args[0] == "fill":
		for taken := [][]byte{}; ; {
			page := make([]byte, 1<<20)
			for i := range page {
				page[i] = 1
			}
			taken = append(taken, page)
		}
	}
	return fmt.Errorf("%s", usage)
}

func get(url string) error {
	client := http.Client{Timeout: 3 * time.Second}
	answer, err := client.Get(url)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	_, err = io.Copy(os.Stdout, answer.Body)
	return err
}
