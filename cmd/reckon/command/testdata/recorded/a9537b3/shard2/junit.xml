<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="reckon matrix matrix.yaml" tests="2" failures="0" errors="0" time="5.355">
 <testsuite name="reckon matrix matrix.yaml" tests="2" failures="0" errors="0" time="5.355" timestamp="2026-12-21T02:33:10" skipped="0">
  <testcase classname="reckon.memory.simple.uniform" name="memory simple uniform none link-latency=1ms #1" time="2.697"></testcase>
  <testcase classname="reckon.memory.simple.uniform" name="memory simple uniform none link-latency=2ms #1" time="2.657"></testcase>
 </testsuite>
</testsuites>
