package dev.cairn.cli.backup;

import static dev.cairn.cli.backup.BrBackupBuilder.pair;
import static dev.cairn.cli.backup.FullBackupFixture.offline;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.storage.S3Server;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kvproto.kvrpcpb.APIVersion;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The commands on a backup of BR in a real S3 server, under a prefix that Cairn's own backups may
/// not have.
@Tag("soak")
@Timeout(180)
final class BrInS3Test {
  private static final String PREFIX = "day=1/tikv@eu 10:00+ü&%";
  private static final String ESCAPED = "day=1/tikv@eu%2010:00+ü&%25";
  private static final String LOCATION = "s3://" + S3Server.BUCKET + "/" + ESCAPED;

  private static S3Server server;

  @BeforeAll
  static void upload(@TempDir Path dir) throws IOException {
    var backup = dir.resolve("backup");
    var _ =
        BrBackupBuilder.raw(backup, APIVersion.V1, "a", "z")
            .file("default", "a", "m", pair("a", "1"))
            .file("default", "m", "z", pair("m", "2"))
            .indexed()
            .finish();
    server = S3Server.start(dir);
    try (var client = server.client();
        var files = Files.walk(backup)) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        var key = PREFIX + "/raw/" + backup.relativize(file);
        client.putObject(put -> put.bucket(S3Server.BUCKET).key(key), file);
      }
    }
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  private static String run(int code, String command, String path) {
    var output = offline(code, "backup", command, "--storage", server.url(ESCAPED + path));
    assertThat(output).doesNotContain(S3Server.ACCESS_KEY, S3Server.SECRET_KEY);
    return output;
  }

  @Test
  void itIsListedWithAUrlThatOpensIt() {
    assertThat(run(Exit.OK, "list", "")).containsPattern("raw +complete .* br-raw");
    var json = offline(Exit.OK, "backup", "list", "--json", "--storage", server.url(ESCAPED));
    assertThat(PdHttpClient.parse(json).findValuesAsText("storage"))
        .containsExactly(LOCATION + "/raw");
  }

  @Test
  void itIsVerified() {
    assertThat(run(Exit.OK, "verify", "/raw/"))
        .contains("the backup in " + LOCATION + "/raw/ is intact", "2 raw pairs");
  }

  @Test
  void aMistypedPrefixHasNoBackup() {
    assertThat(run(Exit.FAILED, "verify", "/row")).contains("backupmeta is missing");
    assertThat(run(Exit.OK, "list", "/row")).contains("no full backups in " + LOCATION + "/row");
  }

  @Test
  void itIsRestored(@TempDir Path dir) {
    try (var cluster = new RestoreFixture(dir, RawFormat.V1)) {
      assertThat(cluster.run(Exit.OK, "restore", "full", "--storage", server.url(ESCAPED + "/raw")))
          .contains("verified 2 keys")
          .doesNotContain(S3Server.ACCESS_KEY, S3Server.SECRET_KEY);
      assertThat(cluster.rawGet("a") + cluster.rawGet("m")).isEqualTo("12");
    }
  }
}
