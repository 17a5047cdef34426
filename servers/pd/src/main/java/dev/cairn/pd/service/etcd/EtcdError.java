package dev.cairn.pd.service.etcd;

/// The errors of the etcd API. Clients compare the texts, which are etcd's.
public enum EtcdError {
  NO_KEY("etcdserver: key is not provided"),
  KEY_NOT_FOUND("etcdserver: key not found"),
  VALUE_GIVEN("etcdserver: value is provided"),
  LEASE_GIVEN("etcdserver: lease is provided"),
  TOO_MANY_OPERATIONS("etcdserver: too many operations in txn request"),
  DUPLICATE_KEY("etcdserver: duplicate key given in txn request"),
  COMPACTED("etcdserver: mvcc: required revision has been compacted"),
  FUTURE_REVISION("etcdserver: mvcc: required revision is a future revision"),
  NO_SPACE("etcdserver: mvcc: database space exceeded"),
  LEASE_NOT_FOUND("etcdserver: requested lease not found"),
  LEASE_EXISTS("etcdserver: lease already exists"),
  TTL_TOO_LARGE("etcdserver: too large lease TTL"),
  REQUEST_TOO_LARGE("etcdserver: request is too large"),
  /// Cairn's own: no store would run a log backup task that BR stores here.
  BR_LOG_TASK(
      "Cairn does not support 'br log'; use 'cairn log start' for log backup, and 'cairn restore point'"),
  /// Cairn's own. The request had no effect.
  RESPONSE_TOO_LARGE(
      "the ranges of this transaction hold more data than one response of PD may have; read them in separate requests"),
  TOO_MANY_REQUESTS("etcdserver: too many requests"),
  /// This member is not the leader; the request had no effect.
  NO_LEADER("etcdserver: no leader"),
  /// Leadership was lost or the disk failed during the request, which may have taken effect.
  LEADER_LOST("etcdserver: request timed out, possibly due to previous leader failure");

  private final String text;

  EtcdError(String text) {
    this.text = text;
  }

  public String text() {
    return text;
  }
}
