package dev.cairn.engine.encryption;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.cairn.engine.cipher.SecureBytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/// The real SDK against a mock of KMS on loopback.
@EnabledIf("dev.cairn.engine.rocks.RocksEncryption#isSupported")
@Tag("full")
final class AwsKmsTest extends ServerFixture {
  /// With these the SDK asks no other service for credentials.
  private static final Map<String, String> PROPERTIES =
      Map.of(
          "aws.accessKeyId",
          "test",
          "aws.secretAccessKey",
          "test",
          "aws.disableEc2Metadata",
          "true");

  private static final String ARN = "arn:aws:kms:us-west-2:111122223333:key/";

  /// By the KMS key and the ciphertext.
  private final Map<List<String>, String> plaintexts = new ConcurrentHashMap<>();

  private volatile boolean mayDecrypt = true;
  private volatile String aliasTarget = "one";
  private HttpServer kms;

  @BeforeEach
  void startKms() throws IOException {
    PROPERTIES.forEach(System::setProperty);
    kms = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    kms.createContext("/", this::handle);
    kms.start();
  }

  @AfterEach
  void stopKms() {
    kms.stop(0);
    PROPERTIES.keySet().forEach(System::clearProperty);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      var response =
          answer(
              exchange.getRequestHeaders().getFirst("X-Amz-Target"),
              new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      exchange.sendResponseHeaders(response.contains("__type") ? 400 : 200, response.length());
      exchange.getResponseBody().write(response.replace('\'', '"').getBytes(UTF_8));
    }
  }

  private String answer(String operation, String request) {
    if (operation.equals("TrentService.GenerateDataKey")
        && field(request, "KeySpec").equals("AES_256")) {
      var ciphertext = Base64.getEncoder().encodeToString(SecureBytes.next(184));
      var plaintext = Base64.getEncoder().encodeToString(SecureBytes.next(32));
      plaintexts.put(List.of(keyOf(request), ciphertext), plaintext);
      return "{'CiphertextBlob':'%s','Plaintext':'%s'}".formatted(ciphertext, plaintext);
    }
    if (!operation.equals("TrentService.Decrypt") || !mayDecrypt) {
      return "{'__type':'AccessDeniedException'}";
    }
    for (var key :
        request.contains("\"KeyId\"") ? List.of(keyOf(request)) : List.of("one", "two")) {
      var plaintext = plaintexts.get(List.of(key, field(request, "CiphertextBlob")));
      if (plaintext != null) {
        return "{'KeyId':'%s','Plaintext':'%s'}".formatted(ARN + key, plaintext);
      }
    }
    return "{'__type':'IncorrectKeyException'}";
  }

  private String keyOf(String request) {
    var id = field(request, "KeyId");
    return id.contains("alias/") ? aliasTarget : id;
  }

  private static String field(String json, String name) {
    return json.replaceFirst(".*\"" + name + "\":\"([^\"]*)\".*", "$1");
  }

  private String kmsKey(String id) {
    return "master-key = { type = 'kms', key-id = '%s', region = 'us-west-2', endpoint = 'http://127.0.0.1:%d' }\n"
        .formatted(id, kms.getAddress().getPort());
  }

  @Test
  void theMasterKeyMovesFromAFileThroughTwoKmsKeysAndBack() throws IOException {
    var file = fileKey("master-key", 'a');
    run(ON + file);
    assertThat(run(ON + kmsKey("one") + "previous-" + file).masterKey()).isEqualTo("kms:one");
    assertRefusedUnchanged(ON + kmsKey("two"), "kms:one", "IncorrectKeyException");
    run(ON + kmsKey("two") + "previous-" + kmsKey("one"));
    run(ON + kmsKey("two"));
    assertThat(plaintexts).hasSize(2);
    for (var secret : plaintexts.values()) {
      assertThat(contents().get(data().resolve("KEYS")))
          .doesNotContain(secret, new String(Base64.getDecoder().decode(secret), ISO_8859_1));
    }
    run(ON + file + "previous-" + kmsKey("two"));
    run(ON + file);
    assertThat(filesWithMarker()).isEmpty();
  }

  @Test
  void anUnreachableKmsStopsAStartButNotARunningServer() throws IOException {
    var settings = ON + kmsKey("one") + "data-key-rotation-period = '1s'";
    run(
        settings,
        server -> {
          kms.stop(0);
          var last = server.encryption().status("").keys().getLast().id();
          await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> !server.encryption().status("").keys().getLast().id().equals(last));
          write(server);
        });
    assertRefusedUnchanged(settings, "AWS KMS at http://127.0.0.1", "Connection refused");
  }

  @Test
  void nothingIsEncryptedWithAKeyThatKmsWouldNotDecrypt() throws IOException {
    run("");
    mayDecrypt = false;
    assertRefusedUnchanged(ON + kmsKey("one"), "Decrypt", "AccessDeniedException");
  }

  @Test
  void aStartFollowsAnAliasAndThenNeedsOnlyItsNewKey() throws IOException {
    var settings = ON + kmsKey("alias/cairn");
    var before = run(settings);
    aliasTarget = "two";

    var after = run(settings);

    assertThat(before.kmsKeyArn()).isEqualTo(ARN + "one");
    assertThat(after.kmsKeyArn()).isEqualTo(ARN + "two");
    assertThat(after.masterKey()).isEqualTo(before.masterKey()).isEqualTo("kms:alias/cairn");
    plaintexts.keySet().removeIf(key -> key.contains("one"));
    run(settings);
    assertThat(plaintexts).hasSize(1);
    assertRefusedUnchanged(ON + kmsKey("one"), ARN + "two");
  }

  @Test
  void encryptionCanBeTurnedOffAfterAnAliasHasMoved() throws IOException {
    var key = kmsKey("arn:aws:kms:us-west-2:111122223333:alias/cairn");
    run(ON + key);
    aliasTarget = "two";

    assertThat(run("previous-" + key).method()).isEqualTo("plaintext");
  }
}
