<?xml version="1.0" encoding="UTF-8"?>
<!-- Fetches the official Java client for benchmarks/client/run; not a module of the project. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.cairn.benchmarks</groupId>
  <artifactId>client</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>org.tikv</groupId><artifactId>tikv-client-java</artifactId><version>3.3.5</version></dependency>
  </dependencies>
</project>
