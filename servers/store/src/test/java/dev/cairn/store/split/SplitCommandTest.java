package dev.cairn.store.split;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.command.LogEntryCodec;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SplitCommandTest {
  private static final Epoch EPOCH = new Epoch(4, 7);
  private static final List<Peer> PEERS =
      List.of(new Peer(1, 10, Peer.Role.VOTER), new Peer(2, 20, Peer.Role.LEARNER));
  private static final Region REGION =
      new Region(5, new KeyRange(Key.of("b"), Key.of("y")), EPOCH, PEERS);

  private static SplitCommand.Part part(String key, long region) {
    return new SplitCommand.Part(Key.of(key), region, List.of(region + 1, region + 2));
  }

  private static SplitCommand split(boolean rightDerive, SplitCommand.Part... parts) {
    return new SplitCommand(EPOCH, rightDerive, List.of(parts));
  }

  @Test
  void theRightPartKeepsTheRegionId() {
    var parts = split(true, part("f", 100), part("m", 200)).apply(REGION);
    assertThat(parts).extracting(Region::id).containsExactly(100L, 200L, 5L);
    assertThat(parts).extracting(Region::range).hasToString("[[b, f), [f, m), [m, y)]");
    assertThat(parts).extracting(Region::epoch).containsOnly(new Epoch(4, 9));
    assertThat(parts.get(1).peers())
        .containsExactly(new Peer(201, 10, Peer.Role.VOTER), new Peer(202, 20, Peer.Role.LEARNER));
    assertThat(parts.get(2).peers()).isEqualTo(PEERS);
  }

  @Test
  void theLeftPartKeepsTheRegionIdWithoutRightDerive() {
    var parts = split(false, part("f", 100), part("m", 200)).apply(REGION);
    assertThat(parts).extracting(Region::id).containsExactly(5L, 100L, 200L);
    assertThat(parts).extracting(Region::range).hasToString("[[b, f), [f, m), [m, y)]");
  }

  @Test
  void anUnboundedRegionCanBeSplit() {
    var whole = new Region(5, KeyRange.ALL, EPOCH, PEERS);
    var parts = split(true, part("f", 100)).apply(whole);
    assertThat(parts).extracting(Region::range).hasToString("[[, f), [f, ∞)]");
  }

  @Test
  void splitRoundTrips() {
    var split = split(true, part("f", 100), part("m", 1L << 50));
    var decoded = LogEntryCodec.decode(LogEntryCodec.split(split.encode()));
    assertThat(SplitCommand.decode(((LogEntryCodec.Decoded.Splits) decoded).payload()))
        .isEqualTo(split);
  }

  /// API V2 clients decode Region bounds and fail on an undecodable one.
  @Test
  void apiV2RequiresEncodedSplitKeys() {
    var whole = new Region(5, KeyRange.ALL, EPOCH, PEERS);
    var encoded = Key.of(MemComparable.encode(new byte[] {'r', 0, 0, 0, 'k'}));
    assertThat(SplitCommand.validateKeys(List.of(encoded), whole, true)).isNull();
    assertThat(SplitCommand.validateKeys(List.of(Key.of("k")), whole, true))
        .contains("not encoded");
    assertThat(SplitCommand.validateKeys(List.of(Key.of("k")), whole, false)).isNull();
  }

  private static void assertRefused(SplitCommand split, String reason) {
    assertThat(split.validate(REGION)).contains(reason);
  }

  @Test
  void keysMustBeStrictlyInsideTheRegionAndAscend() {
    assertThat(split(true, part("f", 100)).validate(REGION)).isNull();
    assertRefused(split(true, part("a", 100)), "not in region 5");
    assertRefused(split(true, part("y", 100)), "not in region 5");
    assertRefused(split(true, part("b", 100)), "the start of region 5");
    assertRefused(split(true, part("f", 100), part("f", 200)), "must ascend");
    assertRefused(split(true, part("m", 100), part("f", 200)), "must ascend");
    assertRefused(split(true), "no key");
  }

  @Test
  void aSplitForAnotherEpochIsRejected() {
    var late = new SplitCommand(new Epoch(4, 6), true, List.of(part("f", 100)));
    assertRefused(late, "the region is at");
    var other = new SplitCommand(new Epoch(3, 7), true, List.of(part("f", 100)));
    assertRefused(other, "the region is at");
  }

  @Test
  void everyPeerNeedsAnId() {
    var part = new SplitCommand.Part(Key.of("f"), 100, List.of(101L));
    assertRefused(split(true, part), "1 peer ids for 2 peers");
  }

  @Test
  void aSplitIsRejectedInAJointConfiguration() {
    var joint =
        new Region(
            5,
            REGION.range(),
            EPOCH,
            List.of(new Peer(1, 10, Peer.Role.VOTER), new Peer(2, 20, Peer.Role.INCOMING_VOTER)));
    assertThat(split(true, part("f", 100)).validate(joint)).contains("joint configuration");
  }

  @Test
  void keysThatDifferOnlyInTheirSuffixAreOneBound() {
    byte[] encoded = MemComparable.encode(Key.of("m").bytes());
    var requested =
        List.of(
            Key.of(Arrays.copyOf(encoded, encoded.length + 1)),
            Key.of(Arrays.copyOf(encoded, encoded.length + 2)));
    assertThat(SplitCommand.usableKeys(requested, KeyRange.ALL)).containsExactly(Key.of(encoded));
  }
}
