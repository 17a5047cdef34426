package dev.cairn.backup.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.SystemEnv;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;

/// Runs against a real server.
@Tag("full")
final class S3StorageTest extends StorageContract {
  private static final AtomicInteger PREFIXES = new AtomicInteger();
  private static S3Server server;

  private final String prefix = "tests/" + PREFIXES.incrementAndGet();

  @BeforeAll
  static void startServer(@TempDir Path directory) throws IOException {
    server = S3Server.start(directory);
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  @Override
  ExternalStorage open() {
    return open(server.url(prefix));
  }

  private static ExternalStorage open(String url) {
    return Storages.open(new StorageConfig(url, ""), ENV);
  }

  @Test
  void aLargeObjectIsUploadedInParts() {
    byte[] data = bytes(2 * S3Storage.PART_BYTES + 1);
    storage.write("large", data);
    assertThat(Arrays.mismatch(storage.read("large"), data)).isEqualTo(-1);
    try (var client = server.client()) {
      assertThat(
              client.headObject(head -> head.bucket(S3Server.BUCKET).key(prefix + "/large")).eTag())
          .contains("-3");
    }
  }

  @Test
  void aStreamIsWrittenInPartsAndReadInRangesBelowAnyPrefix() throws IOException {
    byte[] data = bytes(S3Storage.PART_BYTES + 1);
    try (var streams =
        Storages.openForeign(new StorageConfig(server.url("/day=1/a%20b+c/"), ""), ENV)) {
      streams.writeStream("large", new ByteArrayInputStream(data));
      streams.writeStream("empty", InputStream.nullInputStream());

      assertThat(streams.location()).isEqualTo("s3://backups/day=1/a b+c");
      assertThat(Arrays.mismatch(streams.openStream("large").readAllBytes(), data)).isEqualTo(-1);
      assertThat(streams.openStream("empty")).isEmpty();
      assertThat(streams.openStream("missing")).isNull();
      var replaced = streams.openStream("large");
      data[0]++;
      streams.write("large", data);
      assertThatThrownBy(replaced::readAllBytes).hasMessageContaining("changed during the read");
    }
  }

  @Test
  void aListingHasAllPagesAndNothingThatIsNotAnObjectOfThePrefix() {
    var names = List.of("a", "b", "c/d", "e", "f");
    names.forEach(name -> storage.write(name, bytes(1)));
    try (var client = server.client()) {
      for (var key : List.of(prefix + "/not an object", prefix + "-sibling/a")) {
        client.putObject(put -> put.bucket(S3Server.BUCKET).key(key), RequestBody.empty());
      }
    }
    var limits = new S3Limits(1, Duration.ofMinutes(1), Duration.ofMinutes(1), 2);
    try (var paged =
        new S3Storage(
            S3Url.parse(server.url(prefix)), limits, OutageWait.NONE, SystemEnv.create())) {
      assertThat(paged.list("")).isEqualTo(names);
    }
  }

  @Test
  void aMissingBucketIsNotMistakenForAMissingObject() {
    try (var missing = open(server.url(prefix).replace(S3Server.BUCKET, "missing"))) {
      assertThatThrownBy(() -> missing.read("a")).hasMessageContaining("NoSuchBucket");
      assertThatThrownBy(() -> missing.list("")).hasMessageContaining("NoSuchBucket");
      assertThatThrownBy(() -> missing.write("a", bytes(1))).hasMessageContaining("NoSuchBucket");
    }
  }

  @Test
  void aWrongSecretIsReportedButNotShown() {
    try (var denied = open(server.url(prefix) + "x")) {
      assertThatThrownBy(() -> denied.write("a", bytes(1)))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("SignatureDoesNotMatch")
          .hasMessageNotContainingAny(S3Server.SECRET_KEY, S3Server.ACCESS_KEY);
    }
  }
}
