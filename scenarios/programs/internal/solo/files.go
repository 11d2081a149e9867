package solo

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/volume"
)

// Each run gets its own copy of the files, so their size is bounded. Files outside testdata are often large and
// unrelated, such as binaries, and so the largest of them are left out.
const maxTestdata, maxOtherFiles = 256 << 20, 8 << 20

// Files maps clean absolute paths to their content. A directory has a slash at its end.
type Files map[string]string

// Image returns the value for [Config.Disk].
func (f Files) Image() (image wire.Frame) {
	volume.New(volume.Config{Files: f}).Open(image.Add)
	return image
}

// source is a regular file that may be copied.
type source struct {
	name string
	size int64
}

// AddPackage copies the folder of a package to the path to. Outside testdata, the folders of other packages and hidden
// ones stay empty. A symbolic link becomes a copy if it leads to a file or is named testdata.
func (f Files) AddPackage(to string, folder fs.FS) error { return f.add(to, folder, ".") }

// AddTestdata copies only the directory testdata of a folder, if there is one.
func (f Files) AddTestdata(to string, folder fs.FS) error {
	if info, err := fs.Stat(folder, "testdata"); err != nil || !info.IsDir() {
		return nil
	}
	return f.add(to, folder, "testdata")
}

func (f Files) add(to string, folder fs.FS, root string) error {
	var testdata, others []source
	var visit fs.WalkDirFunc
	visit = func(name string, e fs.DirEntry, err error) error {
		isTestdata := strings.HasPrefix(name+"/", "testdata/")
		if err != nil && (isTestdata || name == root) {
			return err
		}
		switch info, err := fs.Stat(folder, name); {
		case err != nil: // a link that leads nowhere
		case info.IsDir() && !e.IsDir() && name == "testdata":
			return fs.WalkDir(folder, name, visit)
		case info.IsDir():
			f[strings.TrimSuffix(path.Join(to, name), "/")+"/"] = ""
			if e.IsDir() && name != root && !isTestdata && (e.Name()[0] == '.' || isPackage(folder, name)) {
				return fs.SkipDir
			}
		case info.Mode().IsRegular() && isTestdata:
			testdata = append(testdata, source{name, info.Size()})
		case info.Mode().IsRegular():
			others = append(others, source{name, info.Size()})
		}
		return nil
	}
	if err := fs.WalkDir(folder, root, visit); err != nil {
		return err
	}
	delete(f, "/")
	if len(smallest(testdata, maxTestdata)) < len(testdata) {
		return fmt.Errorf("testdata has more than %d MiB", maxTestdata>>20)
	}
	for i, s := range slices.Concat(testdata, smallest(others, maxOtherFiles)) {
		content, err := fs.ReadFile(folder, s.name)
		if err == nil {
			f[path.Join(to, s.name)] = string(content)
		} else if i < len(testdata) {
			return err
		}
	}
	return nil
}

func isPackage(folder fs.FS, dir string) bool {
	entries, _ := fs.ReadDir(folder, dir)
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return path.Ext(e.Name()) == ".go" })
}

// smallest sorts files by size, and returns as many as fit into the given number of bytes.
func smallest(files []source, room int64) []source {
	slices.SortStableFunc(files, func(a, b source) int { return cmp.Compare(a.size, b.size) })
	for i, s := range files {
		if room -= s.size; room < 0 {
			return files[:i]
		}
	}
	return files
}

// tempDir is the result of os.TempDir in a simulated process, and home that of os.UserHomeDir.
const tempDir, home = "/tmp", "/root"

// System returns the files of a minimal host.
func System() Files {
	return Files{
		tempDir + "/": "", home + "/": "",
		"/etc/hosts": "127.0.0.1 localhost\n127.0.1.1 n1\n", "/etc/nsswitch.conf": "hosts: files dns\n",
		"/etc/passwd": "root:x:0:0:root:/root:/bin/sh\n", "/etc/group": "root:x:0:\n",
	}
}

// Environment returns the variables that go with [System].
func Environment() []string { return []string{"HOME=" + home, "USER=root", "PATH=" + wire.ProgramDir} }
