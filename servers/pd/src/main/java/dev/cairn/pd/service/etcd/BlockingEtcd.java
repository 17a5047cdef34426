package dev.cairn.pd.service.etcd;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.mvccpb.KeyValue;

/// PD's own access to its etcd keys. A call that etcd does not serve throws [CairnException]
/// (PD_NOT_LEADING), after which callers retry.
///
/// Thread: any but the etcd store's loop.
public record BlockingEtcd(EtcdStore store) {
  /// The request for all keys under a directory, whose name ends with a slash.
  public static RangeRequest under(String directory) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(directory))
        .setRangeEnd(ByteString.copyFromUtf8(directory.replaceFirst("/$", "0")))
        .build();
  }

  public List<KeyValue> list(String directory) {
    return call(under(directory), store::range).getKvsList();
  }

  public void put(ByteString key, ByteString value) {
    var _ = call(PutRequest.newBuilder().setKey(key).setValue(value).build(), store::put);
  }

  /// Returns whether the key existed.
  public boolean delete(ByteString key) {
    return call(DeleteRangeRequest.newBuilder().setKey(key).build(), store::deleteRange)
            .getDeleted()
        > 0;
  }

  private static <Q, R> R call(Q request, BiConsumer<Q, EtcdCallback<R>> method) {
    var reply = new BlockingReply<R>();
    method.accept(request, reply);
    try {
      return reply.await();
    } catch (IOException e) {
      throw new CairnException(ErrorCode.PD_NOT_LEADING, String.valueOf(e.getMessage()), e);
    }
  }
}
