package synod

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// guaranteeCases returns the rows of the table that all implementations share. The first has the names of the columns.
func guaranteeCases(t *testing.T) (rows [][]string) {
	text, err := os.ReadFile(cmp.Or(os.Getenv("GUARANTEE_CASES"), "../../tests/clients/guarantee-cases.txt"))
	if err != nil {
		t.Fatal(err)
	}
	separator := regexp.MustCompile(` *\| *`)
	for _, line := range strings.Split(string(text), "\n") {
		if line != "" && line[0] != '#' {
			rows = append(rows, separator.Split(line, -1))
		}
	}
	return rows
}

func TestAGuaranteeCountsAsTheTableSays(t *testing.T) {
	rows := guaranteeCases(t)
	own := slices.Index(rows[0], "go")
	for _, row := range rows[1:] {
		t.Run(row[1], func(t *testing.T) {
			number := func(text string) int64 {
				n, err := strconv.ParseInt(text, 10, 64)
				if err != nil {
					t.Fatal(err)
				}
				return n
			}
			millis := func(text string) time.Duration { return time.Duration(number(text)) * time.Millisecond }
			g, at := newGuarantee(millis(row[0])), now()
			for _, event := range strings.Split(row[1], ", ") {
				switch words := strings.Fields(event); words[0] {
				case "send":
					g.ping(at)
				case "answer":
					g.pong(number(words[1]), millis(words[2]))
				case "pass":
					at = at.add(millis(words[1]))
				case "sleep":
					at.wall = at.wall.Add(millis(words[1]))
				case "back":
					at.wall = at.wall.Add(-millis(words[1]))
				default:
					t.Fatalf("the event is unknown: %s", event)
				}
			}
			if got, want := g.left(at), millis(row[own]); got != want {
				t.Fatalf("got %v, want %v", got, want)
			}
		})
	}
}
