package dev.cairn.mvcc.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.PutListener;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class LockedKeysTest {
  private static final Key A = Key.of(new byte[] {1});
  private static final Key B = Key.of(new byte[] {2});

  private final LockedKeys locked = new LockedKeys(1 << 10);
  private final Supplier<PutListener> engine = locked.listeners(Key::of);

  /// Scans an engine that has these locks.
  private void look(Key... there) {
    var look = locked.look();
    List.of(there).forEach(look::finds);
    look.end();
  }

  private PutListener putting(Key key) {
    var batch = engine.get();
    batch.comes(key.bytes());
    return batch;
  }

  private void countsUntilItIsNotFoundAnyMore(Key key) {
    for (int i = 0; i < 3; i++) {
      look(key);
      assertThat(locked.mayBe(key)).isTrue();
    }
    look();
    look();
    assertThat(locked.mayBe(key)).isFalse();
  }

  @Test
  void nothingIsKnownBeforeTheLocksWereLookedThrough() {
    assertThat(locked.mayBe(A)).isTrue();
    look();
    assertThat(locked.mayBe(A)).isTrue();
    look();
    assertThat(locked.mayBe(A)).isFalse();
  }

  @Test
  void aLockThatWasThereBeforeAnybodyListenedIsFound() {
    look(A);
    look(A);
    assertThat(locked.mayBe(A)).isTrue();
    assertThat(locked.mayBe(B)).isFalse();
  }

  @Test
  void aLockCountsFromWhenItComesUntilItIsNotFoundAnyMore() {
    look();
    look();
    putting(A).over();
    assertThat(locked.mayBe(A)).isTrue();
    countsUntilItIsNotFoundAnyMore(A);
  }

  @Test
  void aLockOnItsWayIsNotForgottenThoughNobodyFindsIt() {
    look();
    look();
    var slow = putting(A);
    for (int i = 0; i < 5; i++) {
      look();
      assertThat(locked.mayBe(A)).isTrue();
    }
    slow.over();
    countsUntilItIsNotFoundAnyMore(A);
  }

  @Test
  void aLookThatIsBrokenOffClearsNothing() {
    look();
    look();
    putting(A).over();
    for (int i = 0; i < 5; i++) {
      locked.look().finds(B);
    }
    assertThat(locked.mayBe(A)).isTrue();
  }

  @Test
  void whoIsNotToldOfLocksNeverRulesThemOut() {
    var deaf = new LockedKeys(1 << 10);
    for (int i = 0; i < 5; i++) {
      deaf.look().end();
    }
    assertThat(deaf.mayBe(A)).isTrue();
  }
}
