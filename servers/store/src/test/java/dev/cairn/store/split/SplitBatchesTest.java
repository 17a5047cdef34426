package dev.cairn.store.split;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.store.message.SplitMessage;
import dev.cairn.store.message.SplitOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SplitBatchesTest {
  private static final List<Key> KEYS = Stream.of("a", "b", "c", "d", "e").map(Key::of).toList();
  private static final SplitOutcome REFUSED =
      new SplitOutcome.Refused(new RegionError.StaleCommand());

  private final List<SplitOutcome> outcomes = new ArrayList<>();
  private final SplitMessage.Request request = new SplitMessage.Request(1, KEYS, outcomes::add);
  private Region region =
      new Region(1, KeyRange.ALL, new Epoch(1, 1), List.of(new Peer(2, 1, Peer.Role.VOTER)));
  private long nextId = 10;

  private void split(SplitMessage.Request batch, boolean rightDerive) {
    assertThat(batch.keys()).hasSizeLessThanOrEqualTo(2);
    assertThat(batch.version()).isEqualTo(region.epoch().version());
    var parts = new ArrayList<SplitCommand.Part>();
    for (var key : batch.keys()) {
      parts.add(new SplitCommand.Part(key, nextId, List.of(nextId + 1)));
      nextId += 2;
    }
    var command = new SplitCommand(region.epoch(), rightDerive, parts);
    assertThat(command.validate(region)).isNull();
    var regions = command.apply(region);
    region = rightDerive ? regions.getLast() : regions.getFirst();
    batch.callback().accept(new SplitOutcome.Done(regions));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theOutcomeHasAllRegionsInKeyOrder(boolean rightDerive) {
    new SplitBatches(2, rightDerive, batch -> split(batch, rightDerive)).run(request);
    assertThat(outcomes).hasSize(1);
    var regions = ((SplitOutcome.Done) outcomes.getFirst()).regions();
    assertThat(regions.subList(1, regions.size()))
        .map(part -> part.range().start())
        .isEqualTo(KEYS);
    assertThat(regions.subList(0, KEYS.size())).map(part -> part.range().end()).isEqualTo(KEYS);
    assertThat(regions).contains(region).map(Region::id).doesNotHaveDuplicates();
  }

  @Test
  void aFailedSplitEndsTheRequestWithItsError() {
    new SplitBatches(
            2,
            true,
            batch -> {
              if (batch.version() == 1) {
                split(batch, true);
              } else {
                batch.callback().accept(REFUSED);
              }
            })
        .run(request);
    assertThat(outcomes).containsExactly(REFUSED);
    assertThat(region.range().start()).isEqualTo(Key.of("b"));
  }
}
