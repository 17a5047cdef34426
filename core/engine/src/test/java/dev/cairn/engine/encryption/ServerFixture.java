package dev.cairn.engine.encryption;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.testing.OffsetClock;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.LockedDirectory;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.io.TempDir;

/// A data directory that is opened as a server opens it.
abstract class ServerFixture {
  static final String MARKER = "Zq7SECRETx9";
  static final String ON = "data-encryption-method = 'aes256-ctr'\n";

  @TempDir Path home;
  final OffsetClock clock = new OffsetClock(SystemEnv.create().clock());
  Disk disk = SystemEnv.create().disk();
  private int written;

  record Server(
      DataEncryption encryption,
      LockedDirectory directory,
      RocksEngine engine,
      SegmentRaftLog log) {}

  Path data() {
    return home.resolve("data");
  }

  /// Writes a key that repeats `digit`, and returns its settings.
  String fileKey(String table, char digit) throws IOException {
    var file =
        Files.writeString(home.resolve(digit + ".key"), String.valueOf(digit).repeat(64) + "\n");
    return "%s = { type = 'file', path = '%s' }\n".formatted(table, file);
  }

  DataEncryption load(String settings) {
    var system = SystemEnv.create();
    return DataEncryption.load(
        new Env(clock, system.random(), disk, system.loops()),
        new EncryptedPaths(data(), data().resolve("db"), home.resolve("log"), List.of("snap")),
        ConfigBinder.bind(EncryptionSettings.OFF, ConfigSource.toml("test.toml", settings)));
  }

  LockedDirectory lock() {
    return new LockedDirectory(disk, data(), "store", 1) {};
  }

  /// Starts, reads all earlier writes, adds one, runs `action` and stops.
  EncryptionStatus run(String settings, Consumer<Server> action) throws IOException {
    var encryption = load(settings);
    try (var directory = lock();
        encryption) {
      encryption.start(
          directory,
          failure -> {
            throw new AssertionError(failure);
          });
      try (var engine =
              RocksEngine.open(encryption.disk(), data().resolve("db"), RocksOptions.withoutWal());
          var log =
              SegmentRaftLog.open(
                  encryption.disk(), home.resolve("log"), SegmentRaftLogConfig.defaults())) {
        var server = new Server(encryption, directory, engine, log);
        for (int i = 1; i <= written; i++) {
          assertThat(engine.get(ColumnFamily.DEFAULT, text(i))).isEqualTo(text(i));
          assertThat(log.note(i)).isEqualTo(text(i));
        }
        write(server);
        action.accept(server);
      }
      return encryption.status("");
    }
  }

  EncryptionStatus run(String settings) throws IOException {
    return run(settings, _ -> {});
  }

  void write(Server server) {
    written++;
    try (var batch = server.engine().batch()) {
      batch.put(ColumnFamily.DEFAULT, text(written), text(written));
      server.engine().write(batch);
    }
    server.engine().flush();
    var batch = server.log().batch();
    batch.note(written, text(written));
    server.log().write(batch);
  }

  private static byte[] text(int number) {
    return (MARKER + number).getBytes(UTF_8);
  }

  Map<Path, String> contents() throws IOException {
    var contents = new TreeMap<Path, String>();
    try (var files = Files.walk(home)) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        contents.put(file, Files.readString(file, ISO_8859_1));
      }
    }
    return contents;
  }

  List<String> filesWithMarker() throws IOException {
    return contents().entrySet().stream()
        .filter(file -> file.getValue().contains(MARKER))
        .map(file -> file.getKey().getFileName().toString())
        .toList();
  }

  void assertRefusedUnchanged(String settings, String... cause) throws IOException {
    var before = contents();
    assertThatThrownBy(() -> run(settings))
        .isInstanceOfSatisfying(
            CairnException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CONFIG_INVALID))
        .hasMessageContainingAll(cause)
        .message()
        .doesNotContainPattern("\\p{XDigit}{32}");
    assertThat(contents().equals(before)).as("no file has changed").isTrue();
  }
}
