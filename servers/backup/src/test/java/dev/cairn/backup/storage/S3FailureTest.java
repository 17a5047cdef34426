package dev.cairn.backup.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.cairn.base.env.SystemEnv;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import kvproto.backup.S3;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs against a scripted server that fails in ways that a real one cannot be made to.
@Tag("full")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class S3FailureTest {
  private static final Duration LONG = Duration.ofMinutes(10);
  private static final Duration SHORT = Duration.ofMillis(500);
  private static final byte[] DATA = "0123456789".getBytes(UTF_8);

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer server;

  @BeforeEach
  void startServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.start();
  }

  @AfterEach
  void stopServer() {
    server.stop(0);
  }

  private ExternalStorage open(Duration idleTimeout, Duration requestTimeout, HttpHandler script) {
    server.createContext(
        "/",
        exchange -> {
          requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
          script.handle(exchange);
        });
    var url =
        "s3://bucket/p?access-key=id&secret-access-key=secret&session-token=token&sse=AES256"
            + (server instanceof HttpsServer ? "&endpoint=https" : "&endpoint=http")
            + "://127.0.0.1:"
            + server.getAddress().getPort();
    return new S3Storage(
        S3Url.parse(url),
        new S3Limits(3, idleTimeout, requestTimeout, 10),
        OutageWait.NONE,
        SystemEnv.create());
  }

  private static void reply(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.getRequestBody().readAllBytes();
      exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  private static void sendStart(HttpExchange exchange, long length) throws IOException {
    exchange.sendResponseHeaders(200, length);
    exchange.getResponseBody().write(DATA, 0, 4);
    exchange.getResponseBody().flush();
  }

  @Test
  void anUploadIsRetriedAndUsesOnlyWidelySupportedHeaders() {
    var headers = new CopyOnWriteArrayList<String>();
    HttpHandler script =
        exchange -> {
          headers.addAll(exchange.getRequestHeaders().keySet());
          reply(exchange, requests.size() < 3 ? 500 : 200, "");
        };
    try (var storage = open(LONG, LONG, script)) {
      storage.write("a", DATA);
    }
    assertThat(requests).hasSize(3).containsOnly("PUT /bucket/p/a");
    assertThat(headers)
        .contains("Content-md5", "X-amz-security-token", "X-amz-server-side-encryption")
        .noneMatch(name -> name.matches(".*(checksum|trailer|decoded).*|Expect"));
  }

  @Test
  void theOptionsOfBrReachTheServer() {
    var headers = new CopyOnWriteArrayList<String>();
    server.createContext(
        "/bucket/p/a",
        exchange -> {
          exchange.getRequestHeaders().forEach((name, values) -> headers.add(name + values));
          reply(exchange, 200, "");
        });
    var backend =
        S3.newBuilder()
            .setEndpoint("http://127.0.0.1:" + server.getAddress().getPort() + "/")
            .setForcePathStyle(true)
            .setBucket("bucket")
            .setPrefix("/p/")
            .setAccessKey("id")
            .setSecretAccessKey("secret")
            .setStorageClass("STANDARD_IA")
            .setAcl("private")
            .setSse("aws:kms")
            .setSseKmsKeyId("key");
    try (var storage = S3Backends.open(backend.build(), SystemEnv.create(), OutageWait.NONE)) {
      storage.write("a", DATA);
    }
    assertThat(headers)
        .contains(
            "X-amz-storage-class[STANDARD_IA]",
            "X-amz-acl[private]",
            "X-amz-server-side-encryption[aws:kms]",
            "X-amz-server-side-encryption-aws-kms-key-id[key]");
  }

  @Test
  void aDownloadThatBreaksOffIsRetried() {
    HttpHandler script =
        exchange -> {
          if (requests.size() == 1) {
            sendStart(exchange, DATA.length);
            throw new IOException("closes the connection");
          }
          reply(exchange, 200, new String(DATA, UTF_8));
        };
    try (var storage = open(LONG, LONG, script)) {
      assertThat(storage.read("a")).isEqualTo(DATA);
    }
  }

  @Test
  void aFailedPartAbortsTheUpload() {
    HttpHandler script =
        exchange -> {
          switch (exchange.getRequestMethod()) {
            case "POST" -> reply(exchange, 200, "<Result><UploadId>u1</UploadId></Result>");
            case "PUT" -> reply(exchange, 403, "<Error><Code>QuotaExceeded</Code></Error>");
            default -> reply(exchange, 204, "");
          }
        };
    try (var storage = open(LONG, LONG, script)) {
      assertThatThrownBy(() -> storage.write("a", new byte[S3Storage.PART_BYTES + 1]))
          .hasMessageContainingAll("cannot write a to s3://bucket/p", "QuotaExceeded");
    }
    assertThat(requests).endsWith("DELETE /bucket/p/a?uploadId=u1");
  }

  @Test
  void anOversizedObjectIsNotDownloaded() {
    try (var storage = open(LONG, LONG, exchange -> sendStart(exchange, 1L << 40))) {
      assertThatThrownBy(() -> storage.read("a")).hasMessageContaining("too large");
    }
  }

  @Test
  void aSilentServerIsAnError() {
    try (var storage = open(SHORT, LONG, _ -> {})) {
      assertThatThrownBy(() -> storage.list(""))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("timed out");
    }
  }

  @Test
  void aStalledDownloadIsAnError() {
    try (var storage = open(SHORT, LONG, exchange -> sendStart(exchange, DATA.length))) {
      assertThatThrownBy(() -> storage.read("a"))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("timed out");
    }
  }

  @Test
  void anUploadThatTheServerDoesNotReadIsAnError() {
    try (var storage = open(LONG, Duration.ofSeconds(2), _ -> {})) {
      assertThatThrownBy(() -> storage.write("a", new byte[S3Storage.PART_BYTES]))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("timeout");
    }
  }

  @Test
  void anUploadOverTlsThatTheServerDoesNotReadIsAnError(@TempDir Path directory)
      throws IOException, GeneralSecurityException {
    var context = selfSigned(directory.resolve("keys.p12"));
    var secure = HttpsServer.create(new InetSocketAddress(server.getAddress().getAddress(), 0), 0);
    secure.setHttpsConfigurator(new HttpsConfigurator(context));
    server.stop(0);
    server = secure;
    server.start();
    var original = HttpsURLConnection.getDefaultSSLSocketFactory();
    HttpsURLConnection.setDefaultSSLSocketFactory(context.getSocketFactory());
    try (var storage = open(LONG, Duration.ofSeconds(4), _ -> {})) {
      assertThatThrownBy(() -> storage.write("a", new byte[S3Storage.PART_BYTES]))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("timeout");
    } finally {
      HttpsURLConnection.setDefaultSSLSocketFactory(original);
    }
  }

  private static SSLContext selfSigned(Path file) throws IOException, GeneralSecurityException {
    var keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    var process =
        new ProcessBuilder(
                keytool,
                "-genkeypair",
                "-keyalg",
                "EC",
                "-dname",
                "CN=test",
                "-ext",
                "san=ip:127.0.0.1",
                "-storepass",
                "password",
                "-keystore",
                file.toString())
            .start();
    assertThat(process.onExit().join().exitValue()).isZero();
    var store = KeyStore.getInstance(file.toFile(), "password".toCharArray());
    var keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, "password".toCharArray());
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    var context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  @Test
  void aStoppedServerIsAnErrorThatNamesTheEndpoint() {
    try (var storage = open(LONG, LONG, _ -> {})) {
      server.stop(0);
      assertThatThrownBy(() -> storage.read("a"))
          .isInstanceOf(StorageException.class)
          .hasMessageContainingAll("at http://127.0.0.1:", "refused");
    }
  }
}
