package dev.cairn.it.tidb.random;

/// The result of comparing one query. Every verdict between `SAME` and `MISMATCH` is an exemption
/// from the rule that Cairn equals both references, so [Exemptions] bounds it.
enum Verdict {
  /// All three agree.
  SAME,
  /// Unistore differs from TiDB's own evaluation, and Cairn agrees with the latter.
  UNISTORE_DIFFERS,
  /// The stores agree with each other but not with TiDB's own evaluation, as they must when the
  /// plan that TiDB sends does not say what the query says.
  BOTH_STORES_DIFFER,
  /// Unistore differs from both, and Cairn agrees with TiDB's own evaluation once the SQL mode that
  /// TiDB does not send is turned off.
  MODE_NOT_SENT,
  /// The references show a [ReferenceBug], and Cairn's outcome is one that the bug allows.
  REFERENCE_BUG,
  /// A reference fails for some rows, and the difference is only in which row's error ended the
  /// statement; see [RowByRow].
  ERROR_OF_ANOTHER_ROW,
  /// Cairn's outcome is none that the references allow.
  MISMATCH;

  boolean isExemption() {
    return this != SAME && this != MISMATCH;
  }
}
