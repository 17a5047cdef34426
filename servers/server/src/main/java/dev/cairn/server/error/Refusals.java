package dev.cairn.server.error;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import kvproto.errorpb.Error;
import kvproto.errorpb.RaftEntryTooLarge;
import kvproto.kvrpcpb.BatchGetResponse;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.PessimisticRollbackResponse;
import kvproto.kvrpcpb.RawBatchGetResponse;
import kvproto.kvrpcpb.RawBatchScanResponse;
import kvproto.kvrpcpb.RawChecksumResponse;
import kvproto.kvrpcpb.RawScanResponse;
import kvproto.kvrpcpb.ResolveLockResponse;
import kvproto.kvrpcpb.ScanResponse;
import kvproto.kvrpcpb.SplitRegionResponse;
import org.jspecify.annotations.Nullable;

/// Puts the refusal of a request where every TiKV client looks for it. Some ignore a response's own
/// error field:
///
/// | response | client | takes it for | so it is also in |
/// |---|---|---|---|
/// | BatchGet | Rust, Java | no such keys | a pair |
/// | Scan | Rust | no such keys | a pair |
/// | CheckSecondaryLocks | Go | rolled back | a Region error |
/// | RawBatchGet, RawScan | Go, Java | data | a Region error |
/// | RawChecksum | Go | an empty range | a Region error |
/// | ResolveLock, PessimisticRollback | Go | done | a Region error |
/// | SplitRegion | Go, Java | done | a Region error |
///
/// That Region error is RaftEntryTooLarge, the only one that all clients report with its message
/// and do not retry. An RPC's row selects `repeatInPair` or `repeatInRegionError` as its refusal
/// form. Both leave a response unchanged if it is no refusal.
public final class Refusals {
  private static final List<String> ERROR_FIELDS = List.of("error", "errors", "other_error");
  private static final List<String> PAIR_FIELDS = List.of("pairs", "kvs");

  /// Begins the abort messages that report the state of a transaction, which is no refusal.
  private static final String TXN_STATE = "Txn(";

  private Refusals() {}

  /// Whether the response has a field for errors other than Region errors, outside of its pairs.
  public static boolean hasErrorField(Message prototype) {
    return errorField(prototype) != null;
  }

  /// A response of the prototype's type that refuses its request for good. It is empty if the type
  /// has no field for any error. The RPC's refusal form has yet to be applied.
  public static Message of(Message prototype, String text) {
    var error = KeyError.newBuilder().setAbort(text).build();
    var builder = prototype.newBuilderForType();
    var field = errorField(prototype);
    if (field != null) {
      Object value = field.getType() == FieldDescriptor.Type.STRING ? text : error;
      return builder.setField(field, field.isRepeated() ? List.of(value) : value).build();
    }
    for (var name : PAIR_FIELDS) {
      var pairs = prototype.getDescriptorForType().findFieldByName(name);
      if (pairs != null) {
        builder.addRepeatedField(pairs, failedPair(error));
      }
    }
    return withFinalError(builder.build(), text);
  }

  public static BatchGetResponse repeatInPair(BatchGetResponse get) {
    return get.hasError() && get.getPairsCount() == 0
        ? get.toBuilder().addPairs(failedPair(get.getError())).build()
        : get;
  }

  public static ScanResponse repeatInPair(ScanResponse scan) {
    return scan.hasError() && scan.getPairsCount() == 0
        ? scan.toBuilder().addPairs(failedPair(scan.getError())).build()
        : scan;
  }

  public static CheckSecondaryLocksResponse repeatInRegionError(CheckSecondaryLocksResponse check) {
    return check.hasError() ? withFinalError(check, describe(check.getError())) : check;
  }

  public static ResolveLockResponse repeatInRegionError(ResolveLockResponse resolve) {
    return isRefusal(resolve.getError())
        ? withFinalError(resolve, describe(resolve.getError()))
        : resolve;
  }

  public static PessimisticRollbackResponse repeatInRegionError(
      PessimisticRollbackResponse rollback) {
    return rollback.getErrorsCount() > 0 && isRefusal(rollback.getErrors(0))
        ? withFinalError(rollback, describe(rollback.getErrors(0)))
        : rollback;
  }

  public static SplitRegionResponse repeatInRegionError(SplitRegionResponse split) {
    return split.getErrorsCount() > 0 ? withFinalError(split, describe(split.getErrors(0))) : split;
  }

  public static RawBatchGetResponse repeatInRegionError(RawBatchGetResponse get) {
    return withErrorOfPairs(get, get.getPairsList());
  }

  public static RawScanResponse repeatInRegionError(RawScanResponse scan) {
    return withErrorOfPairs(scan, scan.getKvsList());
  }

  public static RawBatchScanResponse repeatInRegionError(RawBatchScanResponse scan) {
    return withErrorOfPairs(scan, scan.getKvsList());
  }

  public static RawChecksumResponse repeatInRegionError(RawChecksumResponse checksum) {
    return !checksum.getError().isEmpty()
        ? withFinalError(checksum, checksum.getError())
        : checksum;
  }

  /// `response` with a Region error, unless it has one already or no field for it.
  @SuppressWarnings("unchecked") // a message's builder builds the same type
  public static <R extends Message> R withRegionError(R response, Error error) {
    var field = response.getDescriptorForType().findFieldByName("region_error");
    return field == null || response.hasField(field)
        ? response
        : (R) response.toBuilder().setField(field, error).build();
  }

  /// The field for errors other than Region errors, if the response has one.
  public static @Nullable FieldDescriptor errorField(Message prototype) {
    for (var name : ERROR_FIELDS) {
      var field = prototype.getDescriptorForType().findFieldByName(name);
      if (field != null
          && (field.getType() == FieldDescriptor.Type.STRING
              || (field.getType() == FieldDescriptor.Type.MESSAGE
                  && field.getMessageType().equals(KeyError.getDescriptor())))) {
        return field;
      }
    }
    return null;
  }

  public static KvPair failedPair(KeyError error) {
    return KvPair.newBuilder().setError(error).build();
  }

  /// Whether the error refuses the request, and does not report the state of a transaction.
  public static boolean isRefusal(KeyError error) {
    return !error.getAbort().isEmpty() && !error.getAbort().startsWith(TXN_STATE);
  }

  private static String describe(KeyError error) {
    return error.getAbort().isEmpty() ? error.toString().strip() : error.getAbort();
  }

  /// A refused raw read has a single pair.
  private static <R extends Message> R withErrorOfPairs(R response, List<KvPair> pairs) {
    return pairs.isEmpty() || !pairs.getFirst().hasError()
        ? response
        : withFinalError(response, describe(pairs.getFirst().getError()));
  }

  /// `response` with the Region error that no client retries.
  public static <R extends Message> R withFinalError(R response, String text) {
    var error =
        Error.newBuilder()
            .setMessage(text)
            .setRaftEntryTooLarge(RaftEntryTooLarge.getDefaultInstance());
    return withRegionError(response, error.build());
  }
}
