<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.cairn</groupId><artifactId>cairn</artifactId><version>0.6.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>cairn-sim</artifactId>
  <properties>
    <!-- Each workload and mutant has other hot methods, so optimizing them early takes more time than it saves. -->
    <test.jit.args>${test.jit.inlining} -XX:Tier4InvocationThreshold=30000 -XX:Tier4MinInvocationThreshold=4000 -XX:Tier4CompileThreshold=90000</test.jit.args>
  </properties>
  <dependencies>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-server</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-cdc</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-functions</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-client</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-pd</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-backup</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-store</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-multiraft</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-raft</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-engine</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-net</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-proto</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-base</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
