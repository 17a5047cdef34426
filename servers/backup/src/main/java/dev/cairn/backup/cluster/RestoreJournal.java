package dev.cairn.backup.cluster;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.cairn.backup.restore.BackupSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.routing.PrefixRange;
import dev.cairn.rpc.placement.PdCall;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRetries;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import kvproto.etcdserverpb.Compare;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RequestOp;
import kvproto.etcdserverpb.TxnRequest;
import org.jspecify.annotations.Nullable;

/// The state of the cluster's one unfinished restore, in PD's etcd key-value API. Thread-safe.
///
/// ```
/// /cairn/restore/task            a RestoreTask as JSON
/// /cairn/restore/part/<hash>     a key range of the backup that is completely written
/// /cairn/restore/verified        the checksum, in hexadecimal, once the keys have been verified
/// ```
record RestoreJournal(PdClient pd, PdRetries retries) {
  private static final ByteString ROOT = ByteString.copyFromUtf8("/cairn/restore/");
  private static final ByteString TASK = ROOT.concat(ByteString.copyFromUtf8("task"));
  private static final ByteString PARTS = ROOT.concat(ByteString.copyFromUtf8("part/"));
  private static final ByteString VERIFIED = ROOT.concat(ByteString.copyFromUtf8("verified"));
  private static final int PAGE_KEYS = 4096;
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

  /// The unfinished restore, or null.
  @Nullable RestoreTask task() {
    var found = call(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(TASK).build());
    try {
      return found.getKvsCount() == 0
          ? null
          : JSON.readValue(found.getKvs(0).getValue().toByteArray(), RestoreTask.class);
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "PD has an unreadable record of an unfinished restore; remove it with 'cairn restore abort'",
          e);
    }
  }

  /// Records `task`, unless another restore has started meanwhile.
  void begin(RestoreTask task) {
    var absent = Compare.newBuilder().setKey(TASK).setTarget(Compare.CompareTarget.VERSION);
    // A retry fails if the response to an earlier attempt was lost.
    if (!runIf(absent.setVersion(0), put(TASK, encode(task))) && !task.equals(task())) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "another restore has just started in this cluster");
    }
  }

  /// The parts that are not completely written.
  List<BackupSource.Part> unfinished(List<BackupSource.Part> parts) {
    var finished = new HashSet<ByteString>();
    var request =
        RangeRequest.newBuilder()
            .setKey(PARTS)
            .setRangeEnd(PrefixRange.end(PARTS))
            .setLimit(PAGE_KEYS);
    while (true) {
      var page = call(KVGrpc.getRangeMethod(), request.build());
      page.getKvsList().forEach(pair -> finished.add(pair.getKey()));
      if (!page.getMore()) {
        return parts.stream().filter(part -> !finished.contains(key(part))).toList();
      }
      request.setKey(page.getKvsList().getLast().getKey().concat(ByteString.copyFrom(new byte[1])));
    }
  }

  /// Records a written part. Throws if `task` is no longer the cluster's restore.
  void finishPart(RestoreTask task, BackupSource.Part part) {
    if (!runIf(isCurrent(task), put(key(part), ByteString.EMPTY))) {
      throw replaced();
    }
  }

  /// From now on, no run of `task` changes any key.
  void markVerified(RestoreTask task, long checksum) {
    if (!runIf(
        isCurrent(task), put(VERIFIED, ByteString.copyFromUtf8(Long.toHexString(checksum))))) {
      throw replaced();
    }
  }

  /// What [#markVerified] has recorded.
  OptionalLong verifiedChecksum() {
    return call(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(VERIFIED).build())
        .getKvsList()
        .stream()
        .mapToLong(pair -> HexFormat.fromHexDigitsToLong(pair.getValue().toStringUtf8()))
        .findAny();
  }

  /// Throws if `task` is no longer the cluster's restore.
  void requireCurrent(RestoreTask task) {
    if (!task.equals(task())) {
      throw replaced();
    }
  }

  private static CairnException replaced() {
    return new CairnException(
        ErrorCode.REQUEST_FAILED, "another command has aborted or finished this restore");
  }

  /// Makes the next run of `task` write everything again.
  void forgetParts(RestoreTask task) {
    var _ = runIf(isCurrent(task), RequestOp.newBuilder().setRequestDeleteRange(deletion(PARTS)));
  }

  /// Removes the state of `task`.
  void finish(RestoreTask task) {
    var _ = runIf(isCurrent(task), RequestOp.newBuilder().setRequestDeleteRange(deletion(ROOT)));
  }

  /// Removes the state of any restore, and returns whether there was one.
  boolean clear() {
    return call(KVGrpc.getDeleteRangeMethod(), deletion(ROOT)).getDeleted() > 0;
  }

  private static ByteString key(BackupSource.Part part) {
    var hex = HexFormat.of();
    var range = part.range();
    var bounds = hex.formatHex(range.start().bytes()) + "-" + hex.formatHex(range.end().bytes());
    try {
      var hash =
          MessageDigest.getInstance("SHA-256").digest(bounds.getBytes(StandardCharsets.UTF_8));
      return PARTS.concat(ByteString.copyFromUtf8(hex.formatHex(hash)));
    } catch (NoSuchAlgorithmException e) {
      throw new CairnException(ErrorCode.BUG, "this Java has no SHA-256", e);
    }
  }

  private static ByteString encode(RestoreTask task) {
    return ByteString.copyFromUtf8(JSON.valueToTree(task).toString());
  }

  private static Compare.Builder isCurrent(RestoreTask task) {
    return Compare.newBuilder()
        .setKey(TASK)
        .setTarget(Compare.CompareTarget.VALUE)
        .setValue(encode(task));
  }

  private static RequestOp.Builder put(ByteString key, ByteString value) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value));
  }

  private static DeleteRangeRequest deletion(ByteString prefix) {
    return DeleteRangeRequest.newBuilder()
        .setKey(prefix)
        .setRangeEnd(PrefixRange.end(prefix))
        .build();
  }

  private boolean runIf(Compare.Builder condition, RequestOp.Builder operation) {
    var request = TxnRequest.newBuilder().addCompare(condition).addSuccess(operation).build();
    return call(KVGrpc.getTxnMethod(), request).getSucceeded();
  }

  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return PdClient.await(pd.call(PdCall.etcd(method, request), retries));
  }
}
