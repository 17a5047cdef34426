package dev.cairn.pd.service.etcd;

/// Receives the outcome of a request through exactly one call. It runs on the loop of [EtcdStore]
/// and must not block, except that a request rejected up front fails on the calling thread.
public interface EtcdCallback<T> {
  /// The request succeeded and is durable.
  void onResponse(T response);

  void sendError(EtcdError error);
}
