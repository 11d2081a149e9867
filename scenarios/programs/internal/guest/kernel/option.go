//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strconv"
	"syscall"
	"time"
	"unsafe"

	"schism/scenarios/programs/internal/guest/wire"
)

// option is a socket option: its level in the high half, and its name in the low one.
type option uint64

const (
	levelSocket option = syscall.SOL_SOCKET << 32
	levelIP     option = syscall.IPPROTO_IP << 32
	levelIPv6   option = syscall.IPPROTO_IPV6 << 32
	levelTCP    option = syscall.IPPROTO_TCP << 32
)

// The options that the kernel acts on.
const (
	optionReuseAddress = levelSocket | syscall.SO_REUSEADDR
	optionReusePort    = levelSocket | 15
	optionLinger       = levelSocket | syscall.SO_LINGER
	optionKeepAlive    = levelSocket | syscall.SO_KEEPALIVE
	optionV6Only       = levelIPv6 | syscall.IPV6_V6ONLY
	optionIdle         = levelTCP | syscall.TCP_KEEPIDLE
	optionInterval     = levelTCP | syscall.TCP_KEEPINTVL
	optionProbes       = levelTCP | syscall.TCP_KEEPCNT
	optionUserTimeout  = levelTCP | 18
	optionDialRetries  = levelTCP | syscall.TCP_SYNCNT
)

// The sizes of buffers, which are stored but have no effect.
const (
	optionSendBuffer    = levelSocket | syscall.SO_SNDBUF
	optionReceiveBuffer = levelSocket | syscall.SO_RCVBUF
	// bufferSize is their default, and half of their maximum.
	bufferSize = 208 << 10
)

func optionOf(c *Call) option { return option(c.arg[1])<<32 | option(uint32(c.arg[2])) }

func (o option) String() string {
	return "the option " + strconv.Itoa(int(uint32(o))) + " of level " + strconv.Itoa(int(o>>32))
}

// limits returns the default of a numeric option of TCP, and its valid range. See tcp(7).
func (o option) limits() (initial, lowest, highest int32, ok bool) {
	switch o {
	case optionIdle:
		return 7200, 1, 32767, true
	case optionInterval:
		return 75, 1, 32767, true
	case optionProbes:
		return 9, 1, 127, true
	case optionDialRetries:
		return 6, 1, 127, true
	case optionUserTimeout:
		return 0, 0, 1<<31 - 1, true
	}
	return 0, 0, 0, false
}

// isSwitch reports whether o is simulated, and either on or off.
func (o option) isSwitch() bool {
	return o == optionReuseAddress || o == optionReusePort || o == optionKeepAlive || o == optionV6Only
}

// isTuning reports whether o changes only the speed of a socket, or the headers of its packets. A program cannot tell
// that such an option has no effect.
func (o option) isTuning() bool {
	const fastOpen, notSentLowWater, fastOpenConnect, busyPoll, bindWithoutPort, udpGRO = 23, 25, 30, 46, 24, 104
	switch o {
	case optionSendBuffer, optionReceiveBuffer, levelSocket | syscall.SO_SNDBUFFORCE,
		levelSocket | syscall.SO_RCVBUFFORCE, levelSocket | syscall.SO_BROADCAST, levelSocket | syscall.SO_PRIORITY,
		levelSocket | syscall.SO_MARK, levelSocket | busyPoll,
		levelIP | syscall.IP_TOS, levelIP | syscall.IP_TTL, levelIP | syscall.IP_MTU_DISCOVER,
		levelIP | bindWithoutPort,
		levelIPv6 | syscall.IPV6_TCLASS, levelIPv6 | syscall.IPV6_UNICAST_HOPS, levelIPv6 | syscall.IPV6_MTU_DISCOVER,
		levelTCP | syscall.TCP_NODELAY, levelTCP | syscall.TCP_CORK, levelTCP | syscall.TCP_QUICKACK,
		levelTCP | syscall.TCP_MAXSEG, levelTCP | syscall.TCP_CONGESTION, levelTCP | syscall.TCP_DEFER_ACCEPT,
		levelTCP | syscall.TCP_WINDOW_CLAMP, levelTCP | syscall.TCP_LINGER2, levelTCP | fastOpen,
		levelTCP | fastOpenConnect, levelTCP | notSentLowWater, syscall.IPPROTO_UDP<<32 | udpGRO:
		return true
	}
	return false
}

// addsControlMessages reports whether o has an effect on recvmsg only, which is refused if it has room for them.
func (o option) addsControlMessages() bool {
	switch o {
	case levelSocket | syscall.SO_PASSCRED, levelSocket | syscall.SO_TIMESTAMP, levelSocket | syscall.SO_TIMESTAMPNS,
		levelIP | syscall.IP_PKTINFO, levelIP | syscall.IP_RECVTOS, levelIP | syscall.IP_RECVTTL,
		levelIPv6 | syscall.IPV6_RECVPKTINFO, levelIPv6 | syscall.IPV6_RECVTCLASS,
		levelIPv6 | syscall.IPV6_RECVHOPLIMIT:
		return true
	}
	return false
}

func (o option) isKnown() bool {
	_, _, _, numeric := o.limits()
	return numeric || o == optionLinger || o.isSwitch() || o.isTuning() || o.addsControlMessages()
}

func (s *socket) enabled(o option) bool { return s.options[o] != 0 }

// number returns the value of a numeric option of TCP.
func (s *socket) number(o option) int32 {
	initial, _, _, _ := o.limits()
	return cmp.Or(s.options[o], initial)
}

// hasLevel reports whether s has the protocol to which o belongs.
func (s *socket) hasLevel(o option) bool {
	switch o >> 32 << 32 {
	case levelTCP:
		return s.kind == syscall.SOCK_STREAM
	case levelIPv6:
		return s.family == syscall.AF_INET6
	}
	return true
}

func (k *Kernel) setOption(s *socket, c *Call) errno {
	o, b := optionOf(c), c.bytes(3)
	switch {
	case o == levelIP|syscall.IP_ADD_MEMBERSHIP || o == levelIPv6|syscall.IPV6_JOIN_GROUP:
		return k.unsupported(c, "multicast")
	case s.family == syscall.AF_UNIX && o>>32<<32 != levelSocket:
		return syscall.EOPNOTSUPP
	case !s.hasLevel(o):
		return syscall.ENOPROTOOPT
	case o == levelTCP|syscall.TCP_CONGESTION: // its value is a name
		return 0
	case !o.isKnown() && slices.ContainsFunc(b, func(x byte) bool { return x != 0 }): // zeros turn an option off
		return k.unsupported(c, o.String())
	}
	if len(b) < 4 || o == optionLinger && len(b) < syscall.SizeofLinger || o == optionV6Only && s.isBound() {
		return syscall.EINVAL
	}
	value := int32(binary.LittleEndian.Uint32(b))
	switch _, lowest, highest, numeric := o.limits(); {
	case o == optionLinger:
		s.linger = *pointer[syscall.Linger](c, 3)
		k.reportUnread(s)
	case numeric && (value < lowest || value > highest):
		return syscall.EINVAL
	case o.isSwitch():
		value = int32(bit(value != 0))
	case o == optionSendBuffer || o == optionReceiveBuffer:
		value = 2 * int32(min(uint32(value), bufferSize))
	}
	if s.options == nil {
		s.options = map[option]int32{}
	}
	s.options[o] = value
	s.wantsControl = s.wantsControl || value != 0 && o.addsControlMessages()
	if _, _, _, numeric := o.limits(); numeric || o == optionKeepAlive {
		k.reportTimeouts(s)
	}
	return 0
}

// reportTimeouts passes the timeouts of s to the world, which can see whether the peer would answer.
func (k *Kernel) reportTimeouts(s *socket) {
	t := wire.TCPTimeouts{Interval: time.Duration(s.number(optionInterval)) * time.Second,
		Count: int(s.number(optionProbes)), User: time.Duration(s.number(optionUserTimeout)) * time.Millisecond}
	if s.enabled(optionKeepAlive) {
		t.Idle = time.Duration(s.number(optionIdle)) * time.Second
	}
	k.report(s, t.Record())
}

func (k *Kernel) getOption(s *socket, c *Call) errno {
	o, size := optionOf(c), pointer[uint32](c, 4)
	store := func(values ...int32) {
		b := unsafe.Slice((*byte)(unsafe.Pointer(&values[0])), 4*len(values))
		*size = uint32(copy(unsafe.Slice(pointer[byte](c, 3), *size), b))
	}
	switch {
	case o == levelSocket|syscall.SO_ERROR:
		store(int32(s.takeError()))
	case o == levelSocket|syscall.SO_TYPE:
		store(int32(s.kind))
	case o == levelSocket|syscall.SO_DOMAIN:
		store(int32(s.family))
	case o == levelSocket|syscall.SO_PROTOCOL:
		store(s.protocol())
	case o == levelSocket|syscall.SO_ACCEPTCONN:
		store(int32(bit(s.state == listening)))
	case o == levelSocket|syscall.SO_PEERCRED && s.family == syscall.AF_UNIX:
		if k.spawned > 0 {
			return k.unsupported(c, "SO_PEERCRED among several processes")
		}
		store(firstPid, 0, 0)
	case o == optionLinger:
		store(s.linger.Onoff, s.linger.Linger)
	case o == optionSendBuffer || o == optionReceiveBuffer:
		store(cmp.Or(s.options[o], bufferSize))
	case o == levelSocket|syscall.SO_RCVTIMEO || o == levelSocket|syscall.SO_SNDTIMEO: // they cannot be set
		store(0, 0, 0, 0)
	case s.family == syscall.AF_UNIX && o>>32<<32 != levelSocket, !s.hasLevel(o):
		return syscall.EOPNOTSUPP
	case o == levelTCP|syscall.TCP_INFO: // gRPC reads it for each connection; all but the state is 0
		store(append([]int32{s.tcpState()}, make([]int32, syscall.SizeofTCPInfo/4-1)...)...)
	case o.isKnown() && o != levelTCP|syscall.TCP_CONGESTION:
		store(s.number(o))
	default:
		return k.unsupported(c, o.String())
	}
	return 0
}

// tcpState returns the number that Linux has for the state of s.
func (s *socket) tcpState() int32 {
	const established, synSent, closed, closeWait, listen = 1, 2, 7, 8, 10
	switch {
	case s.state == listening:
		return listen
	case s.state == connecting:
		return synSent
	case s.state != connected:
		return closed
	case s.eof:
		return closeWait
	}
	return established
}

func (s *socket) protocol() int32 {
	switch {
	case !s.isIP():
		return 0
	case s.kind == syscall.SOCK_STREAM:
		return syscall.IPPROTO_TCP
	}
	return syscall.IPPROTO_UDP
}
