package dev.cairn.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.BackgroundCommand;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Executes a [Plan]. It follows the manual's procedures, and compares the cluster with the [Model]
/// after each step.
final class Life {
  private final Sandbox sandbox;
  private final Restores restores;
  private Site site;
  private Model model;
  private Schedule schedule;
  private Workload workload;
  private @Nullable Copy copy;

  private record Copy(long ts, Servers.Copy disks, State state, Schedule.Storage storage) {}

  /// Starts a cluster with some data and a schedule.
  Life(Sandbox sandbox) {
    this.sandbox = sandbox;
    this.restores = new Restores(sandbox);
    var storage = new Schedule.Storage(sandbox.newPath("backups"), null);
    use(new Site(sandbox, sandbox.plan().stores()), State.EMPTY, storage);
  }

  private void use(Site next, State state, Schedule.Storage storage) {
    site = next;
    model = new Model(state);
    schedule = new Schedule(site, model, storage);
    workload = new Workload(sandbox, site, model, schedule);
    workload.write();
    schedule.set(storage);
  }

  /// Returns [Restores#exactPoints].
  int run() throws IOException {
    write();
    for (var step : sandbox.plan().steps()) {
      sandbox.note(step.name());
      var windowStart = schedule.window().map(Schedule.Window::from);
      execute(step);
      checkCluster();
      write();
      if (step.keepsWindow() && windowStart.isPresent()) {
        assertThat(schedule.window().map(Schedule.Window::from))
            .as("the start of the window")
            .isEqualTo(windowStart);
      }
    }
    sandbox.note("the cluster is lost");
    restores.checkAfterLoss(site, schedule);
    return restores.exactPoints();
  }

  /// Some writes stay unflushed, so that the next step meets them in the stores' memory.
  private void write() {
    workload.write();
    checkCluster();
    if (sandbox.below(3) > 0 && !schedule.isPaused()) {
      schedule.flush();
    }
    restores.mark(schedule, site.now());
    restores.readStatus(schedule);
  }

  private void checkCluster() {
    site.check("the running cluster", Expectation.exactly(model.current()));
  }

  private void execute(Step step) throws IOException {
    switch (step) {
      case CREATE_KEYSPACE -> workload.createKeyspace();
      case ARCHIVE_KEYSPACE -> workload.archiveKeyspace();
      case DELETE_RAW_RANGE -> workload.deleteRawRange();
      case DELETE_TXN_RANGE -> workload.deleteTxnRange();
      case DESTROY_TXN_RANGE -> workload.destroyTxnRange();
      case SPLIT -> workload.split();
      case PAUSE_LOG -> schedule.pause();
      case RESUME_LOG -> schedule.resume();
      case RUN_SCHEDULE -> schedule.run();
      case EXPIRE_BACKUPS -> expireBackups();
      case CHANGE_MASTER_KEY -> site.maintain().changeMasterKey(sandbox.newKeyFile());
      case CHANGE_BACKUP_KEY ->
          schedule.set(new Schedule.Storage(sandbox.newPath("backups"), sandbox.newKeyFile()));
      case CRASH -> crash();
      case RECOVER_PD_FROM_MEMBER -> recoverPdFromMember();
      case RECOVER_PD_FROM_FILE -> recoverPdFromFile();
      case RECOVER_PD_FROM_STORES -> recoverPdFromStores();
      case TAKE_COPY -> takeCopy();
      case GO_BACK_TO_COPY -> goBackTo(Objects.requireNonNull(copy));
      case RESTORE -> restore();
      case CUT_OVER -> cutOver();
    }
  }

  private void expireBackups() {
    schedule.expire();
    restores.forget(point -> point.source().equals(schedule.source()));
  }

  private void crash() {
    var servers = site.maintain();
    servers.crash();
    servers.start();
  }

  private void recoverPdFromMember() {
    long beginTs = site.now();
    site.maintain().forceNewPdCluster();
    site.recoverPd("--from-old-member");
    site.recoverPd("--resume");
    workload.adoptPlaceholders(beginTs);
    schedule.awaitProtection();
  }

  private void recoverPdFromFile() throws IOException {
    var file = sandbox.newPath("metadata");
    site.run("ctl metadata save --allow-plaintext " + file);
    write();
    long beginTs = site.now();
    site.maintain().replacePdWithEmptyOne();
    site.recoverPd("--from-file " + file);
    workload.adoptPlaceholders(beginTs);
    site.recoverPd("--resume");
    schedule.awaitProtection();
  }

  /// The operator supplies what only PD knew: the keyspaces' names and states, and the schedule.
  private void recoverPdFromStores() throws IOException {
    var keyspaces = new TreeMap<>(model.current().keyspaces());
    keyspaces.remove(State.DEFAULT);
    long beginTs = site.now();
    site.maintain().replacePdWithEmptyOne();
    site.recoverPd(
        keyspaces.entrySet().stream()
            .map(one -> "--keyspace " + one.getKey() + "=" + one.getValue().id())
            .collect(Collectors.joining(" ")));
    keyspaces.values().removeIf(State.Keyspace::isEnabled);
    keyspaces.keySet().forEach(workload::archive);
    workload.adoptPlaceholders(beginTs);
    site.recoverPd("--resume");
    schedule.set(storage());
  }

  private void takeCopy() throws IOException {
    copy =
        new Copy(
            site.now(),
            site.maintain().copyTo(sandbox.newPath("copy")),
            model.current(),
            storage());
  }

  /// The operator may forget `pd-recover`.
  private void goBackTo(Copy old) throws IOException {
    long lastTs = site.now();
    site.maintain().goBackTo(old.disks());
    boolean recovers = sandbox.below(2) == 0;
    if (recovers) {
      site.recoverPd("--from-old-member");
      site.recoverPd("--resume");
    }
    long now = site.now();
    model.changed(old.state(), Math.min(lastTs, now), now, /* isLogPaused= */ false);
    // The abandoned history stays recoverable, except for timestamps that PD now issues again.
    restores.forget(point -> point.source().model() == model && point.ts() >= now);
    restores.abandon(point -> point.source().model() == model && point.ts() > old.ts());
    schedule = new Schedule(site, model, old.storage());
    workload = new Workload(sandbox, site, model, schedule);
    if (recovers) {
      workload.adoptPlaceholders(Math.min(lastTs, now));
    }
    schedule.awaitProtection();
  }

  private void restore() {
    if (schedule.isPaused()) {
      schedule.run();
    } else {
      schedule.flush();
    }
    restores.readStatus(schedule);
    site.close();
    use(restores.latest(schedule.source(), sandbox.plan().stores()), model.current(), storage());
  }

  private void cutOver() {
    var standby = new Site(sandbox, sandbox.plan().stores());
    var replicate = "replicate --from " + site.pdAddress() + " --to " + standby.pdAddress();
    var replicator = BackgroundCommand.start(List.of(replicate.split(" ", -1)));
    sandbox.closeAtEnd(replicator::stop);
    Sandbox.await(
        "the standby has caught up", () -> sandbox.cairn(replicate + " --status").assertSuccess());
    workload.deleteRawRange();
    write();
    sandbox.cairn(replicate + " --cut-over").assertSuccess();
    Sandbox.await("the replicator exits", () -> assertThat(replicator.result()).isPresent());
    replicator.result().orElseThrow().assertSuccess();
    site.close();
    useStandby(standby);
  }

  /// A standby gets no archived keyspaces, but must not use their ids again.
  private void useStandby(Site standby) {
    var primary = model.current();
    var copied = primary.withoutArchivedKeyspaces();
    standby.check("the standby", Expectation.exactly(copied));
    use(standby, copied, storage());
    if (!copied.equals(primary)) {
      workload.createKeyspaceAfter(primary);
    }
  }

  private Schedule.Storage storage() {
    return schedule.source().storage();
  }
}
