package main

import (
	"reflect"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/ast"
	"github.com/yuin/gopher-lua/parse"
)

// This file corrects the syntax tree of a script where gopher-lua would compute another result than Lua 5.1.

// chunkName is the name that Redis gives to a script in errors.
const chunkName = "user_script"

// These global functions appear only in corrected trees. No script can spell their names.
const (
	concatFunction = "(concat)"
	lengthFunction = "(length)"
	moduloFunction = "(modulo)"
	numberFunction = "(number)"
)

func compile(source string) (*lua.FunctionProto, error) {
	chunk, err := parse.Parse(strings.NewReader(source), chunkName)
	if err != nil {
		return nil, err
	}
	correctBelow(reflect.ValueOf(chunk))
	return lua.Compile(chunk, chunkName)
}

// correctBelow replaces each statement and expression in v by its corrected form, the innermost first.
func correctBelow(v reflect.Value) {
	switch v.Kind() {
	case reflect.Slice:
		for i := range v.Len() {
			correctBelow(v.Index(i))
		}
	case reflect.Struct:
		for _, field := range v.Fields() {
			correctBelow(field)
		}
	case reflect.Pointer:
		correctBelow(v.Elem())
	case reflect.Interface:
		if !v.IsNil() {
			correctBelow(v.Elem())
			v.Set(reflect.ValueOf(corrected(v.Interface().(ast.PositionHolder))))
		}
	}
}

func corrected(node ast.PositionHolder) ast.PositionHolder {
	switch n := node.(type) {
	case *ast.AssignStmt:
		return throughLocals(n)
	case *ast.NumberForStmt: // the limit in "for i = 1, ARGV[1]" is a string
		for _, bound := range []*ast.Expr{&n.Init, &n.Limit, &n.Step} {
			if *bound != nil {
				*bound = callAt(n, numberFunction, *bound)
			}
		}
	case *ast.StringConcatOpExpr: // numbers have 14 digits
		return callAt(n, concatFunction, n.Lhs, n.Rhs)
	case *ast.UnaryLenOpExpr:
		return callAt(n, lengthFunction, n.Expr)
	case *ast.ArithmeticOpExpr:
		if n.Operator == "%" { // 1 % 0.1 is 0
			return callAt(n, moduloFunction, n.Lhs, n.Rhs)
		}
	case *ast.TableExpr:
		for _, field := range n.Fields {
			if field.Key != nil { // {1, x = f()} has only one element
				keepFirstValue(field.Value)
			}
		}
	case *ast.LabelStmt: // Lua 5.1 has no goto, and without its label, the compiler refuses one
		return placed(&ast.DoBlockStmt{}, n)
	case *ast.NumberExpr: // 010 is ten
		if number, isNumber := parseNumber(n.Value); isNumber {
			n.Value = strconv.FormatFloat(float64(number), 'e', -1, 64)
		}
	}
	return node
}

// keepFirstValue cuts an expression that may have several values down to one, as parentheses do.
func keepFirstValue(e ast.Expr) {
	switch e := e.(type) {
	case *ast.FuncCallExpr:
		e.AdjustRet = true
	case *ast.Comma3Expr:
		e.AdjustRet = true
	}
}

// throughLocals returns an assignment that first evaluates all its expressions into new variables. gopher-lua writes
// each value straight into its variable, so that "a, b = b, a" would copy b twice.
func throughLocals(assignment *ast.AssignStmt) ast.Stmt {
	block := placed(&ast.DoBlockStmt{}, assignment)
	var count int
	// declare adds "local a, b = values" with n variables, and returns them.
	declare := func(n int, values ...ast.Expr) (variables []ast.Expr) {
		declaration := placed(&ast.LocalAssignStmt{Exprs: values}, assignment)
		for range n {
			count++
			name := "(" + strconv.Itoa(count) + ")"
			declaration.Names = append(declaration.Names, name)
			variables = append(variables, placed(&ast.IdentExpr{Value: name}, assignment))
		}
		block.Stmts = append(block.Stmts, declaration)
		return variables
	}

	for _, target := range assignment.Lhs { // "i, t[i] = i + 1, 0" uses the former i
		if element, isElement := target.(*ast.AttrGetExpr); isElement && len(assignment.Lhs) > 1 {
			parts := declare(2, element.Object, element.Key)
			element.Object = parts[0]
			element.Key = parts[1]
		}
	}

	values := declare(len(assignment.Lhs), assignment.Rhs...)
	for i := len(values) - 1; i >= 0; i-- { // Lua assigns from the right
		single := &ast.AssignStmt{Lhs: assignment.Lhs[i : i+1], Rhs: values[i : i+1]}
		block.Stmts = append(block.Stmts, placed(single, assignment))
	}
	return block
}

// callAt returns a call of a global function, on the lines of another node.
func callAt(place ast.PositionHolder, function string, args ...ast.Expr) ast.Expr {
	name := placed(&ast.IdentExpr{Value: function}, place)
	return placed(&ast.FuncCallExpr{Func: name, Args: args, AdjustRet: true}, place)
}

// placed gives a new node the lines of another, and returns it.
func placed[T ast.PositionHolder](node T, place ast.PositionHolder) T {
	node.SetLine(place.Line())
	node.SetLastLine(place.LastLine())
	return node
}
