package dev.cairn.it.combined;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.WatchOptions;
import dev.cairn.client.error.RejectedException;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.it.cluster.BackgroundCommand;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Runs `cairn replicate` from [Keyspace#FOLLOWED] to an embedded cluster, and stops and resumes it
/// at random. Whenever the status is healthy, it compares the data. A standby that cannot resume is
/// replaced by one in a new keyspace.
final class ResumedStandby implements Runnable, AutoCloseable {
  private static final byte[] STATE_KEY = "\377\377cairn/replication".getBytes(ISO_8859_1);
  private static final Pattern STATE = Pattern.compile("cairn-replication 2 \\S+ (\\d+) complete");
  private static final Pattern RAW_STATE = Pattern.compile("\"rawCheckpoint\":(\\d+)");
  private static final String RAW_COMPARED = "comparisons of raw keys";
  private static final Pattern CONSISTENT = Pattern.compile("consistent at (\\d+)");
  private static final Pattern GAP = Pattern.compile("cannot resume after (\\d+) \\S+: (.*)");
  private static final Pattern THROWN =
      Pattern.compile("^[\\w.]+\\.(\\w+(?:Exception|Error))\\b.*", Pattern.MULTILINE);
  private static final String STATUS_ALONE = "breaks named by the status alone";
  private static final int STOPPED_STEPS = 2;

  private final SecuredSite cluster;
  private final User primary;
  private final BreakHistory breaks;
  private final Follower follower;
  private final StandbyRawKeys rawKeys;
  private final EmbeddedCluster target =
      EmbeddedCluster.builder().stores(1).apiVersion(ApiVersion.V2).start();
  private @Nullable Generation standby;
  private @Nullable BackgroundCommand replicator;
  private int generations;
  private boolean hasComparedAfterResuming;
  private volatile boolean wantsCutOver;
  private volatile boolean isCutOver;
  private volatile String lastOutput = "";

  /// One standby, from its first copy until it cannot resume.
  private static final class Generation {
    final String keyspace;
    final CairnClient client;
    boolean hasState;
    boolean hasResumed;

    /// Whether it is kept stopped until a status has met the break that it was stopped for.
    boolean awaitsStatus;

    /// Whether a replicator has refused to go on.
    boolean hasEnded;

    /// 0 before its first healthy status.
    long firstCheckpoint;

    Generation(String keyspace, CairnClient client) {
      this.keyspace = keyspace;
      this.client = client;
    }
  }

  /// A snapshot of the standby: the checkpoints in it, and the names of the other values.
  private record Copy(long checkpoint, long rawCheckpoint, Map<String, String> names) {}

  ResumedStandby(SecuredSite cluster, User primary, BreakHistory breaks, Follower follower) {
    this.cluster = cluster;
    this.primary = primary;
    this.breaks = breaks;
    this.follower = follower;
    this.rawKeys = new StandbyRawKeys(primary);
    primary.progress().expect(follower.event(RAW_COMPARED));
    follower.requireFailure(follower.event(STATUS_ALONE));
    primary.progress().expect(follower.event("cut-overs"));
  }

  @Override
  public void run() {
    if (isCutOver) {
      return;
    }
    if (standby == null) {
      var keyspace = "standby" + ++generations;
      target.createKeyspace(keyspace);
      standby =
          new Generation(
              keyspace, CairnClients.patient(target.pdAddresses()).keyspace(keyspace).connect());
    }
    if (replicator != null) {
      replicator.result().ifPresent(this::onExit);
    }
    boolean isHeld = follower.isHeldStopped();
    follower.steer(replicator != null, STOPPED_STEPS, primary.random(), this::setRunning);
    standby.awaitsStatus |= isHeld || follower.isHeldStopped();
    standby.hasState =
        standby.hasState || standby.client.txn().snapshot().get(STATE_KEY).isPresent();
    if (!standby.hasState) {
      standby.awaitsStatus = false;
    } else if (!follower.isHeldStopped() || primary.random().nextInt(3) == 0) {
      checkStatus();
    }
  }

  private void setRunning(boolean runs) {
    if (runs && replicator == null && !standby.hasEnded && !standby.awaitsStatus) {
      standby.hasResumed |= standby.firstCheckpoint != 0;
      // A replicator that fails while PD is unreachable cannot release GC.
      replicator = BackgroundCommand.start(withPrimary("--gc-ttl=60s", "--timeout=10s"));
    } else if (!runs && replicator != null) {
      replicator.stop();
      replicator = null;
    }
  }

  private void onExit(Command exit) {
    lastOutput = exit.output();
    assertThat(exit.code()).as("the exit code of the replicator:%n%s", lastOutput).isOne();
    var gap = GAP.matcher(lastOutput);
    if (gap.find()) {
      var _ = breaks.assertCause(gap.group(2), Long.parseLong(gap.group(1)), cluster::gcSafePoint);
      standby.hasEnded = true;
    } else {
      assertThat(hasMetFault(exit)).as("a fault explains:%n%s", lastOutput).isTrue();
    }
    replicator = null;
  }

  /// Whether the command has thrown, as it does when it cannot reach the primary. Fails if that was
  /// a refusal or a bug.
  private boolean hasMetFault(Command command) {
    var thrown = THROWN.matcher(command.output());
    if (!thrown.find()) {
      return false;
    }
    // The next replicator or status checks that cause.
    if (!thrown.group().contains("below the GC safe point")) {
      assertThat(thrown.group())
          .as(command.output())
          .doesNotStartWith("java.lang.")
          .doesNotContain("RejectedException", "permission denied");
    }
    primary.progress().count(follower.event("errors: " + thrown.group(1)));
    return true;
  }

  private void checkStatus() {
    boolean cutsOver = wantsCutOver && hasComparedAfterResuming && standby.firstCheckpoint != 0;
    if (cutsOver && primary.random().nextInt(4) > 0) {
      setRunning(false);
    }
    boolean isHeld = follower.isHeldStopped();
    long before = rawKeys.write();
    var status = Command.cairn(withPrimary("--status", "--timeout=5s"));
    lastOutput = status.output();
    if (hasMetFault(status)) {
      assertThat(status.code()).as(lastOutput).isOne();
      return;
    }
    var gap = GAP.matcher(lastOutput);
    if (gap.find()) {
      assertThat(status.code()).as(lastOutput).isOne();
      onGap(gap.group(2), Long.parseLong(gap.group(1)));
    } else {
      assertNoCauseIsMissing(before);
      standby.awaitsStatus = isHeld;
      if (status.code() == 0) {
        var copy = compare(before);
        if (cutsOver && replicator == null) {
          cutOver(copy);
        } else if (!hasComparedAfterResuming && !standby.hasResumed) {
          setRunning(false);
        }
      }
    }
  }

  private void assertNoCauseIsMissing(long before) {
    assertThat(standby.hasEnded).as("the replicator cannot resume, but: %s", lastOutput).isFalse();
    if (standby.firstCheckpoint != 0) {
      assertThat(breaks.findRemoval(standby.firstCheckpoint, before))
          .as("a break before %d that the status does not name: %s%s", before, lastOutput, breaks)
          .isEmpty();
    }
  }

  /// The standby is replaced once both its status and a replicator have named a cause.
  private void onGap(String cause, long checkpoint) {
    boolean isBreak = breaks.assertCause(cause, checkpoint, cluster::gcSafePoint);
    if (standby.hasEnded) {
      follower.onFailed(cause, checkpoint, isBreak);
      standby.client.close();
      standby = null;
      return;
    }
    if (isBreak && standby.awaitsStatus) {
      primary.progress().count(follower.event(STATUS_ALONE));
    }
    standby.awaitsStatus = follower.isHeldStopped();
    setRunning(true);
  }

  /// @param before a timestamp of the primary from before the healthy status
  private Copy compare(long before) {
    primary.progress().count(follower.event("healthy statuses"));
    var copy = readCopy();
    assertThat(copy.checkpoint).isGreaterThanOrEqualTo(timestamp(CONSISTENT, lastOutput));
    var scan =
        RealCluster.awaiting("a scan of the primary")
            .ignoreExceptionsMatching(thrown ->
                thrown instanceof CairnException && !(thrown instanceof RejectedException))
            .until(
                () ->
                    User.names(
                        primary.client().txn().snapshotAt(copy.checkpoint).scan(Range.all())),
                _ -> true);
    assertThat(breaks.findDifference(copy.names, scan, before))
        .as("a difference at %d after %d and: %s%s", copy.checkpoint, before, lastOutput, breaks)
        .isEmpty();
    if (rawKeys.assertCopied(standby.client, copy.rawCheckpoint)) {
      primary.progress().count(follower.event(RAW_COMPARED));
    }
    if (standby.firstCheckpoint == 0) {
      standby.firstCheckpoint = copy.checkpoint;
    }
    boolean isAfterResuming = standby.hasResumed && copy.checkpoint > follower.comparedTs();
    hasComparedAfterResuming |= isAfterResuming;
    follower.onCompared(copy.checkpoint, isAfterResuming);
    return copy;
  }

  private Copy readCopy() {
    var snapshot = standby.client.txn().snapshot();
    var state = new String(snapshot.get(STATE_KEY).orElseThrow(), ISO_8859_1);
    var pairs =
        snapshot.scan(Range.all()).stream().filter(pair -> !Arrays.equals(pair.key(), STATE_KEY));
    return new Copy(
        timestamp(STATE, state), timestamp(RAW_STATE, state), User.names(pairs.toList()));
  }

  private static long timestamp(Pattern pattern, String text) {
    var found = pattern.matcher(text);
    assertThat(found.find()).as("%s is in: %s", pattern, text).isTrue();
    return Long.parseLong(found.group(1));
  }

  /// Makes it end with a forced cut-over, once it is stopped and healthy.
  void requestCutOver() {
    wantsCutOver = true;
  }

  private void cutOver(Copy compared) {
    var output = Command.cairn(command("--cut-over", "--force")).checkedOutput();
    isCutOver = true;
    assertThat(timestamp(CONSISTENT, output)).isEqualTo(compared.checkpoint);
    var snapshot = standby.client.txn().snapshot();
    assertThat(User.names(snapshot.scan(Range.all()))).isEqualTo(compared.names);
    assertThat(snapshot.timestamp()).isGreaterThan(compared.checkpoint);
    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(() -> {
          try (var watch =
              standby.client.watch(Range.all(), WatchOptions.from(compared.checkpoint))) {
            RealCluster.awaiting("the watch passes the cut-over")
                .until(() -> {
                  var _ = watch.poll(Duration.ofSeconds(1));
                  return watch.checkpoint().orElseThrow() > snapshot.timestamp();
                });
          }
        })
        .withMessageContaining("this standby was cut over later");
    Log.info("the standby was cut over at " + compared.checkpoint);
    primary.progress().count(follower.event("cut-overs"));
  }

  private List<String> command(String... flags) {
    var line = new ArrayList<>(List.of("replicate", "--debug", "--to", target.pdAddresses()));
    line.addAll(List.of("--keyspace=" + Keyspace.FOLLOWED, "--to-keyspace=" + standby.keyspace));
    line.addAll(List.of(flags));
    return line;
  }

  private List<String> withPrimary(String... flags) {
    var line = command(flags);
    line.addAll(List.of("--from", cluster.servers().pdAddresses()));
    line.addAll(cluster.as(Role.ADMIN).tlsFlags("--"));
    return line;
  }

  @Override
  public String toString() {
    return "the standby's last output: " + lastOutput;
  }

  /// Call it after the last step.
  @Override
  public void close() {
    try (target) {
      if (standby != null) {
        setRunning(false);
        standby.client.close();
        standby = null;
      }
    }
  }
}
