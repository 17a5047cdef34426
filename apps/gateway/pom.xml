<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.cairn</groupId><artifactId>cairn</artifactId><version>0.6.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>cairn-gateway</artifactId>
  <properties><test.jit.args>${test.jit.c1}</test.jit.args></properties>
  <dependencies>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-client</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-net</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId></dependency>
    <!-- In Netty 4.2, netty-codec adds only codecs that neither client uses. -->
    <dependency>
      <groupId>com.hivemq</groupId><artifactId>hivemq-mqtt-client</artifactId><version>${hivemq.version}</version>
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-codec</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.eclipse.milo</groupId><artifactId>milo-sdk-client</artifactId><version>${milo.version}</version>
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-codec</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-base</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-embedded</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
