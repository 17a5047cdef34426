package dev.cairn.net.txn;

/// The values of `Context.request_source` that Cairn's client sets and its stores act on.
public final class RequestSources {
  /// The request renews the lease of a lock, or of a saga or TCC run.
  public static final String LEASE_RENEWAL = "cairn_lease_renewal";

  private RequestSources() {}
}
