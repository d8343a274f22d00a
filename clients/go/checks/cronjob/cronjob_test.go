// Package cronjob checks the table of schedules that the sidecar is tested with against robfig/cron, the library
// with which Kubernetes evaluates a CronJob.
package cronjob

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/robfig/cron/v3"
)

const table = "../../../../sidecar/job/src/test/resources/cronjob.txt"

var update = flag.Bool("update", false, "write the times of the table again")

// next returns the next times of a schedule, or nothing if it is invalid or never runs.
func next(t *testing.T, text, zone, after string) string {
	at, err := time.Parse(time.RFC3339, after)
	if err != nil {
		t.Fatal(err)
	}
	location, err := time.LoadLocation(zone)
	if err != nil {
		t.Fatal(err)
	}
	schedule, err := cron.ParseStandard(text)
	if err != nil {
		return ""
	}
	var times []string
	for at = at.In(location); len(times) < 5; {
		if at = schedule.Next(at); at.IsZero() {
			return ""
		}
		times = append(times, at.Format("2006-01-02T15:04Z07:00"))
	}
	return strings.Join(times, " ")
}

func TestTheTableHasTheTimesOfACronJob(t *testing.T) {
	text, err := os.ReadFile(table)
	if err != nil {
		t.Fatal(err)
	}
	var written strings.Builder
	for line := range strings.Lines(string(text)) {
		wanted := line
		if fields := strings.Split(line, "|"); !strings.HasPrefix(line, "#") {
			wanted = fmt.Sprintf("%s|%s\n", strings.Join(fields[:3], "|"), next(t, fields[0], fields[1], fields[2]))
		}
		if wanted != line && !*update {
			t.Errorf("the table has\n%sbut a CronJob has\n%srun this test with -update", line, wanted)
		}
		written.WriteString(wanted)
	}
	if *update {
		if err := os.WriteFile(table, []byte(written.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
