package dev.cairn.server.feature.backup;

import dev.cairn.backup.cluster.RestoredPairs;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.rpc.channel.WireBytes;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.BulkWrites;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.ResponseCallback;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import kvproto.cairnpb.RestoreClearRequest;
import kvproto.cairnpb.RestoreWriteRequest;
import kvproto.cairnpb.RestoreWriteResponse;
import org.jspecify.annotations.Nullable;

/// Writes a batch of restored records to one Region. Locks and existing versions are not checked,
/// and existing raw values only if the request asks for that.
///
/// @param pool checks the records, of which there may be very many
/// @param keyBytesMax the longest key that can be written, before encoding
record RestoreWrite(
    RestoreLatches kv, MemoryQuota quota, Loops.Pool pool, RawFormat format, int keyBytesMax) {
  /// `callback` may be called on a store thread.
  void handle(RestoreWriteRequest request, ResponseCallback<RestoreWriteResponse> callback) {
    long bytes =
        request.getSerializedSize()
            + (long) BulkWrites.PAIR_OVERHEAD_BYTES * request.getRecordsCount();
    var redirect = kv.redirect(request.getContext().getRegionId());
    if (redirect != null || !quota.tryAcquireWrite(bytes)) {
      callback.send(refusal(redirect == null ? quota.busyError() : redirect));
      return;
    }
    Consumer<RestoreWriteResponse> respond =
        response -> {
          quota.releaseWrite(bytes);
          callback.send(response);
        };
    if (!pool.tryExecute(() -> write(request, respond))) {
      respond.accept(refusal(quota.busyError()));
    }
  }

  private void write(RestoreWriteRequest request, Consumer<RestoreWriteResponse> respond) {
    List<Mutation> mutations;
    List<Mutation.Put> checked;
    try {
      mutations = mutations(request);
      checked = request.hasKeepLiveAt() ? rawPairs(request) : List.of();
    } catch (CairnException invalid) {
      respond.accept(error(String.valueOf(invalid.getMessage())));
      return;
    } catch (RuntimeException bug) {
      respond.accept(error("internal error: " + bug));
      throw bug;
    }
    var context = RegionRequests.leaderContext(request.getContext());
    if (checked.isEmpty()) {
      BulkWrites.write(
          kv.unlatched(),
          context,
          mutations,
          request.getIngest(),
          outcome -> respond.accept(toResponse(outcome)));
    } else {
      writeUnlessChanged(request, mutations, new RestoredRawPairs(checked), respond);
    }
  }

  private void writeUnlessChanged(
      RestoreWriteRequest request,
      List<Mutation> mutations,
      RestoredRawPairs pairs,
      Consumer<RestoreWriteResponse> respond) {
    if (!kv.tryAcquire(pairs)) {
      respond.accept(refusal(RestoreLatches.BUSY));
      return;
    }
    Consumer<RestoreWriteResponse> finish =
        response -> {
          kv.release(pairs);
          respond.accept(response);
        };
    var context = RegionRequests.leaderContext(request.getContext());
    kv.read(
        context,
        read -> {
          switch (read) {
            case ReadOutcome.Refused(var error) -> finish.accept(refusal(error));
            case ReadOutcome.Granted(var view) -> {
              var failure = checkUnchanged(pairs, view, request.getKeepLiveAt());
              if (failure != null) {
                finish.accept(failure);
              } else {
                BulkWrites.write(
                    kv.unlatched(),
                    context.fencedBy(view),
                    mutations,
                    request.getIngest(),
                    outcome -> finish.accept(toResponse(outcome)));
              }
            }
          }
        });
  }

  /// Returns null if no key has another value.
  private @Nullable RestoreWriteResponse checkUnchanged(
      RestoredRawPairs pairs, RegionView view, long liveAt) {
    byte[] changed;
    try {
      changed = pairs.findChanged(view.reads(), format, liveAt);
    } catch (CairnException unreadable) {
      return error("cannot read the target's keys: " + unreadable.getMessage());
    }
    var moved = view.confirm();
    if (moved != null) {
      return refusal(moved);
    }
    return changed == null
        ? null
        : error(
            "a client has written the raw key %s since the restore began, and its value was kept; stop the clients of the target, and add --overwrite to discard what they have written"
                .formatted(Printable.marked(changed)));
  }

  private List<Mutation.Put> rawPairs(RestoreWriteRequest request) {
    var pairs = new ArrayList<Mutation.Put>();
    for (var record : request.getRecordsList()) {
      if (!record.getRawCf().isEmpty()) {
        pairs.add(
            new Mutation.Put(
                rawFamily(record.getRawCf()),
                WireBytes.of(record.getKey()),
                WireBytes.of(record.getValue())));
      }
    }
    return pairs;
  }

  private static RestoreWriteResponse error(String reason) {
    return RestoreWriteResponse.newBuilder().setError(reason).build();
  }

  /// Deletes a range in all column families.
  void clear(RestoreClearRequest request, ResponseCallback<RestoreWriteResponse> callback) {
    byte[] start = request.getStartKey().toByteArray();
    byte[] end = request.getEndKey().toByteArray();
    if (end.length > 0 && Arrays.compareUnsigned(start, end) >= 0) {
      callback.send(error("start_key must be before end_key"));
      return;
    }
    var deletions =
        Stream.of(ColumnFamily.LOCK, ColumnFamily.WRITE, ColumnFamily.DEFAULT)
            .<Mutation>map(family -> new Mutation.DeleteRange(family, start, end))
            .toList();
    kv.write(
        RegionRequests.leaderContext(request.getContext()),
        new WriteCommand.Mutate(deletions),
        outcome -> callback.send(toResponse(outcome)));
  }

  private static RestoreWriteResponse toResponse(WriteOutcome outcome) {
    return outcome instanceof WriteOutcome.Refused(var error)
        ? refusal(error)
        : RestoreWriteResponse.getDefaultInstance();
  }

  static RestoreWriteResponse refusal(RegionError error) {
    return RestoreWriteResponse.newBuilder().setRegionError(ErrorMapper.regionError(error)).build();
  }

  private List<Mutation> mutations(RestoreWriteRequest request) {
    if (!request.getRawFormat().equals(format.name())) {
      throw invalid("the store has raw format " + format + ", which the request does not name");
    }
    if (request.getRecordsCount() == 0 || request.getCommitTs() <= 0) {
      throw invalid("a restore request needs records and a valid commit_ts");
    }
    var mutations = new ArrayList<Mutation>(request.getRecordsCount());
    for (var record : request.getRecordsList()) {
      byte[] key = WireBytes.of(record.getKey());
      byte[] value = WireBytes.of(record.getValue());
      checkKey(key, !record.getRawCf().isEmpty());
      if (request.getUndo()) {
        mutations.addAll(deletions(record.getRawCf(), key, request.getCommitTs()));
      } else if (record.getRawCf().isEmpty()) {
        mutations.addAll(RestoredPairs.ofVersion(Key.of(key), value, request.getCommitTs()));
      } else {
        mutations.add(rawPut(record.getRawCf(), key, value));
      }
    }
    return mutations;
  }

  private List<Mutation> deletions(String rawFamily, byte[] key, long commitTs) {
    if (!rawFamily.isEmpty()) {
      return List.of(new Mutation.Delete(rawFamily(rawFamily), key));
    }
    byte[] version = StoredKeys.version(Key.of(key), commitTs);
    return List.of(
        new Mutation.Delete(ColumnFamily.WRITE, version),
        new Mutation.Delete(ColumnFamily.DEFAULT, version));
  }

  private ColumnFamily rawFamily(String familyName) {
    var family = ColumnFamily.ofData(familyName);
    if (family == null || (format == RawFormat.V2 && family != ColumnFamily.DEFAULT)) {
      throw invalid("invalid cf name: " + familyName);
    }
    return family;
  }

  private Mutation rawPut(String familyName, byte[] key, byte[] value) {
    var family = rawFamily(familyName);
    try {
      var _ = format.expiry(value);
    } catch (CairnException malformed) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the value of key " + Printable.marked(key) + " is not in raw format " + format,
          malformed);
    }
    return new Mutation.Put(family, key, value);
  }

  private void checkKey(byte[] key, boolean isRaw) {
    boolean isEncoded = !isRaw || format == RawFormat.V2;
    boolean fitsFormat =
        (!isEncoded || MemComparable.isEncoded(key))
            && switch (format) {
              case V1 -> true;
              case V1TTL -> isRaw;
              case V2 -> isRaw == (key[0] == 'r');
            };
    if (!fitsFormat) {
      throw invalid(
          "%s is not a valid %s key in raw format %s"
              .formatted(Printable.marked(key), isRaw ? "raw" : "transactional", format));
    }
    // Encoding only lengthens a key, so most keys need no decoding.
    int size =
        isEncoded && key.length > keyBytesMax ? MemComparable.decode(key).length : key.length;
    if (size > keyBytesMax) {
      throw invalid("max key size exceeded, size: " + size + ", limit: " + keyBytesMax);
    }
  }

  private static CairnException invalid(String reason) {
    return new CairnException(ErrorCode.REQUEST_FAILED, reason);
  }
}
