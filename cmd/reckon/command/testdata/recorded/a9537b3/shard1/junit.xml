<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="reckon matrix matrix.yaml" tests="2" failures="0" errors="0" time="5.357">
 <testsuite name="reckon matrix matrix.yaml" tests="2" failures="0" errors="0" time="5.357" timestamp="2026-12-21T02:33:05" skipped="0">
  <testcase classname="reckon.memory.simple.uniform" name="memory simple uniform none link-latency=3ms #1" time="2.703"></testcase>
  <testcase classname="reckon.memory.simple.uniform" name="memory simple uniform none link-latency=4ms #1" time="2.653"></testcase>
 </testsuite>
</testsuites>
