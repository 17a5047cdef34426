package dev.cairn.pd.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class StoreStateMachineTest {
  private static final List<StoreMeta> STATES =
      List.of(
          store(StoreMeta.State.PREPARING, false),
          store(StoreMeta.State.UP, false),
          store(StoreMeta.State.OFFLINE, false),
          store(StoreMeta.State.OFFLINE, true),
          store(StoreMeta.State.TOMBSTONE, false));

  @Test
  void everyTransitionMatchesTheTable() {
    var table = new StringBuilder();
    for (var event : StoreEvent.values()) {
      table.append(event).append(": ");
      table.append(
          STATES.stream().map(store -> after(store, event)).collect(Collectors.joining(", ")));
      table.append('\n');
    }
    assertThat(table.toString())
        .isEqualTo(
            """
            PREPARED: UP, -, -, -, -
            DELETED: OFFLINE, OFFLINE, -, refused, removed
            DESTROYED: OFFLINE destroyed, OFFLINE destroyed, OFFLINE destroyed, -, removed
            DELETE_CANCELLED: -, -, UP, refused, removed
            DRAINED: refused, refused, TOMBSTONE, TOMBSTONE destroyed, -
            REPLACED: TOMBSTONE destroyed, TOMBSTONE destroyed, TOMBSTONE destroyed, TOMBSTONE destroyed, -
            LOST: TOMBSTONE destroyed, TOMBSTONE destroyed, TOMBSTONE destroyed, TOMBSTONE destroyed, -
            """);
  }

  @Test
  void aRefusalSaysWhatToDoInstead() {
    var destroyed = store(StoreMeta.State.OFFLINE, true);
    assertThat(
            ((StoreChangeResult.Refused)
                    StoreStateMachine.transition(destroyed, StoreEvent.DELETE_CANCELLED))
                .message())
        .contains("store 7 has been physically destroyed")
        .contains("start a new store");
  }

  private static String after(StoreMeta store, StoreEvent event) {
    return switch (StoreStateMachine.transition(store, event)) {
      case StoreChangeResult.Done(var next) ->
          next.equals(store)
              ? "-"
              : next.state() + (next.physicallyDestroyed() ? " destroyed" : "");
      case StoreChangeResult.Removed _ -> "removed";
      case StoreChangeResult.Refused _ -> "refused";
      case StoreChangeResult.Unknown _ -> throw new AssertionError("it is known");
    };
  }

  static StoreMeta store(StoreMeta.State state, boolean destroyed) {
    return new StoreMeta(
        7,
        "h7:20160",
        new StoreMeta.Endpoints("", ""),
        new StoreMeta.Build("8.5.0", "", ""),
        List.of(),
        0,
        state,
        destroyed,
        0);
  }
}
