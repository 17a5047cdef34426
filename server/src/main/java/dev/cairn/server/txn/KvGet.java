package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.PointGetter;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.replica.ReplicaReadLockChecker;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Checks;
import dev.cairn.server.operation.Operation;
import dev.cairn.server.operation.Reading;
import java.util.List;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.KeyError;

/// Handles KvGet. A block cache hit is served on the thread that received the request.
final class KvGet implements Operation<GetRequest, GetResponse> {
  private static final GetResponse NOT_FOUND = GetResponse.newBuilder().setNotFound(true).build();

  private final ReadParts parts;

  KvGet(ReadParts parts) {
    this.parts = parts;
  }

  @Override
  public String name() {
    return "kv_get";
  }

  @Override
  public Context context(GetRequest request) {
    return request.getContext();
  }

  @Override
  public void run(GetRequest request, Answer<GetResponse> answer) {
    Key key = TxnProtoConverter.toStored(request.getKey());
    String wrong = parts.rules().refuseReads(name(), request.getContext(), List.of(key));
    if (wrong != null) {
      answer.send(failed(KeyErrors.abort(wrong)));
      return;
    }
    var checked =
        new MaxTsGuard.Request(
            request.getContext(),
            ReadParts.maxTs(request.getContext(), request.getVersion()),
            request.getSerializedSize(),
            error -> answer.send(failed(error)),
            error -> answer.send(GetResponse.newBuilder().setRegionError(error).build()));
    parts.guard().run(checked, () -> get(request, key, answer));
  }

  private void get(GetRequest request, Key key, Answer<GetResponse> answer) {
    parts
        .reading()
        .kv()
        .read(
            ReadParts.address(
                request.getContext(), request.getVersion(), List.of(ReadParts.only(key))),
            outcome -> answer(outcome, request, key, answer));
  }

  private void answer(
      ReadOutcome outcome, GetRequest request, Key key, Answer<GetResponse> answer) {
    switch (outcome) {
      case ReadOutcome.Refused(RegionError.ReadHeld(_, var why)) ->
          answer.send(failed(ReplicaReadLockChecker.toKeyError(why)));
      case ReadOutcome.Refused(var error) -> answer.send(refused(error));
      case ReadOutcome.Granted(var view) ->
          parts
              .reading()
              .readKey(view, reads -> read(view, reads, request, key), KvGet::refused, answer);
    }
  }

  private GetResponse read(RegionView view, Reads reads, GetRequest request, Key key) {
    var outside = Checks.inside(view.region(), key.bytes());
    if (outside != null) {
      return refused(outside);
    }
    var at = ReadParts.at(request.getContext(), request.getVersion(), request.getNeedCommitTs());
    GetResult found;
    try (var point = new PointGetter(reads, parts.memory(), parts.newest(), at)) {
      found = point.get(key);
    } catch (RecordException unreadable) {
      var gone = view.confirm();
      var collected = SafePointCheck.key(view, key, at.timestamp());
      var error = collected == null ? ReadParts.unreadable(unreadable) : collected;
      return gone == null ? failed(error) : refused(gone);
    }
    var changed = view.confirm();
    if (changed != null) {
      return refused(changed);
    }
    var collected = SafePointCheck.key(view, key, at.timestamp());
    if (collected != null) {
      return failed(collected);
    }
    if (found instanceof GetResult.Value(var value, long commitTs)) {
      view.countRead(key.bytes(), Reading.bytes(key.bytes(), value));
      var response = GetResponse.newBuilder().setValue(TxnProtoConverter.wrap(value));
      return request.getNeedCommitTs() ? response.setCommitTs(commitTs).build() : response.build();
    }
    view.countRead(key.bytes(), 0);
    var error = ReadParts.error(key, found, at);
    return error == null ? NOT_FOUND : failed(error);
  }

  private static GetResponse refused(RegionError error) {
    return GetResponse.newBuilder().setRegionError(ErrorMapper.regionError(error)).build();
  }

  private static GetResponse failed(KeyError error) {
    return GetResponse.newBuilder().setError(error).build();
  }
}
