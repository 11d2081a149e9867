package command

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// BenchmarkCheck measures the CPU time and the peak memory of the command on long valid histories of five clients.
func BenchmarkCheck(b *testing.B) {
	for _, bench := range []struct {
		model      string
		operations int
		timeouts   int // in percent
	}{
		{"register", 1_000, 0}, {"register", 10_000, 0}, {"register", 100_000, 0}, {"register", 1_000_000, 0},
		{"set", 100_000, 1}, {"queue", 100_000, 1}, {"counter", 100_000, 0}, {"counter", 100_000, 1},
		{"bank", 100_000, 1}, {"etcd", 10_000, 8}, {"list-append", 1_000_000, 0},
	} {
		b.Run(fmt.Sprintf("%s/ops=%d/timeouts=%d", bench.model, bench.operations, bench.timeouts), func(b *testing.B) {
			dir := b.TempDir()
			g := &historyGenerator{Rand: rand.New(rand.NewPCG(1, 1)), model: bench.model, left: bench.operations,
				timeouts: bench.timeouts, lists: make(map[int][]int)}
			args := []string{"check", dir, "--model", bench.model}
			if bench.model == "bank" {
				g.numbers, args = [3]int{1e5, 1e5, 1e5}, append(args, "--init", "0=100000 1=100000 2=100000")
			}
			if bench.model == "etcd" {
				generate(b, filepath.Join(dir, "client-1", "operations.json"), g.writeEtcd)
				generate(b, filepath.Join(dir, "client-1", "watch.json"), g.writeWatch)
			} else {
				generate(b, filepath.Join(dir, "history.edn"), g.writeEvents)
			}
			for b.Loop() {
				c := exec.Command("schism", args...)
				if out, err := c.CombinedOutput(); err != nil {
					b.Fatalf("%v\n%s", err, out)
				}
				b.ReportMetric((c.ProcessState.UserTime() + c.ProcessState.SystemTime()).Seconds(), "CPU-s")
				b.ReportMetric(float64(c.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)*1024/1e6, "peak-MB")
			}
		})
	}
}

// generate creates a file with the output of write.
func generate(b *testing.B, name string, write func(io.Writer)) {
	made := os.MkdirAll(filepath.Dir(name), 0o700)
	file, err := os.Create(name)
	w := bufio.NewWriter(file)
	write(w)
	if err := errors.Join(made, err, w.Flush(), file.Close()); err != nil {
		b.Fatal(err)
	}
}

// historyGenerator writes the history of a correct object.
type historyGenerator struct {
	*rand.Rand
	model          string
	left, timeouts int
	numbers        [3]int
	lists          map[int][]int
	responses      []string
}

// writeEvents writes Jepsen's events. Half of the operations that time out take effect.
func (g *historyGenerator) writeEvents(w io.Writer) {
	var clients [5]struct {
		phase          int
		f, value, kind string
		effect         func() any
	}
	for g.left > 0 {
		process := g.IntN(len(clients))
		c := &clients[process]
		switch c.phase = (c.phase + 1) % 3; c.phase {
		case 1:
			g.left--
			c.f, c.value, c.effect = g.operation()
			c.kind = "invoke"
		case 2:
			if c.kind = "info"; g.IntN(100) >= g.timeouts {
				c.kind, c.value = "ok", fmt.Sprint(c.effect())
			} else if g.IntN(2) == 0 {
				c.effect()
			}
			continue
		}
		fmt.Fprintf(w, "{:process %d, :type :%s, :f :%s, :value %s}\n", process, c.kind, c.f, c.value)
	}
}

// operation returns an operation, and a function that performs it. Half are reads, but a set is read ten times.
func (g *historyGenerator) operation() (f, value string, effect func() any) {
	unique, amount, reads, n := g.left, 1+g.IntN(5), g.IntN(2) == 0, &g.numbers
	push := func() any { g.lists[0] = append(g.lists[0], unique); return unique }
	switch {
	case g.model == "list-append":
		a, b := g.left/32+g.IntN(8), g.left/32+g.IntN(8)
		txn := func(list any) string { return fmt.Sprintf("[[:append %d %d] [:r %d %v]]", a, unique, b, list) }
		return "txn", txn("nil"), func() any { g.lists[a] = append(g.lists[a], unique); return txn(g.lists[b]) }
	case g.model == "set" && g.left%10_000 == 100:
		return "read", "nil", func() any { return g.lists[0] }
	case g.model == "set":
		return "add", fmt.Sprint(unique), push
	case g.model == "queue" && reads:
		return "dequeue", "nil", func() (head any) {
			if head = "nil"; len(g.lists[0]) > 0 {
				head, g.lists[0] = g.lists[0][0], g.lists[0][1:]
			}
			return head
		}
	case g.model == "queue":
		return "enqueue", fmt.Sprint(unique), push
	case g.model == "bank" && reads:
		return "read", "nil", func() any { return fmt.Sprintf("{0 %d, 1 %d, 2 %d}", n[0], n[1], n[2]) }
	case g.model == "bank":
		from, to := g.IntN(3), g.IntN(3)
		value = fmt.Sprintf("{:from %d, :to %d, :amount %d}", from, to, amount)
		return "transfer", value, func() any { n[from] -= amount; n[to] += amount; return value }
	case g.model == "counter" && !reads:
		return "add", fmt.Sprint(amount), func() any { n[0] += amount; return amount }
	case reads && n[0] != 0 || g.model == "counter":
		return "read", "nil", func() any { return n[0] }
	}
	return "write", fmt.Sprint(unique), func() any { n[0] = unique; return unique }
}

// writeEtcd writes puts to 100 keys. Of those that time out, seven in eight take effect, long after their calls.
func (g *historyGenerator) writeEtcd(w io.Writer) {
	for i := range g.left {
		put, revision := fmt.Sprintf(`"Key":"k%d","Value":{"Value":"%d"}`, g.IntN(100), i), len(g.responses)+2
		lost, call := i%100 < g.timeouts, i-g.IntN(3)
		output := fmt.Sprintf(`"Txn":{"Results":[{}]},"Revision":%d`, revision)
		if lost {
			output, call = `"Error":"timed out"`, i-g.IntN(1000)
		}
		fmt.Fprintf(w, `{"ClientId":%d,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation",`+
			`"Put":{%s}}]}},"Call":%d,"Output":{%s},"Return":%d}`+"\n", i%5, put, call, output, i+g.IntN(3))
		if !lost || g.IntN(8) > 0 {
			event := fmt.Sprintf(`{"Type":"put-operation",%s,"Revision":%d}`, put, revision)
			g.responses = append(g.responses, `{"Events":[`+event+`]}`)
		}
	}
}

// writeWatch writes a watch on all keys of writeEtcd.
func (g *historyGenerator) writeWatch(w io.Writer) {
	fmt.Fprintf(w, `{"Request":{"Revision":1,"WithPrefix":true},"Responses":[%s]}`, strings.Join(g.responses, ","))
}
