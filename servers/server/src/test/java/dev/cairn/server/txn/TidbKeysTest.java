package dev.cairn.server.txn;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.List;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class TidbKeysTest {
  private static final List<String> KEYS =
      List.of(
          "mDBs\0\0\0\0\0\372\0\0\0\0\0\0\0h",
          "mNextGlob\377alID\0\0\0\0\373\0\0\0\0\0\0\0s",
          "t\200\0\0\0\0\0\0\7");

  private static @Nullable String refusal(String key) {
    return new TxnRules(RawFormat.V2, 1024, 1024)
        .validateWrites(
            "kv_prewrite",
            Context.getDefaultInstance(),
            List.of(StoredKeys.of(key.getBytes(ISO_8859_1))));
  }

  @Test
  void aClientThatDoesNotNameItselfMayWriteKeysOfTidbsForm() {
    for (var key : KEYS) {
      assertThat(refusal(key)).isNull();
      assertThat(refusal(key + "_r1")).isNull();
    }
  }

  @Test
  void aTruncatedKeyIsRefused() {
    for (var key : KEYS) {
      for (int length = 1; length < key.length(); length++) {
        assertThat(refusal(key.substring(0, length))).contains("only TiDB's keys");
      }
    }
  }
}
