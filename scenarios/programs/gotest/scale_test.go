//go:build expensive && linux

package gotest

import (
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"schism/checker"
)

// cpuTimeOf returns the CPU time of f, with that of the processes for which it has waited.
func cpuTimeOf(f func()) time.Duration {
	used := func() (sum time.Duration) {
		for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
			var u syscall.Rusage
			_ = syscall.Getrusage(who, &u)
			sum += time.Duration(u.Utime.Nano() + u.Stime.Nano())
		}
		return sum
	}
	before := used()
	f()
	return used() - before
}

func runCommand(b *testing.B, line string) {
	words := strings.Fields(line)
	if out, err := exec.Command(words[0], words[1:]...).CombinedOutput(); err != nil {
		b.Fatalf("%s: %v\n%s", line, err, out)
	}
}

const scaleModule = "module scale\n\ngo 1.27\n"

// compareSeeds reports the CPU time of one seed of a package, without the build, and that of one plain process with all
// its tests. data is the content of testdata/data.
func compareSeeds(b *testing.B, seeds int, source, data string) {
	enterModule(b, map[string]string{"go.mod": scaleModule, "a_test.go": source, "testdata/data": data})
	runCommand(b, "go test -c -vet=off -o plain")
	buildOnly := func() { run(b, checker.Unknown, "-p 1 -run ^$") } // without a test, there is no verdict
	buildOnly()
	plainRuns := 2 + seeds/20
	var ours, plain time.Duration
	for b.Loop() {
		ours += cpuTimeOf(func() { run(b, checker.Valid, fmt.Sprint("-p 1 -seeds 1-", seeds)) }) - cpuTimeOf(buildOnly)
		for range plainRuns {
			plain += cpuTimeOf(func() { runCommand(b, "./plain") })
		}
	}
	reportTimes(b, ours/time.Duration(seeds), plain/time.Duration(plainRuns))
}

func reportTimes(b *testing.B, ours, plain time.Duration) {
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(1000*ours.Seconds()/float64(b.N), "cpu-ms")
	b.ReportMetric(1000*plain.Seconds()/float64(b.N), "plain-cpu-ms")
}

const fanOutSource = `package scale

import ("sync"; "testing")

func TestFanOut(t *testing.T) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	start := make(chan bool)
	for range %d {
		wg.Go(func() { <-start; mu.Lock(); mu.Unlock() })
	}
	close(start)
	wg.Wait()
}`

func BenchmarkScaleGoroutines(b *testing.B) {
	for _, n := range []int{10, 10_000, 100_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) { compareSeeds(b, 20+20_000/n, fmt.Sprintf(fanOutSource, n), "") })
	}
}

// Each sleep is a step. Each connection has a reader with a deadline.
const connectionsSource = `package scale

import ("net"; "testing"; "time")

func TestSteps(t *testing.T) {
	l, _ := net.Listen("tcp", "127.0.0.1:0")
	for range %d {
		client, _ := net.Dial("tcp", l.Addr().String())
		server, _ := l.Accept()
		defer client.Close()
		server.SetDeadline(time.Now().Add(time.Hour))
		go server.Read(make([]byte, 1))
	}
	for range 100_000 {
		time.Sleep(time.Nanosecond)
	}
}`

func BenchmarkScaleConnections(b *testing.B) {
	for _, n := range []int{0, 400} {
		b.Run(fmt.Sprint(n), func(b *testing.B) { compareSeeds(b, 20, fmt.Sprintf(connectionsSource, n), "") })
	}
}

const slowInitSource = `package scale

import ("regexp"; "testing")

var patterns [500]*regexp.Regexp

func init() {
	for i := range patterns {
		patterns[i] = regexp.MustCompile("^(key|name)-[a-z]{1,12}(-[0-9]+)?$")
	}
}
`

func BenchmarkScaleTests(b *testing.B) {
	for _, n := range []int{10, 100} {
		source := slowInitSource
		for i := range n {
			source += fmt.Sprintf("func Test%d(*testing.T) { patterns[%[1]d].MatchString(`key-a`) }\n", i)
		}
		b.Run(fmt.Sprint(n), func(b *testing.B) { compareSeeds(b, 20, source, "") })
	}
}

const headerSource = `package scale

import ("os"; "testing")

func TestHeader(t *testing.T) {
	f, _ := os.Open("testdata/data")
	if _, err := f.Read(make([]byte, 16)); err != nil { t.Error(err) }
}`

func BenchmarkScaleTestdata(b *testing.B) {
	for _, n := range []int{1, 100} {
		data := strings.Repeat("x", n<<20)
		b.Run(fmt.Sprint(n, "MiB"), func(b *testing.B) { compareSeeds(b, 500, headerSource, data) })
	}
}

// BenchmarkScalePackages compares whole commands, with one seed, on packages that have not changed.
func BenchmarkScalePackages(b *testing.B) {
	for _, n := range []int{1, 10} {
		files := map[string]string{"go.mod": scaleModule}
		for i := range n {
			files[fmt.Sprintf("p%d/a_test.go", i)] = fmt.Sprintf(fanOutSource, 10)
		}
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			enterModule(b, files)
			simulate := func() { run(b, checker.Valid, "-seed 1 ./...") }
			goTest := func() { runCommand(b, "go test -count=1 ./...") }
			simulate()
			goTest()
			var ours, plain time.Duration
			for b.Loop() {
				ours += cpuTimeOf(simulate)
				plain += cpuTimeOf(goTest)
			}
			reportTimes(b, ours, plain)
		})
	}
}
