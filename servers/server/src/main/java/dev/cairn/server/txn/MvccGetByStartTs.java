package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.LockScan;
import dev.cairn.mvcc.read.TxnCursor;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ResponseCallback;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.MvccGetByStartTsRequest;
import kvproto.kvrpcpb.MvccGetByStartTsResponse;
import org.jspecify.annotations.Nullable;

/// Handles MvccGetByStartTs: returns the first key of a Region that a transaction locked or wrote,
/// with its lock and versions. May scan the whole Region.
final class MvccGetByStartTs
    extends NamedHandler<MvccGetByStartTsRequest, MvccGetByStartTsResponse> {
  private final TxnReadContext readContext;

  MvccGetByStartTs(TxnReadContext readContext) {
    super("mvcc_get_by_start_ts", MvccGetByStartTsRequest::getContext);
    this.readContext = readContext;
  }

  @Override
  public void handle(
      MvccGetByStartTsRequest request, ResponseCallback<MvccGetByStartTsResponse> callback) {
    String invalid = readContext.rules().validateReads(name(), request.getContext(), List.of());
    if (invalid != null) {
      callback.send(MvccGetByStartTsResponse.newBuilder().setError(invalid).build());
      return;
    }
    readContext
        .readExecutor()
        .read(request.getContext(), new SearchTask(request.getStartTs()), callback);
  }

  private record SearchTask(long startTs)
      implements TxnReadContext.TxnReadTask<MvccGetByStartTsResponse> {
    @Override
    public MvccGetByStartTsResponse find(RegionView view, RequestMemory memory) {
      try (var snapshot = view.snapshot()) {
        var range = view.region().range();
        memory.stream();
        Key key = firstLockedKey(snapshot, range);
        if (key == null) {
          key = firstWrittenKey(snapshot, range);
        }
        memory.keepReads();
        return key == null
            ? MvccGetByStartTsResponse.getDefaultInstance()
            : MvccGetByStartTsResponse.newBuilder()
                .setKey(TxnProtoConverter.toClientKey(key))
                .setInfo(MvccInfoReader.of(snapshot, key))
                .build();
      }
    }

    private @Nullable Key firstLockedKey(Snapshot snapshot, KeyRange range) {
      var found = new AtomicReference<@Nullable Key>();
      LockScan.run(
          snapshot,
          range,
          (key, lock) -> {
            if (lock.hasHolder(holder -> holder.startTs() == startTs)) {
              found.set(key);
            }
            return found.get() == null;
          });
      return found.get();
    }

    private @Nullable Key firstWrittenKey(Snapshot snapshot, KeyRange range) {
      try (var cursor = TxnCursor.writes(snapshot, range)) {
        for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
          byte[] versionKey = cursor.key();
          if (WriteRecord.decode(versionKey, cursor.value()).startTs() == startTs) {
            return StoredKeys.key(versionKey);
          }
        }
      }
      return null;
    }

    @Override
    public MvccGetByStartTsResponse regionErrorResponse(Error error) {
      return MvccGetByStartTsResponse.newBuilder().setRegionError(error).build();
    }

    @Override
    public MvccGetByStartTsResponse keyErrorResponse(KeyError error) {
      return MvccGetByStartTsResponse.newBuilder().setError(error.getAbort()).build();
    }
  }
}
