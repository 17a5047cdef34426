package dev.cairn.pd.service.etcd;

import kvproto.etcdserverpb.WatchResponse;

/// Receives the responses of a watch stream. Called on the loop of [EtcdStore].
public interface WatchSink {
  /// Whether the client can accept more responses. When this becomes true, [WatchStream#resume]
  /// must be called.
  boolean isReady();

  void send(WatchResponse response);

  /// Ends the stream; no further calls follow.
  void end(EtcdError error);
}
