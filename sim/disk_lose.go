package sim

import "strings"

// loseFile removes the file that name means, for good. It returns the full name, or "" if there is no such file. What
// was pending on the disk is durable afterwards.
func (d *Disk) loseFile(name string) (found string) {
	d.settleAll()
	if i := d.last(name); i >= 0 {
		found = d.files[i].name
		d.used -= int64(len(d.files[i].data))
		d.files[i] = diskFile{}
	}
	return found
}

// cutFile is loseFile for the last bytes of the file, up to all of them.
func (d *Disk) cutFile(name string, bytes int) (found string) {
	d.settleAll()
	if i := d.last(name); i >= 0 {
		f := &d.files[i]
		found = f.name
		bytes = min(max(bytes, 0), len(f.data))
		d.used -= int64(bytes)
		f.content, f.own, f.sum = f.content.cut(len(f.data)-bytes), false, 0
	}
	return found
}

// last returns the slot of the file of that name. If name ends with "*", that is the last one, in order of names, that
// begins so. It returns -1 if there is none.
func (d *Disk) last(name string) int {
	prefix, several := strings.CutSuffix(name, "*")
	found := -1
	for i := range d.files {
		f := &d.files[i]
		if f.exists && (f.name == name || several && strings.HasPrefix(f.name, prefix)) &&
			(found < 0 || f.name > d.files[found].name) {
			found = i
		}
	}
	return found
}
