package dev.cairn.pd.api.grpc.etcd;

import dev.cairn.pd.service.etcd.EtcdCallback;
import dev.cairn.pd.service.etcd.EtcdError;
import java.util.function.Function;

/// Converts the etcd store's response for a service that keeps its data there.
public record MappedCallback<T, R>(EtcdCallback<R> callback, Function<T, R> convert)
    implements EtcdCallback<T> {
  @Override
  public void onResponse(T response) {
    callback.onResponse(convert.apply(response));
  }

  @Override
  public void sendError(EtcdError error) {
    callback.sendError(error);
  }
}
