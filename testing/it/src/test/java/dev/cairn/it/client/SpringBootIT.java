package dev.cairn.it.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A packaged Spring Boot application, whose only Cairn dependency is the starter, uses a cluster
/// with TLS and API V2. It has protobuf 3 and Boot's Netty, and runs on the oldest JDK that is
/// installed.
final class SpringBootIT {
  private static final String HOST = "127.0.0.1:";

  private final int port = FreePorts.next();
  @TempDir private Path home;

  @Test
  void transactionsHealthAndMetricsWork() throws IOException, InterruptedException {
    assertWorks("it.boot3");
  }

  @Tag("soak")
  @Test
  void theyAlsoWorkWithBoot4() throws IOException, InterruptedException {
    assertWorks("it.boot4");
  }

  private void assertWorks(String property) throws IOException, InterruptedException {
    var jar = BootProject.build(home, System.getProperty(property), java());
    try (var cluster = RealCluster.withStores(1).apiV2().tls("client").inProcess().start();
        var application = start(jar, cluster)) {
      application.awaitOutput("Started Shop");
      RealCluster.awaiting("the health is up")
          .until(() -> get("/actuator/health/cairn").contains("UP"));
      assertThat(get("/add?count=5")).isEqualTo("5");
      assertThat(get("/add?count=-6")).contains("\"status\":500");
      assertThat(get("/add?count=-1")).isEqualTo("4");
      assertThat(get("/actuator/metrics")).contains("cairn.client");
      cluster.stores().getFirst().process().kill();
      assertThat(get("/actuator/health/cairn")).contains("DOWN");
    }
  }

  private static Path java() throws IOException {
    try (var homes =
        Files.isDirectory(Path.of("/usr/lib/jvm"))
            ? Files.list(Path.of("/usr/lib/jvm"))
            : Stream.<Path>empty()) {
      return homes
          .filter(jdk -> jdk.toString().matches(".*-(17|21)-.*"))
          .map(jdk -> jdk.resolve("bin/java"))
          .filter(Files::isExecutable)
          .sorted()
          .findFirst()
          .orElse(Path.of(System.getProperty("java.home"), "bin", "java"));
    }
  }

  private ExternalProgram start(Path jar, RealCluster cluster) throws IOException {
    return ExternalProgram.start(
        java().toString(),
        "-XX:TieredStopAtLevel=1",
        "-jar",
        jar.toString(),
        "--server.address=127.0.0.1",
        "--server.port=" + port,
        "--management.endpoints.web.exposure.include=health,metrics",
        "--management.endpoint.health.show-details=always",
        "--cairn.pd=" + cluster.pdAddresses(),
        "--cairn.keyspace=DEFAULT",
        "--cairn.connect-timeout=2m",
        "--cairn.tls.ca=" + cluster.home().resolve("ca.pem").toUri(),
        "--cairn.tls.certificate=" + cluster.home().resolve("client.pem"),
        "--cairn.tls.key=" + cluster.home().resolve("client.key"));
  }

  private String get(String path) throws IOException, InterruptedException {
    try (var http = HttpClient.newHttpClient()) {
      var request =
          HttpRequest.newBuilder(URI.create("http://" + HOST + port + path))
              .timeout(RealCluster.DEADLINE)
              .build();
      return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }
}
