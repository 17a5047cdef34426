package dev.cairn.server.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.cairn.base.format.TikvErrorTexts;
import dev.cairn.net.status.RequestFailures.Kind;
import dev.cairn.server.error.Refusals;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import kvproto.coprocessor.Response;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.BatchGetResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.RawGetResponse;
import kvproto.kvrpcpb.ScanResponse;
import org.jspecify.annotations.Nullable;

/// Finds out whether, and why, a response of one RPC reports a failure. The reason is the name of
/// the error's field in kvproto. Immutable.
final class FailureReader {
  private static final Failure REFUSED = new Failure(Kind.ERROR, "refused", ByteString.EMPTY);
  private static final Pattern WORD_START = Pattern.compile("(?<=[a-z])(?=[A-Z])");
  private static final Set<String> ROUTING =
      Set.of(
          "not_leader",
          "region_not_found",
          "key_not_in_region",
          "epoch_not_match",
          "stale_command",
          "proposal_dropped",
          "store_not_match",
          "max_timestamp_not_synced",
          "read_index_not_ready",
          "proposal_in_merging_mode",
          "data_is_not_ready",
          "region_not_initialized",
          "mismatch_peer_id",
          "bucket_version_not_match");

  private final @Nullable FieldDescriptor regionError;
  private final @Nullable FieldDescriptor ownError;

  /// @param key the key that another transaction held or wrote; otherwise empty
  record Failure(Kind kind, String reason, ByteString key) {}

  FailureReader(Message prototype) {
    regionError = prototype.getDescriptorForType().findFieldByName("region_error");
    ownError = Refusals.errorField(prototype);
  }

  /// The first failure in `response`, or null.
  @Nullable Failure read(Message response) {
    // Spares the cheapest request the reflective calls.
    if (response instanceof RawGetResponse get
        && !get.hasRegionError()
        && get.getError().isEmpty()) {
      return null;
    }
    if (regionError != null && response.hasField(regionError)) {
      return of((Error) response.getField(regionError));
    }
    if (ownError != null
        && (ownError.isRepeated()
            ? response.getRepeatedFieldCount(ownError) > 0
            : response.hasField(ownError))) {
      var error =
          ownError.isRepeated()
              ? response.getRepeatedField(ownError, 0)
              : response.getField(ownError);
      return error instanceof KeyError keyError ? of(keyError) : REFUSED;
    }
    return switch (response) {
      case BatchGetResponse get -> ofPairs(get.getPairsList());
      case ScanResponse scan -> ofPairs(scan.getPairsList());
      case Response query when query.hasLocked() ->
          new Failure(Kind.CONTENTION, "locked", query.getLocked().getKey());
      default -> null;
    };
  }

  private static @Nullable Failure ofPairs(List<KvPair> pairs) {
    for (var pair : pairs) {
      if (pair.hasError()) {
        return of(pair.getError());
      }
    }
    return null;
  }

  private static Failure of(Error error) {
    // Refusals are sent in this form.
    if (error.hasRaftEntryTooLarge() && error.getRaftEntryTooLarge().getEntrySize() == 0) {
      return REFUSED;
    }
    if (error.getNotLeader().getCairnNoQuorum()) {
      return new Failure(Kind.ERROR, "no_quorum", ByteString.EMPTY);
    }
    // TiKV reports a dropped proposal only by these words.
    var reason =
        reason(
            error,
            error.getMessage().startsWith(TikvErrorTexts.PROPOSAL_DROPPED)
                ? "proposal_dropped"
                : "region_error");
    return new Failure(
        ROUTING.contains(reason) ? Kind.ROUTING : Kind.ERROR, reason, ByteString.EMPTY);
  }

  private static @Nullable Failure of(KeyError error) {
    // That a key exists is an answer.
    if (error.hasAlreadyExist()) {
      return null;
    }
    var key =
        error
            .getLocked()
            .getKey()
            .concat(error.getConflict().getKey())
            .concat(error.getDeadlock().getLockKey());
    return Refusals.isRefusal(error)
        ? REFUSED
        : new Failure(
            error.hasAssertionFailed() ? Kind.ERROR : Kind.CONTENTION,
            reason(error, "transaction_state"),
            key);
  }

  private static String reason(Message error, String fallback) {
    for (var field : error.getDescriptorForType().getFields()) {
      if (field.getType() == FieldDescriptor.Type.MESSAGE && error.hasField(field)) {
        return WORD_START.matcher(field.getName()).replaceAll("_").toLowerCase(Locale.ROOT);
      }
    }
    return fallback;
  }
}
