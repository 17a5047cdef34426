package dev.cairn.server.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class RestoreLatchesTest {
  private final List<WriteListener> running = new ArrayList<>();
  private final List<WriteOutcome> outcomes = new ArrayList<>();
  private final RestoredRawPairs restored = new RestoredRawPairs(List.of(put("c"), put("a")));
  private final RestoreLatches latches =
      new RestoreLatches(
          new ReplicatedKv() {
            @Override
            public void write(RegionContext context, WriteCommand command, WriteListener listener) {
              running.add(listener);
            }

            @Override
            public void read(RegionContext context, Consumer<ReadOutcome> callback) {
              throw new AssertionError("latches do not read");
            }
          });

  private static Mutation.Put put(String key) {
    return new Mutation.Put(ColumnFamily.DEFAULT, Key.of(key).bytes(), new byte[1]);
  }

  private void write(String key) {
    latches.write(null, new WriteCommand.Mutate(List.of(put(key))), outcomes::add);
  }

  @Test
  void aRestoreBacksOffOnlyWhileOneOfItsKeysIsBeingWritten() {
    write("a");
    write("b");
    assertThat(latches.tryAcquire(restored)).isFalse();

    running.getFirst().accept(WriteOutcome.Applied.INSTANCE);
    assertThat(latches.tryAcquire(restored)).isTrue();
  }

  @Test
  void aWriteBacksOffOnlyWhileItsKeyIsLatched() {
    assertThat(latches.tryAcquire(restored)).isTrue();
    write("b");
    write("c");
    latches.release(restored);
    write("c");

    assertThat(outcomes).containsExactly(new WriteOutcome.Refused(RestoreLatches.BUSY));
    assertThat(running).hasSize(2);
  }
}
