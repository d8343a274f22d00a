// Outside is a server for HTTP and gRPC, or a client: outside MODE ADDRESS [NUMBER OF THE POD].
//
// The programs in this folder have the same protocol. A request names the milliseconds that it takes: as the parameter
// ms, or as the service of a health check, whose status is the number of the pod. Clients subtract that from the time
// of an answer, so that only the wait remains.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	health "google.golang.org/grpc/health/grpc_health_v1"
)

type server struct {
	health.UnimplementedHealthServer
	pod int
}

func work(millis string) {
	number, _ := strconv.Atoi(millis)
	time.Sleep(time.Duration(number) * time.Millisecond)
}

func (s server) Check(_ context.Context, request *health.HealthCheckRequest) (*health.HealthCheckResponse, error) {
	work(request.Service)
	return &health.HealthCheckResponse{Status: health.HealthCheckResponse_ServingStatus(s.pod)}, nil
}

// serve ends at once at TERM, like most servers.
func serve(address string, pod int) {
	calls := grpc.NewServer()
	health.RegisterHealthServer(calls, server{pod: pod})
	http.Handle("/grpc.health.v1.Health/", calls)
	http.HandleFunc("/events", func(out http.ResponseWriter, request *http.Request) {
		out.Header().Set("Content-Type", "text/event-stream")
		for ; request.Context().Err() == nil; work("100") {
			fmt.Fprint(out, "data: tick\n\n")
			out.(http.Flusher).Flush()
		}
	})
	http.HandleFunc("/streamed", func(out http.ResponseWriter, request *http.Request) {
		out.Header().Set("Content-Type", "text/event-stream")
		out.(http.Flusher).Flush()
		work(request.FormValue("ms"))
		fmt.Fprint(out, "pod ", pod)
	})
	http.HandleFunc("/", func(out http.ResponseWriter, request *http.Request) {
		work(request.FormValue("ms"))
		fmt.Fprint(out, "pod ", pod)
	})
	var protocols http.Protocols
	protocols.SetHTTP1(true)
	protocols.SetUnencryptedHTTP2(true)
	log.Fatal((&http.Server{Addr: address, Protocols: &protocols}).ListenAndServe())
}

func post(url string) (string, error) {
	response, err := http.Post(url, "text/plain", strings.NewReader("order"))
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return string(body), err
}

func report(millis int64, call func(millis string) (string, error)) {
	sent := time.Now().UnixMilli()
	answer, err := call(fmt.Sprint(millis))
	if err != nil {
		answer = strconv.Quote(err.Error())
	}
	fmt.Println(sent, time.Now().UnixMilli()-millis, answer)
}

func main() {
	mode, address := os.Args[1], os.Args[2]
	call := func(millis string) (string, error) { return post("http://" + address + "/?ms=" + millis) }
	switch mode {
	case "serve":
		pod, _ := strconv.Atoi(os.Args[3])
		serve(address, pod)
	case "events":
		for ; ; work("100") {
			response, err := http.Get("http://" + address + "/events")
			if err == nil {
				_, err = io.Copy(io.Discard, response.Body)
				response.Body.Close()
			}
			log.Print(err)
		}
	case "streamed": // as a client of MCP
		call = func(millis string) (string, error) { return post("http://" + address + "/streamed?ms=" + millis) }
	case "flood", "visitors": // a new connection for each request
		http.DefaultTransport.(*http.Transport).DisableKeepAlives = true
		for range time.Tick(time.Second / map[string]time.Duration{"flood": 500, "visitors": 20}[mode]) {
			go report(5, call)
		}
	case "grpc":
		channel, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			log.Fatal(err)
		}
		stub := health.NewHealthClient(channel)
		call = func(millis string) (string, error) {
			response, err := stub.Check(context.Background(), &health.HealthCheckRequest{Service: millis})
			return fmt.Sprint("pod ", int(response.GetStatus())), err
		}
	}
	for range 4 {
		go func() {
			for {
				report([]int64{5, 5, 5, 500}[rand.IntN(4)], call)
			}
		}()
	}
	select {}
}
