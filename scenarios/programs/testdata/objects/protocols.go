package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"

	"schism/checker/model"
	"schism/scenarios/programs/internal/resp"
)

// clientHandler serves POST /OPERATION with a form. With ?strict, a key without a value is an error. With ?quiet, an
// error has the status 200. With ?terse, a follower's error and a key without a value have the same reply. With
// ?brief, an empty reply has no field "result".
func clientHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /{do}", func(w http.ResponseWriter, r *http.Request) {
		in := model.Request{Do: r.PathValue("do"), Key: r.FormValue("key"), Value: r.FormValue("value"),
			Old: r.FormValue("old"), From: r.FormValue("from"), To: r.FormValue("to"), Client: r.FormValue("client")}
		var accesses [][3]string
		if in.Do == "txn" {
			json.NewDecoder(r.Body).Decode(&accesses)
		}
		for _, a := range accesses {
			in.Txn = append(in.Txn, model.Access{Write: a[0] == "append", Key: a[1], Value: a[2]})
		}
		if intercept(w, in) {
			return
		}
		switch out, err := perform(in); {
		case err == nil && reword(w, in, out):
		case r.URL.Query().Has("terse") && (err != nil || !slices.ContainsFunc(saved(), sameKey(in))):
			w.WriteHeader(http.StatusInternalServerError)
		case err != nil && r.URL.Query().Has("quiet"):
			fmt.Fprint(w, err)
		case err != nil:
			http.Error(w, err.Error(), http.StatusInternalServerError)
		case r.URL.Query().Has("strict") && out.Value == "":
			http.Error(w, "no such key: "+in.Key, http.StatusInternalServerError)
		case r.URL.Query().Has("brief") && out.Value == "":
			fmt.Fprint(w, `{"empty":true}`)
		default:
			json.NewEncoder(w).Encode(map[string]any{"ok": !out.No, "result": result(in, out)})
		}
	})
	return mux
}

func saved() []model.Request {
	mu.Lock()
	defer mu.Unlock()
	return slices.Clone(entries)
}

func sameKey(a model.Request) func(model.Request) bool {
	return func(b model.Request) bool { return a.Key == b.Key }
}

func result(in model.Request, out model.Reply) map[string]any {
	all := map[string]any{"value": out.Value, "values": out.Values}
	if in.Do == "txn" {
		var lists [][]string
		for _, list := range out.Values {
			lists = append(lists, strings.Fields(list))
		}
		all["values"] = lists
	}
	return all
}

var redisOperations = map[string]string{"GET": "read", "SET": "write", "DEL": "delete", "APPEND": "append",
	"LRANGE": "read", "RPUSH": "append", "INCRBY": "add", "INCR": "add", "SMEMBERS": "read", "SADD": "add",
	"LPOP": "dequeue"}

func serveRedis() {
	l, err := net.Listen("tcp", ":6379")
	check(err)
	for {
		conn, err := l.Accept()
		check(err)
		go converse(conn)
	}
}

func converse(conn net.Conn) {
	defer conn.Close()
	var data []byte
	var txn *model.Request
	for buffer := make([]byte, 4096); ; {
		command, rest, err := resp.Parse(data)
		if err != nil {
			n, err := conn.Read(buffer)
			if data = append(data, buffer[:n]...); err != nil {
				return
			}
			continue
		}
		data = rest
		words := append(command.Items, resp.Value{}, resp.Value{})
		in := model.Request{Do: redisOperations[words[0].Text], Key: words[1].Text, Value: cmp.Or(words[2].Text, "1")}
		if in.Do == "delete" || in.Do == "read" {
			in.Value = ""
		}
		switch {
		case words[0].Text == "MULTI":
			txn = &model.Request{Do: "txn"}
			fmt.Fprint(conn, "+OK\r\n")
		case words[0].Text == "EXEC":
			conn.Write(redisReply(*txn))
		case txn != nil:
			txn.Txn = append(txn.Txn, model.Access{Write: in.Do == "append", Key: in.Key, Value: in.Value})
			fmt.Fprint(conn, "+QUEUED\r\n")
		default:
			conn.Write(redisReply(in))
		}
	}
}

func redisReply(in model.Request) []byte {
	switch out, err := perform(in); {
	case errors.Is(err, errFollower) && *atFollower != "":
		return []byte(*atFollower + "\r\n")
	case errors.Is(err, errFollower):
		return []byte("-MOVED 0 n1:6379\r\n")
	case err != nil:
		return []byte("-ERR the disk fails\r\n")
	case in.Do == "txn":
		data := fmt.Appendf(nil, "*%d\r\n", len(out.Values))
		for _, list := range out.Values {
			data = resp.AppendCommand(data, strings.Fields(list)...)
		}
		return data
	case in.Do == "read" && (*modelName == "log" || *modelName == "set"):
		return resp.AppendCommand(nil, out.Values...)
	case in.Do != "read" && in.Do != "dequeue":
		return fmt.Appendf(nil, ":%s\r\n", cmp.Or(out.Value, "1"))
	case out.Value == "":
		return []byte("$-1\r\n")
	default:
		return fmt.Appendf(nil, "$%d\r\n%s\r\n", len(out.Value), out.Value)
	}
}
