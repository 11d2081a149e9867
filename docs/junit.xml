<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="schism" tests="1" failures="0" errors="1" skipped="0" time="0.000">
    <properties>
      <property name="commit" value=""></property>
      <property name="shard" value=""></property>
      <property name="verdict" value="unknown"></property>
      <property name="end" value="pending"></property>
      <property name="summary" value="no violation in 0 runs: unknown"></property>
    </properties>
    <testcase classname="hunt" name="verdict" time="0.000">
      <error message="no violation in 0 runs: unknown" type="pending">not all runs have been made
the call has written no result: it is still running, has failed to start, or was killed
</error>
      <system-out></system-out>
    </testcase>
    <system-out>not all runs have been made
the call has written no result: it is still running, has failed to start, or was killed
</system-out>
  </testsuite>
</testsuites>
