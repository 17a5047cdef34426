package dev.cairn.server.txn;

import java.util.List;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PrewriteResponse;

/// In API V2, client-go leaves the keyspace in the keys of a shared lock's holders, and so could
/// never resolve one. It is therefore told of one holder at a time, as an ordinary lock.
final class SharedLockErrors {
  private SharedLockErrors() {}

  @SuppressWarnings("unchecked") // each response is replaced by one of its type
  static <R> R adapt(Context context, R response) {
    // Of the other clients, only Cairn's names its cluster.
    if (context.getApiVersion() != APIVersion.V2
        || context.getClusterId() == 0
        || TidbKeys.isCairn(context)) {
      return response;
    }
    if (response instanceof PrewriteResponse prewrite && prewrite.getErrorsCount() > 0) {
      var changed = prewrite.toBuilder();
      nameOldestHolders(changed.getErrorsBuilderList());
      return (R) changed.build();
    }
    if (response instanceof PessimisticLockResponse lock && lock.getErrorsCount() > 0) {
      var changed = lock.toBuilder();
      nameOldestHolders(changed.getErrorsBuilderList());
      return (R) changed.build();
    }
    return response;
  }

  private static void nameOldestHolders(List<KeyError.Builder> errors) {
    for (var error : errors) {
      if (error.getLocked().getSharedLockInfosCount() > 0) {
        error.setLocked(error.getLocked().getSharedLockInfos(0));
      }
    }
  }
}
