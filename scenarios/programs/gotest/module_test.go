//go:build expensive && linux

package gotest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"schism/checker"
)

// enterModule writes files into a new directory, and makes that the current one.
func enterModule(t testing.TB, files map[string]string) {
	t.Chdir(t.TempDir())
	t.Setenv("GOWORK", "off")
	for name, text := range files {
		must(t, os.MkdirAll(filepath.Dir(name), 0o777))
		must(t, os.WriteFile(name, []byte(text), 0o666))
	}
}

// TestOldModuleWithVendorFolder also has a tag, the testdata of a parent, and packages without tests or with an error.
func TestOldModuleWithVendorFolder(t *testing.T) {
	enterModule(t, map[string]string{
		"go.mod":                        "module old\n\ngo 1.14\n\nrequire example.org/lib v1.0.0\n",
		"vendor/modules.txt":            "# example.org/lib v1.0.0\n## explicit\nexample.org/lib\n",
		"vendor/example.org/lib/lib.go": "package lib\n\nconst Name = \"../testdata/shared\"\n",
		"testdata/shared":               "",
		"untested/untested.go":          "package untested\n",
		"wrong/wrong_test.go":           "package wrong\n\nvar _ int = \"\"\n",
		"tagged/doc.go":                 "package tagged\n",
		"tagged/tagged_test.go": `//go:build mine

package tagged

import ("example.org/lib"; "os"; "testing"; "time")

func TestOld(t *testing.T) {
	<-time.After(time.Minute)
	if _, err := os.Stat(lib.Name); err != nil { t.Error(err) }
}`,
	})
	mustMatch(t, run(t, checker.Invalid, "-tags mine -mod vendor ./..."), `^ok  \told/tagged\t.*\t1 passed`,
		`^\?   \told/untested\t\[no test files\]$`, `wrong_test.go:3`, `^FAIL\told/wrong \[build failed\]$`)
	mustMatch(t, run(t, checker.Invalid, "-json ./wrong"), `"Action":"build-output","Output":".*wrong_test.go:3`,
		`^\{"ImportPath":"old/wrong \[old/wrong.test\]","Action":"build-fail"\}$`,
		`"Action":"fail".*"FailedBuild":"old/wrong \[old/wrong.test\]"`)
}

func TestEarlyBuildsKeepTheOrderAndEndWithTheCommand(t *testing.T) {
	const header = "package p\n\nimport \"testing\"\n\n"
	enterModule(t, map[string]string{
		"go.mod":      "module m\n\ngo 1.27\n",
		"a/a_test.go": header + "func TestA(t *testing.T) { t.Fail() }",
		"b/b_test.go": header,
		"c/c.go":      "package c",
		"d/d_test.go": header + "func TestD(t *testing.T) {}",
	})
	t.Setenv("SCHISM_CACHE", t.TempDir())
	const args = "-p 4 -seed 1 -plain=false ./..."
	mustMatch(t, run(t, checker.Invalid, "-failfast "+args), `^FAIL\tm/a\t.*\n\z`)
	if left, _ := filepath.Glob(os.Getenv("SCHISM_CACHE") + "/programs/build-*"); left != nil {
		t.Errorf("builds are still running in %v", left)
	}
	mustMatch(t, run(t, checker.Invalid, args), `(?s)^FAIL\tm/a\t.*^FAIL\tm/b \[build failed.*\tm/c\t.*^ok  \tm/d\t`)
}

func TestSettingsAndFilesOfAModule(t *testing.T) {
	enterModule(t, map[string]string{
		"go.mod":          "module m\n\ngo 1.27\n",
		"go.env":          "GOFLAGS=-tags=extra '-ldflags=-X m/a.word=linked' -skip=Skipped\n",
		"scripts/hook.sh": "#!/bin/sh\n",
		"untested/u.go":   "package untested\n\nfunc Two() int { return 2 }\n",
		"a/a.go":          "package a\n\nvar word string\n",
		"a/a_test.go": `//go:build extra

package a

import ("os"; "testing"; "time")

func TestSkipped(t *testing.T) { t.Fail() }

func BenchmarkNothing(b *testing.B) {}

func TestHost(t *testing.T) {
	target, _ := os.Readlink("link")
	info, _ := os.Stat("link")
	t.Log(word, target, info.Mode(), info.ModTime().Unix(), time.Now().Format(time.DateOnly))
}`,
	})
	must(t, os.Symlink("../scripts/hook.sh", "a/link"))
	must(t, os.Chmod("scripts/hook.sh", 0o751))
	must(t, os.Chtimes("scripts/hook.sh", time.Time{}, time.Unix(1234, 0)))
	settings, _ := filepath.Abs("go.env")
	t.Setenv("GOENV", settings)
	t.Setenv("GOFLAGS", "")
	t.Setenv("GIT_CEILING_DIRECTORIES", filepath.Dir(filepath.Dir(settings)))
	const args = "-v -seed 1 -delay 0 -gcflags=-l -coverprofile profile ./..."
	mustMatch(t, run(t, checker.Valid, args), `linked ../scripts/hook.sh -rwxr-xr-x 315619200 2027-01-15$`,
		`\t1 passed;`,
		`m/untested\t\[no test files\]\tcoverage: 0.0%`)
	profile, _ := os.ReadFile("profile")
	mustMatch(t, string(profile), `^m/untested/u.go:3.\S+ 1 0$`)
	mustMatch(t, run(t, checker.Valid, args+" -list Host|Nothing"), `\ATestHost\nBenchmarkNothing\nok  \tm/a\t`)

	t.Setenv("GIT_COMMITTER_DATE", "2031-03-31T23:00:00Z")
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	must(t, exec.Command("git", "init").Run())
	must(t, exec.Command("git", "-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "--allow-empty",
		"-m", "first").Run())
	mustMatch(t, run(t, checker.Valid, args), ` 2031-04-01$`)
	mustMatch(t, run(t, checker.Valid, args+" -date 1999-12-31"), ` 1999-12-31$`)
}

func TestAssertionsOfTheAntithesisSDKAndVet(t *testing.T) {
	sdk, err := filepath.Abs("../testdata/asserts/sdk")
	must(t, err)
	const module = "github.com/antithesishq/antithesis-sdk-go"
	enterModule(t, map[string]string{
		"go.mod": "module m\n\ngo 1.27.0\n\nrequire " + module + " v0.0.0\n\nreplace " + module + " => " + sdk + "\n",
		"m.go":   "package m\n\nfunc One() int { return 1 }\n",
		"m_test.go": `package m

import ("testing"; "` + module + `/assert")

func TestAll(t *testing.T) {
	t.Run("false", func(t *testing.T) { assert.Always(false, "it holds", nil) })
	t.Run("true", func(t *testing.T) { assert.Always(true, "it holds", nil); assert.Sometimes(false, "rare", nil) })
	t.Logf("%d", "no number")
}`,
	})
	events := run(t, checker.Invalid, "-seeds 1-2 -json")
	mustEnd(t, events, map[action]string{fail: "All All/false", pass: "All/true"})
	mustMatch(t, events, `"Test":"TestAll/false","Output":"    m_test.go:6: the assertion Always \\"it holds\\" has`)
	mustMatch(t, run(t, checker.Invalid, "-seed 1 -vet printf"), `m_test.go:8:.*Logf format %d`, `\[build failed\]`)
	mustMatch(t, run(t, checker.Valid, "-seed 1 -vet atomic,bools -covermode=atomic -args -test.run=All/true"),
		`coverage:`)
}

const hostTests = `package m

import ("bytes"; "os"; "runtime"; "runtime/metrics"; "runtime/pprof"; "sync"; "testing"; "time")

func TestCounts(t *testing.T) {
	go time.Sleep(time.Hour)
	stacks := make([]byte, 1<<20)
	samples := []metrics.Sample{{Name: "/sched/goroutines:goroutines"}}
	metrics.Read(samples)
	profiled, _ := runtime.GoroutineProfile(make([]runtime.StackRecord, 10))
	for _, n := range []int{runtime.NumGoroutine(), pprof.Lookup("goroutine").Count(), int(samples[0].Value.Uint64()),
		profiled, 1 + bytes.Count(stacks[:runtime.Stack(stacks, true)], []byte("\n\n"))} {
		if n != 3 { t.Error(n) }
	}
}

func TestReload(t *testing.T) {
	before, _ := os.Stat("go.mod")
	os.WriteFile("go.mod", nil, 0o644)
	if after, _ := os.Stat("go.mod"); !after.ModTime().After(before.ModTime()) { t.Error(before.ModTime()) }
}

func TestLateTimers(t *testing.T) {
	mu := new(sync.Mutex)
	expired := make(chan int)
	for id := range 2 {
		time.AfterFunc(3*time.Second, func() { mu.Lock(); defer mu.Unlock(); expired <- id })
	}
}

func TestForgottenUnlock(t *testing.T) {
	mu := new(sync.Mutex)
	for range 2 {
		go func() { time.Sleep(time.Millisecond); mu.Lock() }()
	}
}

func TestFreeSlotWins(t *testing.T) {
	slots := make(chan bool, 1)
	slots <- true
	select {
	case <-time.NewTimer(0).C:
		t.Fatal("timed out")
	case <-slots:
	}
}

func TestTimerFiresOnceItsGoroutineBlocks(t *testing.T) {
	stop := make(chan bool)
	defer close(stop)
	start := time.Now()
	go func() {
		for {
			select {
			case <-stop:
				return
			default:
				runtime.Gosched()
			}
		}
	}()
	<-time.NewTimer(0).C
	if time.Since(start) >= time.Millisecond { t.Error(time.Since(start)) }
}
`

func TestHostAgreesWithGo(t *testing.T) {
	enterModule(t, map[string]string{"go.mod": "module m\n\ngo 1.22\n", "m_test.go": hostTests})
	const args = "-plain=false -date 2020-01-10 -delay 0 "
	mustMatch(t, run(t, checker.Valid, args+"-skip Forgotten|FreeSlot"),
		`\Aok .*\t4 passed;.*-v lists \d warnings?\n\z`)
	mustMatch(t, run(t, checker.Invalid, args+"-run Forgotten"), `seeds +20 of 20 failed`)
	// A timer of no duration is ready at once, so select may choose it.
	mustMatch(t, run(t, checker.Invalid, args+"-run FreeSlot -seeds 1-100"), `seeds +\d\d? of 100 failed`)
}

func TestDamagedCacheHealsItself(t *testing.T) {
	enterModule(t, map[string]string{"go.mod": "module m\n\ngo 1.27\n",
		"m_test.go": "package m\n\nimport \"testing\"\n\nfunc TestA(t *testing.T) {}\n"})
	cache := t.TempDir()
	t.Setenv("SCHISM_CACHE", cache)
	run(t, checker.Valid, "-seed 1")
	for pattern, damage := range map[string]func(string) error{
		"overlay-*/runtime-proc.go": os.Remove,
		"overlay-*/runtime-time.go": func(file string) error { return os.Truncate(file, 100) },
		"latest-*":                  func(file string) error { return os.Truncate(file, 100_000) },
	} {
		files, _ := filepath.Glob(filepath.Join(cache, "programs", pattern))
		if len(files) != 1 {
			t.Fatal(pattern, files)
		}
		must(t, damage(files[0]))
		run(t, checker.Valid, "-seed 1")
	}
}

const poolTests = `package m

import ("sync"; "testing")

func TestA(t *testing.T) { Acquire() }

func TestB(t *testing.T) {
	var wg sync.WaitGroup
	wg.Go(Acquire)
	wg.Wait()
}

func TestC(t *testing.T) { t.Run("sub", func(*testing.T) { Acquire() }) }

func TestOther(t *testing.T) { select {} }
`

func TestFailuresAtOneLineShareOnlyTheirStacks(t *testing.T) {
	enterModule(t, map[string]string{"go.mod": "module m\n\ngo 1.27\n", "m_test.go": poolTests,
		"m.go": "package m\n\nimport \"sync\"\n\nvar mu sync.Mutex\n\nfunc Acquire() { mu.Lock(); mu.Lock() }\n"})
	const args = "-plain=false -seeds 1-2 "
	mustMatch(t, run(t, checker.Invalid, args), `replay .*TestA.*\n--- FAIL: TestOther`, `\t4 failed;`,
		`replay .*TestOther.*\n--- FAIL: TestB .*\n +seeds +2 of 2 .*\n( .*\n)* +replay .*-seed .*TestB.*\n`+
			`--- FAIL: TestC .*\n +--- FAIL: TestC/sub .*\n +seeds +2 of 2 .*\n( .*\n)* +replay .*-seed .*TestC.*\n`+
			`same line: a deadlock at m.go:7, as in the report of TestA, also occurs in TestB TestC/sub; `+
			`the causes may differ`)
	mustMatch(t, run(t, checker.Invalid, args+"-v"), `--- FAIL: TestB .*\n +deadlock`, `replay .*TestC`)
}

func TestPackageThatIsNotSimulatedCanBeRecorded(t *testing.T) {
	enterModule(t, map[string]string{"go.mod": "module m\n\ngo 1.27\n",
		"m_test.go": "package m\n\nimport (\"os/exec\"; \"testing\")\n\n" +
			"func TestMain(m *testing.M) { exec.Command(\"docker\").Run(); m.Run() }\n\nfunc TestA(t *testing.T) {}\n",
		"other/o_test.go": "package other\n\nimport \"testing\"\n\nfunc TestA(t *testing.T) {}\n"})
	mustMatch(t, run(t, checker.Unknown, "-save"), `^saved: .* records that the package is not simulated`)
	mustMatch(t, run(t, checker.Unknown, ""), `\A\? .*\[not simulated: .*docker.*; see \S+/TestMain-.*\n\z`)
	mustMatch(t, run(t, checker.Valid, "-seed 1 ./..."), `^ok  \tm/other\t`)
	run(t, checker.Unknown, "-run Misspelled ./other")
	must(t, os.WriteFile("testdata/schism/old.txtar", []byte(sampleCase), 0o666))
	edit(t, "testdata/schism/old.txtar", "flag -race\n", "")
	mustMatch(t, run(t, checker.Unknown, "./..."), `^no verdict: .*old.txtar was not checked, since its package is not`)
}
