// A server with a handler for an HTTP job.
package main

import (
	"crypto/hmac"
	"log"
	"net/http"
	"os"
	"time"
)

func report(w http.ResponseWriter, r *http.Request) {
	if s := os.Getenv("SYNOD_JOB_SECRET"); s != "" && hmac.Equal([]byte(r.Header.Get("Synod-Secret")), []byte(s)) {
		time.Sleep(2 * time.Second)
		return
	}
	w.WriteHeader(http.StatusForbidden)
}

func main() {
	http.HandleFunc("/jobs/report", report)
	log.Fatal(http.ListenAndServe(":8002", nil))
}
