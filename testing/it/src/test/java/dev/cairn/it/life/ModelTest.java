package dev.cairn.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// The model must reject wrong restores, or [OperatorLifeIT] would show nothing.
final class ModelTest {
  private static final State.Key RAW = new State.Key(State.DEFAULT, State.Kind.RAW, "r");
  private static final State.Key TXN = new State.Key(State.DEFAULT, State.Kind.TXN, "t");
  private static final State OLD = State.EMPTY.with(RAW, "old").with(TXN, "old");
  private static final State NEW = OLD.with(RAW, "new").with(TXN, "new");

  private static Model changedFrom10To20AndSavedAt30(State state, boolean isLogPaused) {
    var model = new Model(OLD);
    model.changed(state, 10, 20, isLogPaused);
    model.saved(30);
    return model;
  }

  @Test
  void aRestoreHasEarlierChangesAndNoLaterOnes() {
    var model = changedFrom10To20AndSavedAt30(NEW, false);

    assertThat(model.at(9, false).differences(OLD)).isEmpty();
    assertThat(model.at(9, false).differences(NEW)).hasSize(2);
    assertThat(model.at(20, false).differences(OLD))
        .containsExactly("DEFAULT/TXN/t is old, not new");
    assertThat(model.at(30, true).differences(OLD)).hasSize(2);
    assertThat(model.latest(9).differences(OLD)).hasSize(2);
  }

  @Test
  void onlyAnIncompleteRestoreMayLackARawWriteOfAPause() {
    var model = changedFrom10To20AndSavedAt30(OLD.with(RAW, "new"), true);

    assertThat(model.at(20, false).differences(OLD)).hasSize(1);
    assertThat(model.at(20, true).differences(OLD)).isEmpty();
  }

  @Test
  void missingAndExtraKeysAreDifferences() {
    assertThat(Expectation.exactly(OLD).differences(State.EMPTY)).hasSize(2);
    assertThat(Expectation.exactly(State.EMPTY).differences(OLD)).hasSize(2);
  }

  @Test
  void aKeyspaceMayComeEarlyButNotLateOrWithAnotherId() {
    var created = OLD.with("shop", new State.Keyspace(7, true));
    var model = changedFrom10To20AndSavedAt30(created, false);

    assertThat(model.at(9, false).differences(created)).isEmpty();
    assertThat(model.at(30, false).differences(OLD)).hasSize(1);
    assertThat(model.at(30, false).differences(OLD.with("shop", new State.Keyspace(1, true))))
        .hasSize(1);
  }
}
