package dev.cairn.backup.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.schedule.Retention.Backup;
import dev.cairn.backup.schedule.Retention.Log;
import dev.cairn.backup.schedule.Retention.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RetentionTest {
  private static final int SEEDS = 300;

  private static Backup backup(long ts, State state) {
    return new Backup("full-" + ts, ts, ts + 5, state);
  }

  @Test
  void theNewestBackupBeforeThePeriodStaysWithTheLogFromItOn() {
    var backups = List.of(backup(10, State.GOOD), backup(20, State.GOOD), backup(30, State.GOOD));
    var logs = List.of(new Log("ended", 1, false), new Log("current", 15, true));

    var plan = Retention.plan(backups, logs, 34);

    assertThat(plan.base()).isEqualTo(backups.get(1));
    assertThat(plan.backups()).containsExactly(backups.getFirst());
    assertThat(plan.logs()).containsExactly(logs.getFirst());
    assertThat(plan.truncated()).containsExactly(logs.getLast());
  }

  @Test
  void aDamagedBackupStaysUntilANewerOneIsGood() {
    var good = backup(10, State.GOOD);
    var damaged = backup(20, State.DAMAGED);

    assertThat(Retention.plan(List.of(good, damaged), List.of(), 1000).backups()).isEmpty();
    assertThat(Retention.plan(List.of(damaged, backup(30, State.GOOD)), List.of(), 0).backups())
        .containsExactly(damaged);
  }

  @Test
  void noRandomHistoryLosesARestorableTimeOrKeepsMoreThanOneOldBackup() {
    int deletions = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      var history = new History(new Random(seed));
      for (int step = 0; step < 40; step++) {
        history.advance();
        long horizon = Math.max(0, history.now - history.random.nextInt(80));
        var before = history.restorableFrom(horizon);
        var newest = history.good().max(Comparator.comparingLong(Backup::backupTs));

        deletions += history.applyRetention(horizon);

        var where = "seed " + seed + ", step " + step;
        assertThat(history.restorableFrom(horizon)).as(where).isEqualTo(before);
        newest.ifPresent(last -> assertThat(history.backups).as(where).contains(last));
        assertThat(history.good().filter(one -> one.earliestPoint() <= horizon).count())
            .as(where)
            .isLessThanOrEqualTo(1);
        assertThat(history.backups).as(where).noneMatch(one -> one.state() == State.UNFINISHED);
        assertThat(history.applyRetention(horizon)).as(where).isZero();
      }
    }
    assertThat(deletions).isGreaterThan(SEEDS);
  }

  /// A storage in which logs start and end, and backups succeed, fail and decay.
  private static final class History {
    final Random random;
    final List<Backup> backups = new ArrayList<>();
    final List<StoredLog> logs = new ArrayList<>();
    long now = 1;

    private static final class StoredLog {
      final long startTs;
      long fromTs;
      long endTs = Long.MAX_VALUE;

      StoredLog(long startTs) {
        this.startTs = startTs;
        this.fromTs = startTs;
      }

      Log describe() {
        return new Log("log-" + startTs, startTs, endTs == Long.MAX_VALUE);
      }
    }

    History(Random random) {
      this.random = random;
    }

    void advance() {
      now += 1 + random.nextInt(10);
      int event = random.nextInt(10);
      if (event < 2) {
        logs.forEach(log -> log.endTs = Math.min(log.endTs, now - 1));
        logs.add(new StoredLog(now));
      } else if (event < 3) {
        logs.forEach(log -> log.endTs = Math.min(log.endTs, now));
      } else if (event < 4 && !backups.isEmpty()) {
        var old = backups.remove(random.nextInt(backups.size()));
        backups.add(new Backup(old.name(), old.backupTs(), old.earliestPoint(), State.DAMAGED));
      } else {
        var state = event < 5 ? State.UNFINISHED : State.GOOD;
        backups.add(new Backup("full-" + now, now, now + random.nextInt(20), state));
      }
    }

    Stream<Backup> good() {
      return backups.stream().filter(one -> one.state() == State.GOOD);
    }

    /// The times from `horizon` on that some backup and log restore.
    Set<Long> restorableFrom(long horizon) {
      var times = new TreeSet<Long>();
      for (var backup : good().toList()) {
        for (var log : logs) {
          if (backup.backupTs() >= log.fromTs) {
            long end = Math.min(log.endTs, now + 20);
            for (long ts = Math.max(horizon, backup.earliestPoint()); ts <= end; ts++) {
              times.add(ts);
            }
          }
        }
      }
      return times;
    }

    /// Returns the number of deletions.
    int applyRetention(long horizon) {
      var plan = Retention.plan(backups, logs.stream().map(StoredLog::describe).toList(), horizon);
      assertThat(plan.logs()).noneMatch(Log::running);
      backups.removeAll(plan.backups());
      logs.removeIf(log -> plan.logs().contains(log.describe()));
      for (var log : logs) {
        if (plan.truncated().contains(log.describe())) {
          log.fromTs = Math.max(log.fromTs, plan.base().backupTs());
        }
      }
      return plan.backups().size() + plan.logs().size();
    }
  }

  @Test
  void incompleteBackupsNeitherReplaceAGoodOneNorAccumulate() {
    var backups =
        Stream.of(5L, 10L, 20L, 30L, 40L)
            .map(ts ->
                new Retention.Backup(
                    "b" + ts, ts, ts, ts == 10 ? Retention.State.GOOD : Retention.State.INCOMPLETE))
            .toList();

    var plan = Retention.plan(backups, List.of(), 100);

    assertThat(plan.base().name()).isEqualTo("b10");
    assertThat(plan.backups()).extracting(Retention.Backup::name).containsExactly("b5", "b30");
  }
}
