package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"syscall"
	"time"
)

var (
	background = context.Background()
	sharing    = net.ListenConfig{Control: withOptions([3]int{syscall.SOL_SOCKET, soReusePort, 1})}
)

// answer writes to each connection of l the given name, and the addresses that the connection has on this side.
func answer(l net.Listener, name string) {
	for {
		c, err := l.Accept()
		if err != nil {
			return
		}
		fmt.Fprint(c, name, " ", c.RemoteAddr(), " to ", c.LocalAddr())
		c.Close()
	}
}

// echo answers each datagram as answer does.
func echo(c net.PacketConn, name string) {
	for {
		_, from, _ := c.ReadFrom(make([]byte, 1))
		c.WriteTo(fmt.Append(nil, name, " ", from), from)
	}
}

// ask returns the answer from an address, or the error.
func ask(network, address string) string {
	c, err := net.Dial(network, address)
	if err != nil {
		return err.Error()
	}
	defer c.Close()
	if network == "udp" {
		c.Write([]byte{1})
	}
	b := make([]byte, 100)
	c.SetDeadline(time.Now().Add(time.Second))
	n, err := c.Read(b)
	if err != nil && err != io.EOF {
		return err.Error()
	}
	return string(b[:n])
}

// addresses holds the probes of interfaces, addresses and ports.
var addresses = map[string]func(){
	"interfaces": func() {
		for _, i := range must(net.Interfaces()) {
			fmt.Println(i.Index, i.Name, i.MTU, i.Flags, i.HardwareAddr, must(i.Addrs()))
		}
		routes := must(syscall.ParseNetlinkMessage(must(syscall.NetlinkRIB(syscall.RTM_GETROUTE, syscall.AF_INET))))
		fmt.Println("route", must(syscall.ParseNetlinkRouteAttr(&routes[0]))[0].Value)
		fmt.Println("outbound", must(net.Dial("udp", "192.0.2.1:53")).LocalAddr())
	},
	// ask NETWORK LISTEN ADDRESS... listens on each node, where the host "own" is the address of eth0. n1 asks.
	"ask": func() {
		network, listen := os.Args[2], os.Args[3]
		if host, port, _ := net.SplitHostPort(listen); host == "own" {
			own := must(must(net.InterfaceByName("eth0")).Addrs())[0].(*net.IPNet).IP
			listen = net.JoinHostPort(own.String(), port)
		}
		if name := must(os.Hostname()); network[:3] == "udp" {
			go echo(must(net.ListenPacket(network, listen)), name)
		} else {
			go answer(must(net.Listen(network, listen)), name)
		}
		if isFirst() {
			for _, address := range os.Args[4:] {
				fmt.Println(ask(network[:3], address))
			}
		}
	},
	// gossip LISTEN ADDRESS listens for UDP on each node. n1 sends from that socket, and prints the sender of the reply.
	"gossip": func() {
		c := must(net.ListenPacket("udp", os.Args[2]))
		if !isFirst() {
			go echo(c, must(os.Hostname()))
			return
		}
		must(c.WriteTo([]byte{1}, must(net.ResolveUDPAddr("udp", os.Args[3]))))
		b := make([]byte, 100)
		n, from, _ := c.ReadFrom(b)
		fmt.Println(string(b[:n]), "from", from)
	},
	// share opens three sockets on one port of n2, and closes the last one. n1 counts the answers of each.
	"share": func() {
		network := os.Args[2]
		if isFirst() {
			counts := map[string]int{}
			for range 20 {
				counts[ask(network, "n2:7000")[:1]]++
			}
			fmt.Println(counts)
			return
		}
		for i := range 3 {
			switch name := strconv.Itoa(i); {
			case network == "udp" && i == 2:
				must(sharing.ListenPacket(background, network, ":7000")).Close()
			case network == "udp":
				go echo(must(sharing.ListenPacket(background, network, ":7000")), name)
			case i == 2:
				must(sharing.Listen(background, network, ":7000")).Close()
			default:
				go answer(must(sharing.Listen(background, network, ":7000")), name)
			}
		}
	},
	"autobind": func() {
		l := must(net.Listen("unix", ""))
		go answer(l, "unix")
		fmt.Println(ask("unix", l.Addr().String()))
	},
	"broadcast": func() { ask("udp", "255.255.255.255:7000") },
	"packets":   func() { syscall.Socket(syscall.AF_PACKET, syscall.SOCK_DGRAM, 0) },
}
