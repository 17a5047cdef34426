package dev.cairn.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import kvproto.kvrpcpb.KvPair;

/// Where a refusal must be in each response for all clients to see it, according to the sources of
/// client-go, client-java and client-rust. All of them check gRPC statuses and Region errors. A
/// method that is not listed must be refused with a status.
final class RefusalForms {
  /// Each line has the fields that must all carry the refusal, then the responses without their
  /// suffix. `region_error` stands where a client reads nothing else: client-go in all cases, and
  /// client-java for raw reads and splits. `pairs` is all that client-rust reads of a batch get or
  /// scan, and client-java of a batch get.
  private static final String TABLE =
      """
      error: Get Commit Cleanup BatchRollback CheckTxnStatus TxnHeartBeat ScanLock DeleteRange
      error: BufferBatchGet PrepareFlashbackToVersion FlashbackToVersion UnsafeDestroyRange GC Import
      error: RawGet RawGetKeyTTL RawPut RawBatchPut RawDelete RawBatchDelete RawDeleteRange RawCAS
      error: RawCoprocessor MvccGetByKey MvccGetByStartTs GetLockWaitInfo GetLockWaitHistory
      error: RegisterLockObserver CheckLockObserver RemoveLockObserver PhysicalScanLock
      errors: Prewrite PessimisticLock Flush
      error pairs: BatchGet Scan
      other_error: coprocessor coprocessor.Delegate coprocessor.TiCIEstimateCount
      region_error: CheckSecondaryLocks ResolveLock PessimisticRollback SplitRegion
      region_error: RawBatchGet RawScan RawBatchScan RawChecksum
      """;

  private static final Map<String, List<String>> FIELDS =
      TABLE
          .lines()
          .map(line -> line.split(": ", 2))
          .flatMap(line ->
              Arrays.stream(line[1].split(" "))
                  .map(response -> Map.entry(response, List.of(line[0].split(" ")))))
          .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));

  private RefusalForms() {}

  /// The response's name in the table.
  static String name(Message response) {
    return response.getDescriptorForType().getFullName().replaceAll("kvrpcpb\\.|\\.?Response$", "");
  }

  /// Asserts that every client takes `response` for an error that contains the pattern `reason`.
  static void assertRefusal(Message response, String reason) {
    assertThat(FIELDS).containsKey(name(response));
    for (var name : FIELDS.getOrDefault(name(response), List.of())) {
      var value = response.getField(response.getDescriptorForType().findFieldByName(name));
      var text =
          value instanceof List<?> list && !list.isEmpty() && list.getFirst() instanceof KvPair pair
              ? pair.getError().toString()
              : value.toString();
      assertThat(text).as("%s of %s", name, name(response)).containsPattern(reason);
    }
  }
}
