<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.cairn</groupId><artifactId>cairn</artifactId><version>0.6.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>cairn-tools</artifactId>
  <properties><test.jit.args>${test.jit.c1}</test.jit.args></properties>
  <dependencies>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-client</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-net</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-proto</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-base</artifactId></dependency>
    <!-- Only for the consistency check, which decodes the responses of the Debug service. -->
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-server</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-store</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-engine</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-csv</artifactId>
      <version>${commons-csv.version}</version>
    </dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-rpc</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
