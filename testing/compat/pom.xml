<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.cairn</groupId><artifactId>cairn</artifactId><version>0.6.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>cairn-compat</artifactId>
  <properties><test.jit.args>${test.jit.c1}</test.jit.args></properties>
  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-base</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-cli</artifactId><scope>test</scope></dependency>
    <!-- Only its class files are read. Its shaded client would clash with cairn-client. -->
    <dependency>
      <groupId>dev.cairn</groupId><artifactId>cairn-spring-boot-starter</artifactId><version>${project.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
