package dev.cairn.mvcc.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.PutListener;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class LockedKeyFilterTest {
  private static final Key A = Key.of(new byte[] {1});
  private static final Key B = Key.of(new byte[] {2});

  private final LockedKeyFilter locked = new LockedKeyFilter(1 << 10);
  private final Supplier<PutListener> engine = locked.listeners(Key::of);

  /// Scans an engine that has these locks.
  private void scan(Key... present) {
    var look = locked.beginScan();
    List.of(present).forEach(look::onLock);
    look.finish();
  }

  private PutListener putting(Key key) {
    var batch = engine.get();
    batch.comes(key.bytes());
    return batch;
  }

  private void assertLockedUntilScansMissIt(Key key) {
    for (int i = 0; i < 3; i++) {
      scan(key);
      assertThat(locked.mayBeLocked(key)).isTrue();
    }
    scan();
    scan();
    assertThat(locked.mayBeLocked(key)).isFalse();
  }

  @Test
  void rulesOutNothingBeforeAScan() {
    assertThat(locked.mayBeLocked(A)).isTrue();
    scan();
    assertThat(locked.mayBeLocked(A)).isTrue();
    scan();
    assertThat(locked.mayBeLocked(A)).isFalse();
  }

  @Test
  void storeHasNoLocksOnlyOnceScansMissAll() {
    scan(A);
    scan(A);
    assertThat(locked.mayHaveLocks()).isTrue();
    scan();
    assertThat(locked.mayHaveLocks()).isFalse();

    var inFlight = putting(B);
    for (int i = 0; i < 3; i++) {
      assertThat(locked.mayHaveLocks()).isTrue();
      scan();
    }
    inFlight.over();
    scan();
    assertThat(locked.mayHaveLocks()).isFalse();
  }

  @Test
  void findsALockOlderThanTheListener() {
    scan(A);
    scan(A);
    assertThat(locked.mayBeLocked(A)).isTrue();
    assertThat(locked.mayBeLocked(B)).isFalse();
  }

  @Test
  void lockCountsFromItsWriteUntilScansMissIt() {
    scan();
    scan();
    putting(A).over();
    assertThat(locked.mayBeLocked(A)).isTrue();
    assertLockedUntilScansMissIt(A);
  }

  @Test
  void inFlightLockSurvivesAScan() {
    scan();
    scan();
    var slow = putting(A);
    for (int i = 0; i < 5; i++) {
      scan();
      assertThat(locked.mayBeLocked(A)).isTrue();
    }
    slow.over();
    assertLockedUntilScansMissIt(A);
  }

  @Test
  void unfinishedScanClearsNothing() {
    scan();
    scan();
    putting(A).over();
    for (int i = 0; i < 5; i++) {
      locked.beginScan().onLock(B);
    }
    assertThat(locked.mayBeLocked(A)).isTrue();
  }

  @Test
  void rulesOutNothingWithoutListeners() {
    var deaf = new LockedKeyFilter(1 << 10);
    for (int i = 0; i < 5; i++) {
      deaf.beginScan().finish();
    }
    assertThat(deaf.mayBeLocked(A)).isTrue();
  }
}
