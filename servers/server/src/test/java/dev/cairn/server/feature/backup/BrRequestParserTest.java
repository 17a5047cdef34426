package dev.cairn.server.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.backup.full.BackupSpec;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import kvproto.backup.BackupMode;
import kvproto.backup.BackupRequest;
import kvproto.backup.SortedSubRanges;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;
import org.junit.jupiter.api.Test;

final class BrRequestParserTest {
  private static BrRequestParser.Parsed parse(RawFormat format, BackupRequest.Builder request) {
    var parser =
        new BrRequestParser(
            format, new ManualLoop().clock(), _ -> CompletableFuture.completedFuture(List.of()));
    return parser.parse(request.build());
  }

  private static void assertRefused(RawFormat format, BackupRequest.Builder request, String words) {
    assertThatThrownBy(() -> parse(format, request)).hasMessageContaining(words);
  }

  private static BackupRequest.Builder txn() {
    return BackupRequest.newBuilder().setEndVersion(100);
  }

  private static BackupRequest.Builder raw() {
    return BackupRequest.newBuilder().setIsRawKv(true).setCf("default");
  }

  private static kvproto.kvrpcpb.KeyRange sub(String start, String end) {
    return kvproto.kvrpcpb.KeyRange.newBuilder()
        .setStartKey(ByteString.copyFromUtf8(start))
        .setEndKey(ByteString.copyFromUtf8(end))
        .build();
  }

  private static Key encoded(String key) {
    return StoredKeys.of(Key.of(key).bytes());
  }

  @Test
  void subRangesAndTheirGroupsAreSortedAndEncodedWhereTheStoreEncodesKeys() {
    var request =
        txn()
            .addSubRanges(sub("m", ""))
            .addSortedSubRangesGroups(SortedSubRanges.newBuilder().addSubRanges(sub("", "c")));
    assertThat(parse(RawFormat.V1, request).spec().ranges())
        .containsExactly(
            new KeyRange(Key.EMPTY, encoded("c")), new KeyRange(encoded("m"), Key.EMPTY));
    assertThat(parse(RawFormat.V1, raw().addSubRanges(sub("a", "b"))).spec().ranges())
        .containsExactly(new KeyRange(Key.of("a"), Key.of("b")));
    assertThat(
            parse(RawFormat.V2, raw().setDstApiVersion(APIVersion.V2).addSubRanges(sub("r", "s")))
                .spec()
                .ranges())
        .containsExactly(new KeyRange(encoded("r"), encoded("s")));
  }

  @Test
  void theLocksOfCommittedTransactionsStillBlock() {
    var context =
        Context.newBuilder()
            .addResolvedLocks(1)
            .addResolvedLocks(2)
            .addCommittedLocks(2)
            .setRequestSource("internal_br");
    assertThat(parse(RawFormat.V1, txn().setContext(context)).spec().knownLocks())
        .isEqualTo(new BackupSpec.KnownLocks(Set.of(1L), Map.of()));
  }

  @Test
  void theFilesHaveTheStoresApiVersionUnlessRawDataIsConverted() {
    assertThat(parse(RawFormat.V2, txn()).written()).isEqualTo(RawFormat.V2);
    assertThat(parse(RawFormat.V1TTL, raw()).written()).isEqualTo(RawFormat.V1TTL);
    assertThat(parse(RawFormat.V1, raw().setDstApiVersion(APIVersion.V2)).written())
        .isEqualTo(RawFormat.V2);
  }

  @Test
  void whatCannotBeHonouredIsRefused() {
    assertRefused(RawFormat.V1, txn().setEndVersion(0), "end_version");
    assertRefused(RawFormat.V1, txn().setEndVersion(-1), "end_version");
    assertRefused(RawFormat.V1, txn().setStartVersion(100), "start_version");
    assertRefused(RawFormat.V1, txn().setMode(BackupMode.FILE), "mode");
    assertRefused(RawFormat.V1, txn().setCompressionTypeValue(9), "compression_type");
    assertRefused(RawFormat.V1, txn().setDstApiVersion(APIVersion.V2), "only raw data");
    assertRefused(
        RawFormat.V1, txn().addSubRanges(sub("a", "")).addSubRanges(sub("b", "c")), "overlap");
    assertRefused(RawFormat.V1TTL, txn(), "br backup raw");
    assertRefused(RawFormat.V1, raw().setStartVersion(1), "incremental");
    assertRefused(RawFormat.V1, raw().setCf("raft"), "cf");
    assertRefused(RawFormat.V1, raw().setCf("write").setDstApiVersion(APIVersion.V2), "cf");
    assertRefused(RawFormat.V1, raw().setDstApiVersion(APIVersion.V1TTL), "dst_api_version");
    assertRefused(RawFormat.V2, raw().addSubRanges(sub("r", "s")), "tikv-br");
    assertRefused(RawFormat.V2, raw().setDstApiVersion(APIVersion.V2), "begin with 'r'");
  }
}
