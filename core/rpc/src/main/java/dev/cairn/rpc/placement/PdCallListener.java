package dev.cairn.rpc.placement;

/// Observes the unary calls of a [PdClient]. It runs on the client's thread and must not block.
public interface PdCallListener {
  /// PD has responded to `method`, such as `GetStore`, after `nanos`, which include retries.
  void onResponse(String method, long nanos);
}
