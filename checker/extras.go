//go:build !lessononly

package checker

// hasExtras is false in the engine of the teaching page, which every student downloads. Its one Spec has no Access and
// no Partition, and is never visualized. The linker cannot see that, but it drops the code behind a false constant.
const hasExtras = true
