package dev.cairn.pd.revisions;

import static dev.cairn.pd.revisions.Story.bytes;
import static dev.cairn.pd.revisions.Story.everything;
import static dev.cairn.pd.revisions.Story.putting;
import static dev.cairn.pd.revisions.Story.step;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import kvproto.etcdserverpb.RequestOp;
import kvproto.etcdserverpb.TxnRequest;
import kvproto.etcdserverpb.WatchCreateRequest;
import kvproto.mvccpb.KeyValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// When responses are sent, and what survives a leader change.
final class DurabilityTest {
  private final Story story = new Story();

  @Test
  void nobodyHearsOfAChangeBeforeItIsDurable() {
    var spectator = story.watch(WatchCreateRequest.newBuilder().setRangeEnd(Story.ALL));
    story.meta.hold();
    var put = story.put(putting("a", "1"));
    var read = story.range(everything());
    assertThat(put.isThere()).isFalse();
    assertThat(read.isThere()).isFalse();
    assertThat(spectator.events()).isEmpty();
    story.meta.release();
    story.loop().run();
    assertThat(put.message().getHeader().getRevision()).isEqualTo(2);
    assertThat(read.message().getCount()).isEqualTo(1);
    assertThat(spectator.events()).containsExactly("2+a=1");
  }

  @Test
  void whatWasUnderWayWhenTheDiskBrokeMayHaveHappenedAndNothingFollows() {
    var spectator = story.watch(WatchCreateRequest.newBuilder().setRangeEnd(Story.ALL));
    story.meta.hold();
    var put = story.put(putting("a", "1"));
    var read = story.range(everything());
    story.meta.lose();
    story.loop().run();
    assertThat(put.refusal()).isEqualTo(Refusal.LEADER_LOST);
    assertThat(read.refusal()).isEqualTo(Refusal.LEADER_LOST);
    assertThat(story.range(everything()).refusal()).isEqualTo(Refusal.NO_LEADER);
    assertThat(spectator.ended()).isEqualTo(Refusal.NO_LEADER);
    assertThat(story.failures).hasSize(1);
  }

  @Test
  void moreRequestsThanCanBeKeptAreRefusedAtOnce() {
    story.meta.hold();
    var outcomes = IntStream.range(0, 5001).mapToObj(_ -> story.put(putting("a", "1"))).toList();
    assertThat(outcomes.getLast().refusal()).isEqualTo(Refusal.TOO_MANY_REQUESTS);
    story.meta.release();
    story.loop().run();
    assertThat(outcomes.get(4999).message().getHeader().getRevision()).isEqualTo(5001);
    assertThat(story.put("a", "1")).isEqualTo(5002);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void anotherLeaderShowsTheSamePastAndPresent(long seed) {
    var random = new Random(seed);
    for (int i = 0; i < 300; i++) {
      long revision = story.range(everything()).message().getHeader().getRevision();
      switch (random.nextInt(20)) {
        case 0 -> story.compact(random.nextLong(revision + 1));
        case 1 -> {
          var before = past(revision);
          story.changeLeader();
          assertThat(past(revision)).as("seed %d, step %d", seed, i).isEqualTo(before);
        }
        default -> {
          var txn = TxnRequest.newBuilder();
          random
              .ints(1 + random.nextInt(3), 0, 10)
              .distinct()
              .forEach(key -> txn.addSuccess(change(random, "" + key)));
          story.txn(txn);
        }
      }
    }
  }

  @Test
  void historyThatNobodyCompactsIsKeptForAnHour() {
    story.put("a", "1");
    story.put("a", "2");
    story.loop().pass(Duration.ofMinutes(5));
    story.put("a", "3");
    for (int i = 0; i < 11; i++) {
      story.loop().pass(Duration.ofMinutes(5));
    }
    assertThat(story.allAt(2)).containsExactly("a=1");
    story.loop().pass(Duration.ofMinutes(5));
    assertThat(story.range(everything().setRevision(2)).refusal()).isEqualTo(Refusal.COMPACTED);
    assertThat(story.allAt(3)).containsExactly("a=2");
  }

  private static RequestOp.Builder change(Random random, String key) {
    return random.nextInt(3) == 0
        ? step(Story.deleting(key))
        : step(putting(key, "" + random.nextInt()));
  }

  /// Every readable revision and every watchable event.
  private List<Object> past(long until) {
    var all = new ArrayList<Object>();
    long first = until;
    for (long revision = until; revision > 0; revision--) {
      var answer = story.range(everything().setRevision(revision));
      if (answer.refusal() != null) {
        break;
      }
      first = revision;
      all.add(answer.message().getKvsList().stream().map(KeyValue::toString).toList());
    }
    all.addAll(
        story
            .watch(
                WatchCreateRequest.newBuilder()
                    .setKey(bytes("0"))
                    .setRangeEnd(Story.ALL)
                    .setStartRevision(first)
                    .setPrevKv(true))
            .events());
    return all;
  }
}
