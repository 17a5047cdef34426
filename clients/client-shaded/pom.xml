<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.cairn</groupId><artifactId>cairn</artifactId><version>0.6.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>cairn-client-shaded</artifactId>
  <description>cairn-client with private copies of gRPC, Netty, protobuf and their libraries.</description>
  <dependencies>
    <!-- Optional, so that applications get it only inside this jar. -->
    <dependency><groupId>dev.cairn</groupId><artifactId>cairn-client</artifactId><optional>true</optional></dependency>
    <!-- Shared with the application. -->
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- Otherwise a second build would shade the first one's result. -->
      <plugin><artifactId>maven-jar-plugin</artifactId><configuration><forceCreation>true</forceCreation></configuration></plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions><execution><goals><goal>shade</goal></goals></execution></executions>
        <configuration>
          <createDependencyReducedPom>false</createDependencyReducedPom>
          <artifactSet>
            <includes>
              <include>dev.cairn:*</include>
              <include>io.grpc:*</include>
              <include>io.netty:*</include>
              <include>io.perfmark:*</include>
              <include>io.github.resilience4j:*</include>
              <include>com.google.protobuf:*</include>
              <include>com.google.api.grpc:*</include>
              <include>com.google.guava:*</include>
              <include>com.google.code.gson:*</include>
            </includes>
          </artifactSet>
          <relocations>
            <relocation><pattern>com.google.</pattern><shadedPattern>dev.cairn.shaded.com.google.</shadedPattern></relocation>
            <relocation><pattern>io.grpc.</pattern><shadedPattern>dev.cairn.shaded.io.grpc.</shadedPattern></relocation>
            <relocation><pattern>io.netty.</pattern><shadedPattern>dev.cairn.shaded.io.netty.</shadedPattern></relocation>
            <relocation><pattern>io.perfmark.</pattern><shadedPattern>dev.cairn.shaded.io.perfmark.</shadedPattern></relocation>
            <relocation><pattern>io.github.resilience4j.</pattern><shadedPattern>dev.cairn.shaded.io.github.resilience4j.</shadedPattern></relocation>
            <relocation><pattern>kvproto.</pattern><shadedPattern>dev.cairn.shaded.kvproto.</shadedPattern></relocation>
            <!-- Netty derives the name of its native library from its package. -->
            <relocation><pattern>META-INF/native/libnetty</pattern><shadedPattern>META-INF/native/libdev_cairn_shaded_netty</shadedPattern></relocation>
          </relocations>
          <filters>
            <filter>
              <artifact>*:*</artifact>
              <excludes>
                <exclude>**/module-info.class</exclude>
                <exclude>**/*.proto</exclude>
                <exclude>META-INF/native-image/**</exclude>
                <exclude>META-INF/proguard/**</exclude>
                <exclude>META-INF/*.MF</exclude>
                <exclude>META-INF/io.netty.versions.properties</exclude>
                <exclude>META-INF/services/reactor.*</exclude>
              </excludes>
            </filter>
          </filters>
          <transformers><transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/></transformers>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
