package dev.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Only the owner can read what a server stores.
final class PrivateDataTest {
  private final Disk disk = SystemEnv.create().disk();

  @TempDir Path root;

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  private static Path share(Path path) throws IOException {
    return Files.setPosixFilePermissions(
        path, PosixFilePermissions.fromString(Files.isDirectory(path) ? "rwxr-xr-x" : "rw-r--r--"));
  }

  @Test
  void newFilesAndDirectoriesArePrivate() throws IOException {
    disk.createDirectories(share(root).resolve("a/b"));
    disk.openForWrite(root.resolve("file")).close();

    assertThat(mode(root.resolve("a"))).isEqualTo("rwx------");
    assertThat(mode(root.resolve("a/b"))).isEqualTo("rwx------");
    assertThat(mode(root.resolve("file"))).isEqualTo("rw-------");
    assertThat(mode(root)).isEqualTo("rwxr-xr-x");
  }

  @Test
  void anExistingDataDirectoryBecomesPrivate() throws IOException {
    new DataDir(disk, share(root)).close();
    assertThat(mode(root)).isEqualTo("rwx------");

    var engine = share(Files.createDirectory(root.resolve("db")));
    var settings = share(Files.createFile(root.resolve("SETTINGS")));
    new DataDir(disk, share(root)).close();
    assertThat(mode(root)).isEqualTo("rwx------");
    assertThat(mode(engine)).isEqualTo("rwx------");
    assertThat(mode(settings)).isEqualTo("rw-------");
  }

  @Test
  void aRefusedDirectoryKeepsItsModes() throws IOException {
    var file = share(Files.createFile(share(root).resolve("thesis.tex")));
    assertThatThrownBy(() -> new DataDir(disk, root)).isInstanceOf(CairnException.class);
    assertThat(mode(root)).isEqualTo("rwxr-xr-x");
    assertThat(mode(file)).isEqualTo("rw-r--r--");
  }

  @Test
  void aRaftLogInASharedDirectoryBecomesPrivate() throws IOException {
    SegmentRaftLog.open(disk, share(root), SegmentRaftLogConfig.defaults()).close();
    var segment = share(root.resolve(disk.list(root).getFirst()));
    var other = share(Files.createFile(root.resolve("notes.txt")));

    SegmentRaftLog.open(disk, root, SegmentRaftLogConfig.defaults()).close();
    assertThat(mode(segment)).isEqualTo("rw-------");
    assertThat(mode(other)).isEqualTo("rw-r--r--");
  }
}
