package dev.cairn.pd.metadata.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Member 1 of a cluster of two, recorded at `one:1` and `two:1`, with a hint for `hint:1`.
final class PeerLocatorTest {
  private static final long CLUSTER = 7;
  private static final long GROUP = 70;

  private final Map<String, Greeting> network = new HashMap<>();
  private final MapMetaStore meta = new MapMetaStore();
  private final PeerLocator locator;
  private List<Member> othersInAnswers = List.of();

  PeerLocatorTest() {
    meta.apply(
        new MetaBatch()
            .put(MetaKeys.CLUSTER_ID, CLUSTER)
            .put(MetaKeys.member(1), new Member(1, "a", List.of("http://one:1")).encode())
            .put(MetaKeys.member(2), new Member(2, "b", List.of("http://two:1")).encode()));
    var hints = new PeerHints(List.of(), List.of("hint:1"), List.of());
    locator =
        new PeerLocator(new Membership(meta, 1, () -> 0), () -> GROUP, 11, hints, new Probe());
  }

  private final class Probe implements PeerProbe {
    @Override
    public CompletableFuture<Optional<PeerAnswer>> greet(String address, Greeting caller) {
      return identify(address);
    }

    @Override
    public CompletableFuture<Optional<PeerAnswer>> identify(String address) {
      return CompletableFuture.completedFuture(
          Optional.ofNullable(network.get(address))
              .map(at ->
                  new PeerAnswer(
                      at, new Member(at.member(), "", List.of()), othersInAnswers, "", 0)));
    }

    @Override
    public CompletableFuture<List<String>> peerAddresses(String clientAddress) {
      return CompletableFuture.completedFuture(List.of());
    }
  }

  private Greeting run(String address, long cluster, long member, long incarnation) {
    var greeting =
        new Greeting(cluster, GROUP, List.of(), member, incarnation, List.of(address), true);
    network.put(address, greeting);
    return greeting;
  }

  @Test
  void aHintIsUsedOnlyIfTheMemberOfThisClusterAnswersThere() {
    for (long otherCluster : new long[] {8, 0}) {
      run("hint:1", otherCluster, 2, 22);
      locator.tick();
      assertThat(locator.address(2)).isEqualTo("two:1");
    }
    run("hint:1", CLUSTER, 2, 22);
    locator.tick();
    assertThat(locator.address(2)).isEqualTo("hint:1");
  }

  @Test
  void aMemberOfAnotherClusterWithTheSameIdIsNoCopy() {
    run("one:1", 8, 1, 12);
    assertThat(locator.survey()).isEmpty();
    run("one:1", CLUSTER, 1, 12);
    assertThat(locator.survey()).contains(new Refusal.Duplicate("one:1"));
  }

  @Test
  void aCopyGetsNoMessagesWhileTheOriginalAnswers() {
    run("two:1", CLUSTER, 2, 22);
    var copy = run("hint:1", CLUSTER, 2, 23);
    locator.tick();
    assertThat(locator.onGreeting(copy)).isCompletedWithValue("two:1");
    assertThat(locator.address(2)).isEqualTo("two:1");

    network.remove("two:1");
    locator.tick();
    assertThat(locator.onGreeting(copy)).isCompletedWithValue("");
    assertThat(locator.address(2)).isEqualTo("hint:1");
  }

  @Test
  void aMemberThatMissedARecoveryIsStillRecognized() {
    meta.apply(new MetaBatch().put(MetaKeys.FIRST_CLUSTER_ID, CLUSTER).put(MetaKeys.CLUSTER_ID, 8));
    run("two:1", CLUSTER, 2, 22);
    locator.tick();
    assertThat(locator.isLocated(2)).isTrue();
  }

  @Test
  void anEmptyMemberStopsIfOneThatStartsLaterKnowsThatItHasRun() {
    meta.apply(new MetaBatch().delete(MetaKeys.CLUSTER_ID));
    locator.markEmpty();
    assertThat(locator.survey()).isEmpty();
    locator.activate();
    othersInAnswers =
        List.of(new Member(1, "a", List.of()).withClientUrls(List.of("http://one:2")));

    run("two:1", CLUSTER, 2, 22);
    locator.tick();
    assertThat(locator.refusal()).as("a running member may have recorded this process").isNotDone();

    var starting = new Greeting(CLUSTER, GROUP, List.of(), 2, 23, List.of("two:1"), false);
    network.put("two:1", starting);
    assertThat(locator.onGreeting(starting)).isCompleted();
    assertThat(locator.refusal()).isCompletedWithValue(new Refusal.Wiped(""));
  }
}
