package zkserver

import (
	"slices"

	"schism/sim"
	"schism/zab/zkapi"
)

// observe notes the watch that op has left, after it ended with the code code.
func (c *Client) observe(op *zkapi.Op, code zkapi.Code) {
	noteWatch(&c.watches, op, code)
	if c.isPinned {
		c.pinnedAt = c.Server()
	}
	if c.isPinned || op.Kind == zkapi.RemoveWatches {
		noteWatch(&c.pinned, op, code)
	}
}

// noteWatch is observe for one list.
func noteWatch(w *zkapi.WatchList, op *zkapi.Op, code zkapi.Code) {
	switch {
	case op.Kind == zkapi.AddWatch && code == zkapi.OK && op.WatchMode == zkapi.PersistentRecursiveWatch:
		add(&w.Recursive, op.Path)
	case op.Kind == zkapi.AddWatch && code == zkapi.OK:
		add(&w.Persistent, op.Path)
	case op.Kind == zkapi.RemoveWatches:
		dropRemoved(w, op)
	case !op.Watch:
	case op.Kind == zkapi.Exists && code == zkapi.NoNode:
		add(&w.Exist, op.Path)
	case code != zkapi.OK:
	case op.Kind == zkapi.GetChildren:
		add(&w.Child, op.Path)
	default:
		add(&w.Data, op.Path)
	}
}

// dropRemoved forgets the watches that a RemoveWatches names.
func dropRemoved(w *zkapi.WatchList, op *zkapi.Op) {
	for watcher, lists := range [...][]*[]string{
		zkapi.ChildWatcher: {&w.Child}, zkapi.DataWatcher: {&w.Data, &w.Exist},
		zkapi.PersistentWatcher: {&w.Persistent}, zkapi.RecursiveWatcher: {&w.Recursive},
	} {
		for _, list := range lists {
			if op.Watcher == zkapi.AnyWatcher || op.Watcher == zkapi.WatcherType(watcher) {
				drop(list, op.Path)
			}
		}
	}
}

// fired forgets the one-shot watches that an event was about.
func (c *Client) fired(m *zkapi.WatchEvent) {
	for _, w := range [...]*zkapi.WatchList{&c.watches, &c.pinned} {
		if m.Type != zkapi.NodeChildrenChanged {
			drop(&w.Data, m.Path)
			drop(&w.Exist, m.Path)
		}
		if m.Type == zkapi.NodeChildrenChanged || m.Type == zkapi.NodeDeleted {
			drop(&w.Child, m.Path)
		}
	}
}

// unpinMoved records that the pinned watches have moved, if the session is now at another server.
func (c *Client) unpinMoved(out *sim.Effects) {
	if !isEmpty(&c.pinned) && c.pinnedAt != c.Server() {
		c.pinned = zkapi.WatchList{}
		out.Mark("pinned-watch-moved")
	}
}

func isEmpty(w *zkapi.WatchList) bool {
	return len(w.Data)+len(w.Exist)+len(w.Child)+len(w.Persistent)+len(w.Recursive) == 0
}

// cloneWatches returns the paths of w in new lists.
func cloneWatches(w *zkapi.WatchList) zkapi.WatchList {
	return zkapi.WatchList{
		Data: slices.Clone(w.Data), Exist: slices.Clone(w.Exist), Child: slices.Clone(w.Child),
		Persistent: slices.Clone(w.Persistent), Recursive: slices.Clone(w.Recursive),
	}
}

// watchList returns what to bring along to another server, nil if there is nothing.
func (c *Client) watchList() *zkapi.WatchList {
	if isEmpty(&c.watches) {
		return nil
	}
	list := cloneWatches(&c.watches)
	list.Relative = c.link.seen
	if c.cfg.Brings != nil {
		list = c.cfg.Brings(list)
	}
	return &list
}

// add adds path to a sorted list.
func add(list *[]string, path string) {
	if i, found := slices.BinarySearch(*list, path); !found {
		*list = slices.Insert(*list, i, path)
	}
}

// drop removes path from a sorted list, which is nil when it is empty.
func drop(list *[]string, path string) {
	i, found := slices.BinarySearch(*list, path)
	if !found {
		return
	}
	if *list = slices.Delete(*list, i, i+1); len(*list) == 0 {
		*list = nil
	}
}
