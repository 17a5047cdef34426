package dev.cairn.pd.metadata.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.error.CairnException;
import java.util.HashSet;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class IdAllocatorTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void idsAreUniqueAcrossRestartsAndFailedWrites(long seed) {
    var random = new Random(seed);
    var meta = new MapMetaStore();
    var seen = new HashSet<Long>();
    var ids = new IdAllocator(meta);
    for (int i = 0; i < 20_000; i++) {
      int what = random.nextInt(1000);
      if (what == 0) {
        meta.breakDisk(false);
        ids = new IdAllocator(meta);
      } else if (what == 1) {
        meta.breakDisk(true);
      } else if (what < 10) {
        meta.breakDisk(false);
      } else {
        int count = 1 + random.nextInt(5);
        try {
          long first = ids.next(count);
          for (int k = 0; k < count; k++) {
            assertThat(seen.add(first + k)).as("id %d, seed %d", first + k, seed).isTrue();
          }
        } catch (CairnException e) {
          assertThat(e).hasMessageContaining("no room");
        }
      }
    }
    assertThat(seen).doesNotContain(0L);
  }

  @Test
  void allocationRarelyWrites() {
    var meta = new MapMetaStore();
    var ids = new IdAllocator(meta);
    for (int i = 0; i < 10_000; i++) {
      ids.next();
    }
    assertThat(meta.writes()).isLessThanOrEqualTo(11);
  }

  @Test
  void reservedIdIsNotAllocated() {
    var meta = new MapMetaStore();
    new IdAllocator(meta).reserve(5_000);
    assertThat(new IdAllocator(meta).next()).isGreaterThan(5_000);
    var ids = new IdAllocator(meta);
    ids.reserve(ids.next() + 2);
    assertThat(ids.next()).isGreaterThan(2);
  }

  @Test
  void zeroCountIsRejected() {
    assertThatThrownBy(() -> new IdAllocator(new MapMetaStore()).next(0))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void metadataFromACopyDoesNotRepeatTheIdsThatStoresReport() {
    var original = new IdAllocator(new MapMetaStore());
    long reported = original.next();
    long unreported = original.next(50_000) + 49_999;
    original.observe(reported);
    assertThat(original.next()).isEqualTo(unreported + 1);

    var copy = new IdAllocator(new MapMetaStore());
    copy.observe(reported);
    assertThat(copy.next()).isGreaterThan(unreported);
  }
}
