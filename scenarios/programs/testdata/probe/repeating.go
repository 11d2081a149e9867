package main

import (
	"fmt"
	"hash/maphash"
	"iter"
	"math/rand"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"time"
	"unique"
	"weak"
)

var (
	garbage []byte
	sum     int
)

func mix(n int) { sum = sum*31 + n }

var repeating = map[string]func(){
	"goroutines": func() {
		var mu sync.Mutex
		var wg sync.WaitGroup
		pool := sync.Pool{New: func() any { return rand.Int() }}
		for i := range 400 {
			wg.Go(func() {
				if i%100 == 0 {
					runtime.LockOSThread()
				}
				next, stop := iter.Pull(slices.Values([]int{1, 2, 3}))
				defer stop()
				for n, ok := next(); ok; n, ok = next() {
					x := pool.Get().(int)
					mu.Lock()
					garbage = make([]byte, 32<<10)
					mix(i + x)
					time.Sleep(time.Duration(n) * time.Microsecond)
					mu.Unlock()
					pool.Put(x)
				}
			})
		}
		wg.Wait()
		fmt.Println(sum)
	},
	"maps": func() {
		pointers, boxed, words, shared := map[*[5]int]int{}, map[any]int{}, map[string]int{}, new(sync.Map)
		var hash maphash.Hash
		for i := range 400 {
			garbage = make([]byte, 64<<10)
			pointers[new([5]int)], boxed[struct{ a, b *int }{new(int), nil}], words[fmt.Sprint(i)] = i, i, i
			shared.Store(make(chan int), i)
			mix(int(maphash.Comparable(hash.Seed(), new([5]int))))
			maphash.ComparableHasher[struct{ p *[5]int }]{}.Hash(&hash, struct{ p *[5]int }{new([5]int)})
			for _, c := range fmt.Sprintf("%p %v", new([5]int), struct{ p *[5]int }{new([5]int)}) {
				mix(int(c))
			}
			time.Sleep(time.Millisecond)
		}
		for _, m := range []any{pointers, boxed, words} {
			for _, i := range reflect.ValueOf(m).Seq2() {
				mix(int(i.Int()))
			}
		}
		for key := range pointers {
			delete(pointers, key)
		}
		if len(pointers) > 0 {
			panic("maps are broken")
		}
		for _, i := range shared.Range {
			mix(i.(int))
		}
		fmt.Println(sum, hash.Sum64(), maphash.String(maphash.MakeSeed(), "x"))
	},
	"timers": func() {
		for range 1500 {
			first := time.After(time.Millisecond)
			garbage = make([]byte, 16<<10)
			select {
			case <-first:
				mix(1)
			case <-time.After(time.Millisecond):
				mix(2)
			}
		}
		fmt.Println(sum)
	},
	"collector": func() {
		w := weak.Make(new([9]int))
		for i := range 300 {
			runtime.SetFinalizer(new([9]int), func(*[9]int) { mix(i) })
			unique.Make(fmt.Sprint(i % 7))
			go runtime.ReadMemStats(new(runtime.MemStats))
			garbage = make([]byte, 64<<10)
			runtime.Gosched()
			mix(rand.Int())
		}
		fmt.Println(sum, w.Value() == nil, runtime.NumCPU(), runtime.GOMAXPROCS(0))
	},
	"polling": func() {
		for start := time.Now(); time.Since(start) < 50*time.Millisecond; {
			mix(1)
		}
		fmt.Println(sum)
	},
}
