<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="schism" tests="6" failures="4" errors="1" skipped="1" time="5.000">
    <properties>
      <property name="commit" value="710cbf4b16fe"></property>
      <property name="shard" value="1/1"></property>
      <property name="verdict" value="failed"></property>
      <property name="end" value="time-limit"></property>
      <property name="summary" value="3 findings in 6 of 120 runs; 1 saved case has regressed; 1 saved case is stale; 2 scenarios have no verdict: failed"></property>
    </properties>
    <testcase classname="corpus" name="old" time="0.000">
      <failure message="its run has changed" type="stale">its run has changed
if this change is intended, run schism save
mismatch its digest is 1, and was 2
replay   schism replay cases/old.txtar
</failure>
      <system-out>scenario store/calm
file cases/old.txtar
seeds 4
runs 1
seed 4
violation stale
</system-out>
    </testcase>
    <testcase classname="corpus" name="vote" time="0.000">
      <failure message="double-vote" type="double-vote">double-vote
A server voted twice in one term
VIOLATION double-vote: the detail
  1. at 1s n1 answers c1
replay   schism replay found/vote.txtar
</failure>
      <system-out>scenario store/dense
file cases/vote.txtar
seeds 9
runs 3
seed 9
violation double-vote
case found/vote.txtar
</system-out>
    </testcase>
    <testcase classname="fresh" name="store/calm" time="1.000">
      <error message="out of time" type="out of time">out of time
40 of 50 seeds were run
inspect  schism hunt
</error>
      <system-out>scenario store/calm
seeds 1-40
runs 40
violation out of time
</system-out>
    </testcase>
    <testcase classname="fresh" name="store/split" time="1.000">
      <failure message="linearizability, seed 7, first of 2" type="linearizability">out of time
40 of 50 seeds were run
inspect  schism hunt
linearizability, seed 7, first of 2
A read returned an old value
VIOLATION linearizability: the detail
  1. at 1s n1 answers c1
replay   schism replay found/split-7.txtar
</failure>
      <system-out>scenario store/split
seeds 1-40
runs 40
violation out of time
seed 7
violation linearizability
case found/split-7.txtar
</system-out>
    </testcase>
    <testcase classname="fresh" name="store/blackout" time="1.000">
      <failure message="linearizability, seed 3, first of 3" type="linearizability">linearizability, seed 3, first of 3
An acknowledged write was lost in a power failure
VIOLATION linearizability: the detail
  1. at 1s n1 answers c1
replay   schism replay found/blackout-3.txtar
panic:store.(*Log).Append, seed 21
A node panicked in store.(*Log).Append at log.go:31
replay   schism run store/blackout --seed 21
</failure>
      <system-out>scenario store/blackout
seeds 1-40
runs 40
seed 3
violation linearizability
case found/blackout-3.txtar
seed 21
violation panic:store.(*Log).Append
</system-out>
    </testcase>
    <testcase classname="fresh" name="store/swarm" time="0.000">
      <skipped message="the hunt ended before this test was complete"></skipped>
      <system-out>scenario store/swarm
runs 0
</system-out>
    </testcase>
    <system-out>outage of a run  median  90 %  worst  seed  never ended  0 to 2s
  store/split    1.23s   1.8s  never  7     2            ·▃█▁
  store/calm     3ms     5ms   9ms    2     -            █···
950 of 1000 operations succeeded (95.0 %)
stopped by the time limit
what held:
  faults        strongest level  oldest lost write
  none          linearizable     
  power losses  eventual         1.9 s
to pin this:
  system.Promises = promises
known: store/split seed 33: dual-serve: not fixed yet (1 run)
notice: n1 polls without a pause
not tested: 1 of 4 scenarios had no run: store/swarm
not tested: never fired: store/blackout: crash n1
</system-out>
  </testsuite>
</testsuites>
