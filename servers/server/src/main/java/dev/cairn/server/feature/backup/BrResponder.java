package dev.cairn.server.feature.backup;

import dev.cairn.backup.full.BackupListener;
import dev.cairn.backup.full.RangeOutcome;
import dev.cairn.backup.full.SstRange;
import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.server.error.ErrorMapper;
import io.grpc.stub.StreamObserver;
import kvproto.backup.BackupResponse;
import kvproto.kvrpcpb.KeyError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the results of a backup job as BR expects them. It reports no progress, because BR takes
/// every response without an error for a finished range. Like [BackupResponder], it applies no flow
/// control.
///
/// @param written the API version of the files
record BrResponder(StreamObserver<BackupResponse> out, RawFormat written)
    implements BackupListener {
  private static final Logger log = LoggerFactory.getLogger(BrResponder.class);

  /// BR retries without end unless the error is in a response and has these words.
  private static final String GIVE_UP = " (context canceled)";

  /// A response that makes BR stop. It logs `message`, since only recent versions of BR show it.
  static BackupResponse failure(String message) {
    log.atWarn()
        .addKeyValue("reason", message)
        .log("backup for BR failed; BR stops, and may report only \"context canceled\"");
    var response = BackupResponse.newBuilder();
    response.getErrorBuilder().setMsg(message + GIVE_UP);
    return response.build();
  }

  /// A response that makes BR ask again in its next round.
  static BackupResponse retry(RegionError error) {
    var response = BackupResponse.newBuilder();
    response
        .getErrorBuilder()
        .setMsg(error.message())
        .setRegionError(ErrorMapper.regionError(error));
    return response.build();
  }

  @Override
  public void onOutcome(RangeOutcome outcome) {
    switch (outcome) {
      case RangeOutcome.Exported(var ranges) -> ranges.forEach(range -> out.onNext(done(range)));
      case RangeOutcome.Locked(_, var locks) ->
          locks.forEach((key, lock) -> out.onNext(locked(key, lock)));
      case RangeOutcome.Unavailable(_, var error) -> out.onNext(retry(error));
      case RangeOutcome.Failed(var message, var isTransient) ->
          out.onNext(
              isTransient ? retry(new RegionError.ServerBusy(message, 0)) : failure(message));
      case RangeOutcome.Done _ -> throw new IllegalStateException("a segment in a backup for BR");
    }
  }

  private BackupResponse done(SstRange range) {
    return BackupResponder.response(range.keys())
        .addAllFiles(range.files())
        .setApiVersion(BackupResponder.apiVersion(written))
        .build();
  }

  private static BackupResponse locked(Key key, Lock lock) {
    var info = TxnProtoConverter.lockInfo(key, lock).toBuilder().clearSecondaries();
    var response = BackupResponse.newBuilder();
    response
        .getErrorBuilder()
        .setMsg("key is locked")
        .setKvError(KeyError.newBuilder().setLocked(info));
    return response.build();
  }

  @Override
  public void onFinished() {
    out.onCompleted();
  }
}
