package dev.cairn.rpc.txn;

/// The values of `Context.request_source` that Cairn's client sets and its stores act on.
public final class RequestSources {
  /// The request renews the lease of a lock, or of a saga or TCC run.
  public static final String LEASE_RENEWAL = "cairn_lease_renewal";

  /// The sender has verified that the transaction which it rolls back cannot commit, so the store
  /// does not check that again.
  public static final String VERIFIED = "cairn_verified";

  /// A write of the service Restore that imports data, and so needs its keyspace to be enabled.
  public static final String INGESTION = "cairn_ingestion";

  /// A store sets this on the Cleanup or ResolveLock of a caller that may not write. The request
  /// then decides no transaction.
  public static final String QUERY = "cairn_query";

  private RequestSources() {}
}
