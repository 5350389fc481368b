<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="reckon matrix matrix.yaml" tests="2" failures="0" errors="0" time="6.195">
 <testsuite name="reckon matrix matrix.yaml" tests="2" failures="0" errors="0" time="6.195" timestamp="2026-12-21T02:41:47">
  <testcase classname="reckon.memory.simple.uniform" name="memory simple uniform none link-latency=3ms #1" time="2.938">
   <properties>
    <property name="unavailability_ms" value="52.482"></property>
    <property name="all_p50_ms" value="6.798"></property>
    <property name="all_p99_ms" value="9.403"></property>
    <property name="all_p999_ms" value="9.403"></property>
    <property name="before_p50_ms" value="6.798"></property>
    <property name="before_p99_ms" value="9.403"></property>
    <property name="before_p999_ms" value="9.403"></property>
    <property name="offered" value="20"></property>
    <property name="ok" value="20"></property>
    <property name="failed" value="0"></property>
    <property name="unknown" value="0"></property>
    <property name="ok_ratio" value="1"></property>
    <property name="ok_per_s" value="20"></property>
    <property name="leader_changes" value="0"></property>
    <property name="attempts" value="1"></property>
    <property name="took_s" value="2.938"></property>
    <property name="client_gap_ms" value="52.482"></property>
    <property name="member_gap_ms" value="52.482"></property>
    <property name="reads_gap_ms" value="200.16"></property>
    <property name="writes_gap_ms" value="301.871"></property>
   </properties>
  </testcase>
  <testcase classname="reckon.memory.simple.uniform" name="memory simple uniform none link-latency=4ms #1" time="3.256">
   <properties>
    <property name="unavailability_ms" value="51.174"></property>
    <property name="all_p50_ms" value="8.698"></property>
    <property name="all_p99_ms" value="10.001"></property>
    <property name="all_p999_ms" value="10.001"></property>
    <property name="before_p50_ms" value="8.698"></property>
    <property name="before_p99_ms" value="10.001"></property>
    <property name="before_p999_ms" value="10.001"></property>
    <property name="offered" value="20"></property>
    <property name="ok" value="20"></property>
    <property name="failed" value="0"></property>
    <property name="unknown" value="0"></property>
    <property name="ok_ratio" value="1"></property>
    <property name="ok_per_s" value="20"></property>
    <property name="leader_changes" value="0"></property>
    <property name="attempts" value="1"></property>
    <property name="took_s" value="3.256"></property>
    <property name="client_gap_ms" value="51.174"></property>
    <property name="member_gap_ms" value="51.174"></property>
    <property name="reads_gap_ms" value="149.831"></property>
    <property name="writes_gap_ms" value="299.328"></property>
   </properties>
  </testcase>
 </testsuite>
</testsuites>
