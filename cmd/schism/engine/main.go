//go:build js && wasm

// Command engine is schism in a browser, built as WebAssembly. It runs the experiments of the teaching page and the
// cases of reports. It defines two functions, which take and return JSON text:
//
//	schismRun(experiment)   {"film": …, "grade": …} or {"error": "…"}
//	schismOpen(case)        {"recording": …} or {"error": "…"}
//
// The build tag lessononly leaves out schismOpen, and with it the harness and the scenarios.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"syscall/js"

	"schism/scenarios/tool/lesson"
)

func main() {
	define("schismRun", lesson.Play)
	select {} // the page calls the functions as long as it is open
}

// define makes f a global JavaScript function.
func define(name string, f func(request []byte) (any, error)) {
	js.Global().Set(name, js.FuncOf(func(_ js.Value, args []js.Value) any {
		text, err := call(f, args)
		if err != nil {
			text, _ = json.Marshal(map[string]string{"error": err.Error()})
		}
		return string(text)
	}))
}

// call returns the result of f as JSON. It returns a panic as an error, so that the page can keep using the engine.
func call(f func([]byte) (any, error), args []js.Value) (text []byte, err error) {
	defer func() {
		if failure := recover(); failure != nil {
			err = fmt.Errorf("the engine has failed: %v", failure)
		}
	}()
	if len(args) != 1 || args[0].Type() != js.TypeString {
		return nil, errors.New("want one argument, a string")
	}
	result, err := f([]byte(args[0].String()))
	if err != nil {
		return nil, err
	}
	return json.Marshal(result)
}
