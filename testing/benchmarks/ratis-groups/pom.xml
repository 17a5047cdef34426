<?xml version="1.0" encoding="UTF-8"?>
<!-- Standalone, not a module of the project; built by benchmarks/ratis-groups/run. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.cairn.benchmarks</groupId>
  <artifactId>ratis-groups</artifactId>
  <version>0</version>

  <properties>
    <!-- 17, so that Ratis can be measured on older JVMs too. -->
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <ratis.version>3.3.0</ratis.version>
  </properties>

  <dependencies>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
    <!-- The server needs a metrics implementation to start. -->
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>${ratis.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>2.0.18</version><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <finalName>ratis-groups</finalName>
    <plugins>
      <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
      <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
      <plugin><artifactId>maven-surefire-plugin</artifactId><version>3.6.1</version></plugin>
      <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
      <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.9.0</version></plugin>
    </plugins>
  </build>
</project>
