<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.cairn</groupId><artifactId>cairn</artifactId><version>0.6.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>cairn-proto</artifactId>
  <properties><java.release>${java.client.release}</java.release></properties>
  <dependencies>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
  </dependencies>
  <build>
    <!-- These classes take long to compile, so the quick build and the test build share them. -->
    <directory>${project.basedir}/target</directory>
    <plugins>
      <plugin><groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
  <profiles>
    <!-- These 800,000 generated lines are most of a first build, and Eclipse's compiler needs a third of javac's time for them.
         It has to read the JDK that Maven runs on, so JDKs that it has not been tried with use javac. -->
    <profile>
      <id>ecj</id>
      <activation><jdk>25</jdk></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <dependencies>
              <!-- Maven 3.8 cannot load the current version of this adapter. -->
              <dependency><groupId>org.codehaus.plexus</groupId><artifactId>plexus-compiler-eclipse</artifactId><version>2.13.0</version></dependency>
              <dependency><groupId>org.eclipse.jdt</groupId><artifactId>ecj</artifactId><version>3.46.0</version></dependency>
            </dependencies>
            <configuration><compilerId>eclipse</compilerId></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
