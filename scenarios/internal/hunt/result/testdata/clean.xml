<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="schism" tests="1" failures="0" errors="0" skipped="0" time="0.000">
    <properties>
      <property name="commit" value=""></property>
      <property name="shard" value=""></property>
      <property name="verdict" value="valid"></property>
      <property name="end" value="complete"></property>
      <property name="summary" value="no violation in 40 runs: valid"></property>
    </properties>
    <testcase classname="fresh" name="store/calm" time="1.000">
      <system-out>scenario store/calm
seeds 1-40
runs 40
</system-out>
    </testcase>
  </testsuite>
</testsuites>
