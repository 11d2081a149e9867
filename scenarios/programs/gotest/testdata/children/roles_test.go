package children

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// roles holds the programs that the binary of the tests can be. Their arguments follow the name of the role.
var roles = map[string]func(args []string){}

func TestMain(m *testing.M) {
	if role := roles[os.Getenv("ROLE")]; role != nil {
		role(os.Args[1:])
		os.Exit(0)
	}
	m.Run()
}

// as returns the command that starts this binary in a role.
func as(role string, args ...string) *exec.Cmd {
	cmd := exec.Command(must(os.Executable()), args...)
	cmd.Env = append(os.Environ(), "ROLE="+role)
	return cmd
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// running is a child that has printed its first line.
type running struct {
	*exec.Cmd
	first  string
	output *bufio.Reader
}

func start(t *testing.T, cmd *exec.Cmd) running {
	r := running{Cmd: cmd, output: bufio.NewReader(must(cmd.StdoutPipe()))}
	cmd.Stderr = os.Stderr
	check(cmd.Start())
	t.Cleanup(func() {
		cmd.Process.Kill()
		cmd.Wait()
	})
	r.first = strings.TrimSpace(must(r.output.ReadString('\n')))
	return r
}

func expect(t *testing.T, got, want any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func output(cmd *exec.Cmd) string {
	out, err := cmd.CombinedOutput()
	if err != nil {
		return fmt.Sprint(string(out), err)
	}
	return string(out)
}

func idle() {
	fmt.Println("ready")
	time.Sleep(time.Hour)
}

func init() {
	roles["idle"] = func([]string) { idle() }
	roles["shout"] = func([]string) {
		text := must(io.ReadAll(os.Stdin))
		time.Sleep(200 * time.Millisecond)
		fmt.Print(strings.ToUpper(string(text)))
	}
	roles["crash"] = func(args []string) {
		println("last words")
		if args[0] == "fatal" {
			new(sync.Mutex).Unlock()
		}
		panic("out of ink")
	}
	roles["describe"] = func(args []string) {
		command := must(os.ReadFile("/proc/self/cmdline"))
		fmt.Println(args, must(os.Getwd()), os.Getppid(), syscall.Getpgrp() == os.Getpid(), strings.Count(string(command), "\x00"))
	}
	roles["tick"] = func([]string) {
		for {
			fmt.Println("tick")
			time.Sleep(10 * time.Millisecond)
		}
	}
	roles["parent"] = func(args []string) {
		cmd := as("idle")
		cmd.Stdout = os.Stdout
		cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.Signal(must(strconv.Atoi(args[0])))}
		cmd.Run()
	}
	roles["http"] = func([]string) {
		l := must(net.FileListener(os.NewFile(3, "listener")))
		fmt.Println("ready")
		server := http.Server{ReadTimeout: 5 * time.Second, Handler: http.FileServer(http.Dir("."))}
		check(server.Serve(l))
	}
	roles["sockets"] = useSockets
	roles["files"] = useFiles
	roles["increment"] = func(args []string) {
		f := must(os.OpenFile(args[0], os.O_RDWR|os.O_CREATE, 0o666))
		check(syscall.Flock(int(f.Fd()), syscall.LOCK_EX))
		n, _ := strconv.Atoi(string(must(io.ReadAll(f))))
		time.Sleep(10 * time.Millisecond)
		must(f.WriteAt([]byte(strconv.Itoa(n+1)), 0))
	}
	roles["lock"] = func(args []string) {
		f := must(os.Create(args[0]))
		defer f.Close()
		check(syscall.FcntlFlock(f.Fd(), syscall.F_SETLK, &syscall.Flock_t{Type: syscall.F_WRLCK}))
		idle()
	}
}

func useSockets([]string) {
	c := must(net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	b := make([]byte, 3)
	c.SetReadDeadline(time.Now().Add(10 * time.Millisecond))
	_, err := c.Read(b)
	fmt.Println(os.IsTimeout(err))
	c.SetReadDeadline(time.Time{})
	c.WriteMsgUDP([]byte("hello"), nil, c.LocalAddr().(*net.UDPAddr))
	n, _, flags, from, err := c.ReadMsgUDP(b, nil)
	fmt.Println(string(b[:n]), flags == syscall.MSG_TRUNC, from.String() == c.LocalAddr().String(), err)

	l := must(net.Listen("tcp", "127.0.0.1:0"))
	client := must(net.Dial("tcp", l.Addr().String()))
	must((&net.Buffers{[]byte("a"), []byte("b")}).WriteTo(client))
	client.Close()
	fmt.Println(string(must(io.ReadAll(must(l.Accept())))))
	time.AfterFunc(10*time.Millisecond, func() { l.Close() })
	_, err = l.Accept()
	fmt.Println(strings.HasSuffix(err.Error(), "use of closed network connection"))
}

func useFiles([]string) {
	syscall.Umask(0o077)
	check(os.Mkdir("sub", 0o777))
	check(os.Chdir("sub"))
	f := must(os.Create("log"))
	check(syscall.Dup3(int(f.Fd()), 2, 0))
	println("printed")
	must(f.WriteString("written\n"))
	check(f.Sync())
	check(os.Symlink("log", "link"))
	must(io.Copy(must(os.Create("copy")), must(os.Open("link"))))
	check(os.Chtimes("copy", time.Time{}, time.Unix(5, 0)))
	info := must(os.Stat("copy"))
	fmt.Println(must(os.Readlink("link")), len(must(os.ReadDir("."))), info.Mode(), info.ModTime().Unix())
}
