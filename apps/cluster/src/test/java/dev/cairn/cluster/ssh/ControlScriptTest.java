package dev.cairn.cluster.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.tomlj.Toml;

/// The commands of `control.sh` that can stop a server or lose its data.
final class ControlScriptTest {
  private static final int REFUSED = 3;

  @TempDir private Path root;

  @AutoClose("stopAll")
  private ScriptHost host;

  private Path store;

  @BeforeEach
  void install() throws IOException {
    host = new ScriptHost(root);
    store = host.install("STORE", "s0");
  }

  @Test
  void aStopAsksTheServerToExitAndWaitsForIt() throws IOException {
    host.install("STORE", "other");
    host.start("other");
    host.start("s0");
    Files.createFile(store.resolve("slow"));

    host.succeed("stop", "s0");
    host.awaitEvents("s0", "start", "term");
    assertThat(host.state("s0")).isEqualTo("STOPPING");

    Files.delete(store.resolve("slow"));
    host.awaitState("s0", "STOPPED");
    assertThat(host.events("s0")).containsExactly("start", "term");
    assertThat(store.resolve("data/CAIRN")).exists();
    assertThat(host.state("other")).isEqualTo("RUNNING");
  }

  @Test
  void aUnitWaitsForTheDisksOfTheDataAndTheRaftLog() throws IOException {
    var server = host.install("STORE", "s1", "/mnt/a 100%");
    Files.writeString(
        server.resolve("revisions/1/config.toml"), "raft-engine.dir = \"/mnt/log\"\n");

    assertThat(host.succeed("unit", "system", "s1").lines())
        .contains("RequiresMountsFor=\"/mnt/a 100%%\"", "RequiresMountsFor=\"/mnt/log\"");
    assertThat(host.succeed("unit", "system", "s0")).containsOnlyOnce("RequiresMountsFor");
  }

  @Test
  void aServerThatDoesNotExitIsKilled() throws IOException {
    host.start("s0");
    Files.createFile(store.resolve("slow"));
    host.skipSleeps();

    host.succeed("stop", "s0");

    host.awaitState("s0", "STOPPED");
  }

  @Test
  void aRemovalWaitsForTheExitAndKeepsTheFiles() throws IOException {
    host.start("s0");
    Files.createFile(store.resolve("slow"));

    var retire = host.launch("retire", "s0");
    ScriptHost.awaiting().until(() -> !retire.isAlive() || host.events("s0").contains("term"));
    assertThat(host.state("s0")).isEqualTo("STOPPING");

    Files.delete(store.resolve("slow"));
    assertThat(retire.onExit().join().exitValue()).isZero();
    assertThat(host.state("s0")).isEqualTo("not installed");
    try (var removed = Files.list(root.resolve("removed"))) {
      assertThat(removed).singleElement().matches(kept -> Files.exists(kept.resolve("data/CAIRN")));
    }
  }

  @Test
  void aServerThatHasLostItsDataStartsOnlyOnceItIsBack() throws IOException {
    host.start("s0");
    host.succeed("stop", "s0");
    host.awaitState("s0", "STOPPED");
    Files.move(store.resolve("data"), root.resolve("unmounted"));

    host.succeed("start", "s0");
    ScriptHost.awaiting()
        .until(() -> Files.exists(store.resolve("exited")) || host.events("s0").size() > 2);
    assertThat(host.state("s0")).startsWith("LOST");
    assertThat(store.resolve("data")).doesNotExist();

    Files.move(root.resolve("unmounted"), store.resolve("data"));
    host.awaitEvents("s0", "start", "term", "start");
    assertThat(host.state("s0")).isEqualTo("RUNNING");
  }

  @Test
  void onlyARemovedPdMemberStaysDownAfterItExits() throws IOException {
    var pd = host.install("PD", "pd0");
    host.start("pd0");
    host.start("s0");

    Files.writeString(store.resolve("exit"), "0\n");
    Files.writeString(pd.resolve("exit"), "1\n");
    host.awaitEvents("s0", "start", "start");
    host.awaitEvents("pd0", "start", "start");

    Files.writeString(pd.resolve("exit"), "0\n");
    host.awaitState("pd0", "STOPPED");
    assertThat(pd.resolve("enabled")).doesNotExist();
  }

  @Test
  void aFailingServerReportsItsErrorWithoutTheStackTrace() throws IOException {
    ScriptHost.writeProgram(
        root.resolve("releases/r/cairn"),
        "#!/bin/sh\nprintf 'Caused by: no disk\\n\\t... 31 more\\n'\nexit 1\n");

    host.succeed("start", "s0");

    host.awaitState("s0", "FAILING Caused by: no disk");
  }

  @Test
  void theWatchdogIsOnUnlessTheTopologyTurnsItOff() throws IOException {
    ScriptHost.writeProgram(
        root.resolve("releases/r/cairn"),
        ScriptHost.SERVER.replace("echo start", "echo $CAIRN_WATCHDOG"));
    Files.writeString(
        host.install("STORE", "s1").resolve("revisions/1/environment"),
        "export CAIRN_WATCHDOG=off\n");

    host.succeed("start", "s0");
    host.succeed("start", "s1");

    host.awaitEvents("s0", "on");
    host.awaitEvents("s1", "off");
  }

  @Test
  void aSecondStartLeavesTheRunningServerAlone() throws IOException {
    host.start("s0");
    var pid = Files.readString(store.resolve("pid"));

    host.succeed("start", "s0");

    assertThat(store.resolve("pid")).hasContent(pid);
    assertThat(host.events("s0")).containsExactly("start");
  }

  @Test
  void aBootStartsOnlyTheServersThatShouldRun() throws IOException {
    host.install("STORE", "stopped");
    Files.createFile(store.resolve("enabled"));

    host.succeed("boot");

    host.awaitEvents("s0", "start");
    assertThat(host.state("stopped")).isEqualTo("STOPPED");
  }

  @Test
  void aServerWhoseSupervisorWasKilledStillStops() throws IOException {
    host.start("s0");
    host.killSupervisor("s0");
    assertThat(host.state("s0")).isEqualTo("RUNNING");

    host.succeed("stop", "s0");

    host.awaitState("s0", "STOPPED");
    assertThat(host.events("s0")).containsExactly("start", "term");
  }

  @Test
  void theNextCommandReplacesAKilledSupervisor() throws IOException {
    host.start("s0");
    host.killSupervisor("s0");

    host.succeed("lock");
    assertThat(host.events("s0")).containsExactly("start");
    host.process("s0").destroyForcibly();

    host.awaitEvents("s0", "start", "start");
  }

  @Test
  void maintenanceLastsThroughABootAndAStopUntilAStart() throws IOException {
    host.start("s0");

    host.succeed("stop-for-maintenance", "s0");
    host.awaitState("s0", "MAINTENANCE");
    host.succeed("boot");
    host.succeed("stop", "s0");
    assertThat(host.state("s0")).isEqualTo("MAINTENANCE");

    host.succeed("start", "s0");
    host.awaitEvents("s0", "start", "term", "start");
    host.succeed("stop", "s0");
    host.awaitState("s0", "STOPPED");
  }

  @Test
  void aReplacementEmptiesTheDataDirectoryAndKeepsWhatWasLeft() throws IOException {
    var disk = root.resolve("disk");
    host.install("STORE", "s0", disk.toString());
    host.start("s0");
    Files.delete(disk.resolve("CAIRN"));
    Files.createFile(disk.resolve("SETTINGS"));
    var log = putRaftLogOnAnotherDisk();
    assertThat(host.state("s0")).startsWith("LOST");

    host.succeed("retire", "s0", "replaced");

    assertThat(disk).isEmptyDirectory();
    try (var removed = Files.list(root.resolve("removed"))) {
      assertThat(removed)
          .singleElement()
          .matches(kept -> Files.exists(kept.resolve("data/SETTINGS")))
          .matches(kept -> Files.exists(kept.resolve("raft-log").resolve(log.getFileName())));
    }
    assertThat(log).doesNotExist();
  }

  private Path putRaftLogOnAnotherDisk() throws IOException {
    var disk = Files.createDirectory(root.resolve("log \"disk\""));
    var config =
        store.resolve(Files.readString(store.resolve("revision")).strip()).resolve("config.toml");
    Files.writeString(config, "raft-engine.dir = \"" + Toml.tomlEscape(disk.toString()) + "\"\n");
    return Files.createFile(disk.resolve("0000000001.raftlog"));
  }

  @Test
  void aConversionShowsItsProgressAndARemovedServerKeepsNoMasterKey() throws IOException {
    ScriptHost.writeProgram(
        root.resolve("releases/r/cairn"),
        ScriptHost.SERVER.replace("echo start", "exec 3>data/converting.tmp; echo start"));
    var keys = Files.createDirectory(host.install("STORE", "s0").resolve("keys"));
    Files.createFile(keys.resolve("0123456789abcdef.key"));
    Files.createFile(keys.resolve("backup.key"));
    host.succeed("add-master-key", "s0", "file:0123456789abcdef");
    host.start("s0");
    assertThat(host.succeed("inspect")).contains("converting its files, 0 MiB so far");

    host.succeed("retire", "s0");

    var removed = root.resolve("removed").toFile().listFiles()[0].toPath();
    assertThat(removed.resolve("keys").toFile().list()).containsExactly("backup.key");
  }

  @Test
  void destroyDeletesTheRaftLogAndLeavesOtherFilesInTheDataDirectory() throws IOException {
    var disk = root.resolve("disk");
    var identity =
        Files.readString(host.install("STORE", "s0", disk.toString()).resolve("identity"));
    host.start("s0");
    Files.createDirectory(disk.resolve("db"));
    Files.createDirectory(disk.resolve("backup-scratch"));
    Files.createDirectories(disk.resolve("member/wal"));
    for (var name : List.of("KEYS", "KEYS.tmp", "KEYS.test", "REVOKED_KEYS", "REVOKED_KEYS.new")) {
      Files.createFile(disk.resolve(name));
    }
    Files.createDirectory(disk.resolve("backups"));
    var log = putRaftLogOnAnotherDisk();
    host.succeed("stop", "s0");

    assertThat(host.succeed("destroy", "s0", identity)).isEmpty();

    assertThat(disk.toFile().list()).containsExactly("backups");
    assertThat(log).doesNotExist();
  }

  @Test
  void aServerWhoseDiskIsNotMountedGoesIntoMaintenanceAndIsNotReportedAsDeleted()
      throws IOException {
    var disk = root.resolve("disk");
    var identity =
        Files.readString(host.install("STORE", "s0", disk.toString()).resolve("identity"));
    host.start("s0");
    Files.move(disk, root.resolve("unmounted"));

    host.succeed("stop-for-maintenance", "s0");
    host.awaitState("s0", "MAINTENANCE");

    assertThat(host.succeed("destroy", "s0", identity)).contains("kept", "not mounted");
  }

  @Test
  void onlyAStoppedServerIsDestroyedAndOnlyWithItsOwnData() throws IOException {
    var own = root.resolve("own");
    var taken = root.resolve("taken");
    var first = Files.readString(host.install("STORE", "s0", own.toString()).resolve("identity"));
    var second =
        Files.readString(host.install("STORE", "s1", taken.toString()).resolve("identity"));
    host.start("s0");
    host.start("s1");
    Files.createDirectories(own.resolve("db/files"));
    Files.writeString(taken.resolve("CAIRN.owner"), "a server of another cluster");
    assertThat(host.run("", "destroy", "s0", first).output()).contains("not stopped");
    assertThat(host.run("", "destroy-host").status()).isEqualTo(REFUSED);
    host.succeed("stop", "s0");
    host.succeed("stop", "s1");
    assertThat(host.run("", "destroy", "s0", second).output()).contains("another server");

    assertThat(host.succeed("destroy", "s0", first)).isEmpty();
    assertThat(host.succeed("destroy", "s1", second)).startsWith("kept");
    host.succeed("destroy-host");

    assertThat(own).isEmptyDirectory();
    assertThat(taken.resolve("CAIRN")).exists();
    assertThat(root.toFile().list()).containsExactlyInAnyOrder("own", "taken", "bin");
  }

  @Test
  void theLockIsHeldUntilTheInputOfItsHolderEnds() throws IOException {
    var holder = host.launch("lock");
    try (var _ = holder.getOutputStream()) {
      assertThat(holder.inputReader(UTF_8).readLine()).isEqualTo("locked");
      var second = host.run("", "lock");
      assertThat(second.status()).isEqualTo(REFUSED);
      assertThat(second.output()).startsWith("another 'cairn cluster' command holds");
    }
    holder.onExit().join();

    assertThat(host.succeed("lock")).isEqualTo("locked\n");
  }

  @Test
  void aWriteWhoseInputEndsEarlyKeepsTheOldFile() throws IOException {
    assertThat(host.run("whole", "write", "servers/s0/file", "5").status()).isZero();

    assertThat(host.run("par", "write", "servers/s0/file", "7").status()).isNotZero();

    assertThat(store.resolve("file")).hasContent("whole");
  }
}
