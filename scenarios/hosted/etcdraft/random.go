package etcdraft

import (
	"crypto/rand"
	"encoding/binary"
	"math/bits"
	rand2 "math/rand/v2"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
)

// The library draws election timeouts from crypto/rand.Reader, which all runs of a process share, and does not say for
// which node. So each step of a server has a lane of its own, with the random numbers of that server. The reader finds
// the lane on its stack: between Lend and the step there is a call of lane.zero or lane.one for each binary digit of
// the number of the lane, the lowest first. Lane 0, which is mostly free, has none. This takes half a microsecond for
// each of the rare draws, and lets the runs on different processors go on at the same time.
type lane uint32

// laneBits is the greatest number of binary digits of a lane.
const laneBits = 5

var (
	// busy has a bit for each lane in use, and lenders the random numbers of each.
	busy    atomic.Uint32
	lenders [1 << laneBits]*rand2.PCG
	install = sync.OnceFunc(func() { rand.Reader = borrowed{} })
)

// Lend calls step, in which the library draws its random numbers from source. A machine that calls the library by
// itself must do so within Lend.
//
//go:noinline
func Lend(source *rand2.PCG, step func()) {
	install()
	l := takeLane()
	defer busy.And(^uint32(1 << l)) // also if the library panics, which is a finding
	lenders[l] = source
	l.run(step)
}

// takeLane returns a free lane.
func takeLane() lane {
	for {
		taken := busy.Load()
		if free := bits.TrailingZeros32(^taken); free < 1<<laneBits && busy.CompareAndSwap(taken, taken|1<<free) {
			return lane(free)
		}
		runtime.Gosched()
	}
}

// run calls step below a frame for each digit of l.
func (l lane) run(step func()) {
	switch {
	case l == 0:
		step()
	case l&1 == 0:
		l.zero(step)
	default:
		l.one(step)
	}
}

//go:noinline
func (l lane) zero(step func()) { (l >> 1).run(step) }

//go:noinline
func (l lane) one(step func()) { (l >> 1).run(step) }

// currentLane returns the lane on whose stack it is called.
func currentLane() lane {
	if taken := busy.Load(); bits.OnesCount32(taken) == 1 {
		return lane(bits.TrailingZeros32(taken)) // the only step is that of the caller
	}
	var callers [20]uintptr // enough for most draws
	l := lane(0)
	for skip, n := 3, len(callers); n == len(callers); skip += n {
		n = runtime.Callers(skip, callers[:])
		for _, pc := range callers[:n] {
			switch frameAt(pc) {
			case frameZero:
				l <<= 1
			case frameOne:
				l = l<<1 | 1
			case frameLend:
				return l
			}
		}
	}
	panic("etcdraft: random numbers are drawn outside of a step")
}

// frame is the role of a function on the stack of a draw.
type frame uintptr

const (
	frameOther frame = iota
	frameZero
	frameOne
	frameLend
)

// frames has the roles of the callers that were seen last, since looking up a name is slow. Each element is a program
// counter times 4 plus the role, at the counter modulo the length.
var frames [1 << 10]atomic.Uintptr

// frameAt returns the role of the function that contains pc.
func frameAt(pc uintptr) frame {
	seen := &frames[pc%uintptr(len(frames))]
	if known := seen.Load(); known>>2 == pc {
		return frame(known & 3)
	}
	f, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	role := frameOther
	switch {
	case strings.HasSuffix(f.Function, "etcdraft.lane.zero"):
		role = frameZero
	case strings.HasSuffix(f.Function, "etcdraft.lane.one"):
		role = frameOne
	case strings.HasSuffix(f.Function, "etcdraft.Lend"):
		role = frameLend
	}
	seen.Store(pc<<2 | uintptr(role))
	return role
}

// borrowed is an [io.Reader].
type borrowed struct{}

func (borrowed) Read(p []byte) (int, error) {
	source := lenders[currentLane()]
	var word [8]byte
	for i := range p {
		if i%8 == 0 {
			binary.LittleEndian.PutUint64(word[:], source.Uint64())
		}
		p[i] = word[i%8]
	}
	return len(p), nil
}
