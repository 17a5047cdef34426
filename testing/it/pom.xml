<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.cairn</groupId><artifactId>cairn</artifactId><version>0.4.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>cairn-it</artifactId>
  <properties>
    <!-- How many test classes of the full tier run at the same time. -->
    <it.forks>2</it.forks>
    <!-- The directory of the child JVMs' AOT cache, which pays off only over many starts. -->
    <it.startup-cache/>
  </properties>
  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-proto</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-sim</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-backup</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <!-- Only so that it is built before SpringBootIT. -->
    <dependency>
      <groupId>dev.cairn</groupId><artifactId>cairn-spring-boot-starter</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>org.eclipse.milo</groupId><artifactId>milo-sdk-server</artifactId><version>${milo.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-codec</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.tikv</groupId><artifactId>tikv-client-java</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- No main classes here, so the directory for them, which is on the test class path, does not exist. -->
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append"><arg>-Xlint:-path</arg></compilerArgs>
        </configuration>
      </plugin>
      <!-- Classes named ...IT start processes; they run in `verify`. -->
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <it.startup-cache>${it.startup-cache}</it.startup-cache>
            <it.cairn.version>${project.version}</it.cairn.version>
            <it.boot3>${spring-boot.version}</it.boot3>
            <it.boot4>${spring-boot4.version}</it.boot4>
            <it.maven>${maven.home}/bin/mvn</it.maven>
            <it.maven.repository>${settings.localRepository}</it.maven.repository>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <!-- The default execution runs one class at a time. The full tier adds this one, whose classes overlap. -->
          <execution>
            <id>remaining</id>
            <phase>${it.remaining.phase}</phase>
            <goals><goal>integration-test</goal><goal>verify</goal></goals>
            <configuration>
              <groups>(!smoke | full) &amp; !(soak | tidb)</groups>
              <forkCount>${it.forks}</forkCount>
              <summaryFile>${project.build.directory}/failsafe-reports/failsafe-summary-remaining.xml</summaryFile>
              <!-- Only for speed: most long classes are early in this order. -->
              <runOrder>alphabetical</runOrder>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>full</id>
      <properties><it.startup-cache>${project.build.directory}/startup-cache</it.startup-cache></properties>
    </profile>
  </profiles>
</project>
