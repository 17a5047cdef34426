package dev.cairn.engine.rocks;

import static dev.cairn.engine.ColumnFamily.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.PairBuffer;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.Compaction;
import dev.cairn.engine.CorruptDataException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A corrupt blob file is found, gives no wrong value, and is removed once it is unused.
@Tag("full")
class CorruptBlobTest extends BlobFixture {
  enum Damage {
    MAGIC,
    FAMILY,
    COMPRESSION,
    RECORD_HEADER,
    KEY,
    VALUE,
    FOOTER,
    TRUNCATED,
    EMPTY,
    MISSING
  }

  private void damage(DataFile file, Damage damage) throws IOException {
    close();
    var path = directory.resolve(file.name());
    // The first stored byte is in the encryption header, if there is one.
    var disk = damage == Damage.MAGIC ? SystemEnv.create().disk() : disk();
    var bytes = WholeFiles.read(disk, path);
    switch (damage) {
      case MAGIC -> bytes[0] ^= 1;
      case FAMILY -> bytes[8] ^= 1;
      case COMPRESSION -> bytes[13] ^= 1;
      case RECORD_HEADER -> bytes[40] ^= 1;
      case KEY -> bytes[62] ^= 1;
      case VALUE -> bytes[bytes.length / 3] ^= 1;
      case FOOTER -> bytes[bytes.length - 1] ^= 1;
      case TRUNCATED -> bytes = Arrays.copyOf(bytes, bytes.length / 2);
      case EMPTY, MISSING -> bytes = new byte[0];
    }
    WholeFiles.write(disk, path, bytes);
    if (damage == Damage.MISSING) {
      Files.delete(path);
    }
    open(true);
  }

  private void verifySuspects() {
    opened.files().all().forEach(_ -> opened.files().verifySuspects());
  }

  private void assertRemoved(DataFile file) {
    assertThat(opened.files().corrupt()).isEmpty();
    assertThat(opened.files().all()).doesNotContain(file);
    assertThat(opened.files().removedCount()).isOne();
  }

  @ParameterizedTest
  @EnumSource
  void aReadFindsIt(Damage damage) throws IOException {
    write('a');
    var file = write('b');
    damage(file, damage);

    assertThat(failedReads('b')).isPositive();
    verifySuspects();
    assertThat(opened.files().corrupt()).containsExactly(file);
    reopen(true);
    assertThat(opened.files().corrupt()).containsExactly(file);

    reopen(false);
    assertRemoved(file);
    assertThat(failedReads('a')).isZero();
    assertThat(engine.get(DEFAULT, key('b', 0))).isNull();
  }

  @Test
  void aScanFailsInsteadOfEndingEarly() throws IOException {
    damage(write('a'), Damage.VALUE);
    try (var cursor = engine.cursor(DEFAULT, range('a'))) {
      assertThat(cursor.seekToFirst()).isTrue();
      assertThatThrownBy(() -> cursor.readInto(new PairBuffer(), KEYS, Integer.MAX_VALUE))
          .isInstanceOf(CorruptDataException.class);
    }
  }

  @Test
  void aKnownOneIsNotCollectedAndIsRemovedWhileOpen() throws IOException {
    var file = write('a', 'b');
    damage(file, Damage.VALUE);
    opened.files().verify(file.name());
    delete('b');
    compact();
    update();
    compact();
    write('c');

    assertThat(opened.files().tryRemove(file)).isTrue();

    assertRemoved(file);
    assertThat(failedReads('c')).isZero();
  }

  @Test
  void theNextOpenFindsTheOneThatFailedTheCollection() throws IOException {
    var file = write('a', 'b');
    damage(file, Damage.VALUE);
    delete('b');
    compact();
    update();
    assertThatThrownBy(this::compact).isInstanceOf(CairnException.class);
    assertThatThrownBy(() -> write('c')).hasStackTraceContaining("CorruptDataException");

    reopen(true);
    verifySuspects();

    assertThat(opened.files().corrupt()).containsExactly(file);
    assertThat(opened.files().removedCount()).isZero();
    update();
    compact();
  }

  @Test
  void oneWhoseReferencesWereDeletedUncountedIsRemovedByTheNextOpen() throws IOException {
    write('a');
    compact();
    var file = write('b');
    assertThat(engine.compaction(DEFAULT, range('b'), Compaction.Options.DEFAULT).run()).isTrue();
    engine.deleteSstFilesIn(DEFAULT, range('b'));
    damage(file, Damage.VALUE);
    opened.files().verify(file.name());
    assertThat(opened.files().tryRemove(file)).isFalse();

    reopen(false);

    assertRemoved(file);
    assertThat(failedReads('a')).isZero();
  }

  @Test
  void aReadFindsASecondOneWhileTheFirstIsKnown() throws IOException {
    var first = write('a');
    var second = write('b');
    damage(first, Damage.VALUE);
    damage(second, Damage.VALUE);
    opened.files().verify(first.name());

    assertThat(failedReads('b')).isOne();
    verifySuspects();

    assertThat(opened.files().corrupt()).containsExactly(first, second);
  }
}
