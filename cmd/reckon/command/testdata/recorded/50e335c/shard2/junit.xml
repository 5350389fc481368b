<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="reckon matrix matrix.yaml" tests="2" failures="0" errors="0" time="5.543">
 <testsuite name="reckon matrix matrix.yaml" tests="2" failures="0" errors="0" time="5.543" timestamp="2026-12-21T02:41:54">
  <testcase classname="reckon.memory.simple.uniform" name="memory simple uniform none link-latency=1ms #1" time="2.694">
   <properties>
    <property name="unavailability_ms" value="51.73"></property>
    <property name="all_p50_ms" value="2.491"></property>
    <property name="all_p99_ms" value="4.732"></property>
    <property name="all_p999_ms" value="4.732"></property>
    <property name="before_p50_ms" value="2.491"></property>
    <property name="before_p99_ms" value="4.732"></property>
    <property name="before_p999_ms" value="4.732"></property>
    <property name="offered" value="20"></property>
    <property name="ok" value="20"></property>
    <property name="failed" value="0"></property>
    <property name="unknown" value="0"></property>
    <property name="ok_ratio" value="1"></property>
    <property name="ok_per_s" value="20"></property>
    <property name="leader_changes" value="0"></property>
    <property name="attempts" value="1"></property>
    <property name="took_s" value="2.694"></property>
    <property name="client_gap_ms" value="51.73"></property>
    <property name="member_gap_ms" value="51.73"></property>
    <property name="reads_gap_ms" value="199.861"></property>
    <property name="writes_gap_ms" value="200.137"></property>
   </properties>
  </testcase>
  <testcase classname="reckon.memory.simple.uniform" name="memory simple uniform none link-latency=2ms #1" time="2.849">
   <properties>
    <property name="unavailability_ms" value="53.421"></property>
    <property name="all_p50_ms" value="5.039"></property>
    <property name="all_p99_ms" value="8.131"></property>
    <property name="all_p999_ms" value="8.131"></property>
    <property name="before_p50_ms" value="5.039"></property>
    <property name="before_p99_ms" value="8.131"></property>
    <property name="before_p999_ms" value="8.131"></property>
    <property name="offered" value="20"></property>
    <property name="ok" value="20"></property>
    <property name="failed" value="0"></property>
    <property name="unknown" value="0"></property>
    <property name="ok_ratio" value="1"></property>
    <property name="ok_per_s" value="20"></property>
    <property name="leader_changes" value="0"></property>
    <property name="attempts" value="1"></property>
    <property name="took_s" value="2.849"></property>
    <property name="client_gap_ms" value="53.421"></property>
    <property name="member_gap_ms" value="53.421"></property>
    <property name="reads_gap_ms" value="253.287"></property>
    <property name="writes_gap_ms" value="299.306"></property>
   </properties>
  </testcase>
 </testsuite>
</testsuites>
