package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.LockScan;
import dev.cairn.mvcc.read.TxnCursor;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.server.admission.Hold;
import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Operation;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.MvccGetByStartTsRequest;
import kvproto.kvrpcpb.MvccGetByStartTsResponse;
import org.jspecify.annotations.Nullable;

/// Handles MvccGetByStartTs: returns the first key of a Region that a transaction locked or wrote,
/// with its lock and versions. May scan the whole Region.
final class MvccGetByStartTs
    implements Operation<MvccGetByStartTsRequest, MvccGetByStartTsResponse> {
  private final ReadParts parts;

  MvccGetByStartTs(ReadParts parts) {
    this.parts = parts;
  }

  @Override
  public String name() {
    return "mvcc_get_by_start_ts";
  }

  @Override
  public Context context(MvccGetByStartTsRequest request) {
    return request.getContext();
  }

  @Override
  public void run(MvccGetByStartTsRequest request, Answer<MvccGetByStartTsResponse> answer) {
    String wrong = parts.rules().refuseReads(name(), request.getContext(), List.of());
    if (wrong != null) {
      answer.send(MvccGetByStartTsResponse.newBuilder().setError(wrong).build());
      return;
    }
    parts
        .reading()
        .read(
            request.getContext(),
            request.getSerializedSize(),
            new Search(request.getStartTs()),
            answer);
  }

  private record Search(long startTs) implements ReadParts.Reader<MvccGetByStartTsResponse> {
    @Override
    public MvccGetByStartTsResponse find(RegionView view, Hold hold) {
      try (var snapshot = view.snapshot()) {
        var range = view.region().range();
        Key key = locked(snapshot, range);
        if (key == null) {
          key = written(snapshot, range);
        }
        return key == null
            ? MvccGetByStartTsResponse.getDefaultInstance()
            : MvccGetByStartTsResponse.newBuilder()
                .setKey(TxnProtoConverter.toClientKey(key))
                .setInfo(KeyHistory.of(snapshot, key))
                .build();
      }
    }

    private @Nullable Key locked(Snapshot snapshot, KeyRange range) {
      var found = new AtomicReference<@Nullable Key>();
      LockScan.run(
          snapshot,
          range,
          (key, lock) -> {
            if (lock.startTs() == startTs) {
              found.set(key);
            }
            return found.get() == null;
          });
      return found.get();
    }

    private @Nullable Key written(Snapshot snapshot, KeyRange range) {
      try (var cursor = TxnCursor.writes(snapshot, range)) {
        for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
          byte[] place = cursor.key();
          if (WriteRecord.decode(place, cursor.value()).startTs() == startTs) {
            return StoredKeys.key(place);
          }
        }
      }
      return null;
    }

    @Override
    public MvccGetByStartTsResponse refused(Error error) {
      return MvccGetByStartTsResponse.newBuilder().setRegionError(error).build();
    }

    @Override
    public MvccGetByStartTsResponse failed(KeyError error) {
      return MvccGetByStartTsResponse.newBuilder().setError(error.getAbort()).build();
    }
  }
}
